<script setup lang="ts">
/** One session on a line, which opens to its details and its verbs. */
import { computed, ref } from 'vue'
import { SESSION_VERBS, type ListedSession, type SessionVerb } from '#contract/sessions'
import { useFormat } from '#renderer/composables'
import { Badge, Button } from '#renderer/ui'
import { labelIn, translate } from '#renderer/ui/i18n'
import {
  SESSION_FIELD_LABELS,
  SESSION_KIND_LABELS,
  SESSION_ROOT_LABELS,
  SESSION_STATE_LABELS,
  SESSION_VERB_LABELS,
} from './labels'

const props = defineProps<{ session: ListedSession; member: string; root?: 'root' | 'likely' | undefined }>()
defineEmits<{ plan: [verb: SessionVerb] }>()
const format = useFormat()
const isOpen = ref(props.root !== undefined || (props.session.kind === 'replay' && props.session.state === 'waiting'))
const fields = computed(() => {
  const { user, client, database, transactionMs, holds, waitsFor, blockedBy, isInferred, statement, state } =
    props.session
  const all = [
    ['client', [user, client].filter(Boolean).join('@')],
    ['database', database],
    ['transaction', transactionMs !== null && format.value.span(transactionMs)],
    ['holds', holds],
    ['waitsFor', waitsFor],
    [isInferred ? 'likelyBlockedBy' : 'blockedBy', blockedBy.join(', ')],
    [state.startsWith('idle') ? 'lastStatement' : 'statement', statement],
  ] as const
  return all.filter(([, value]) => value)
})
const whyNot = computed(() => props.session.whyNot.terminate ?? props.session.whyNot.cancel)
</script>

<template>
  <li :class="{ root }">
    <button type="button" class="line" :aria-expanded="isOpen" @click="isOpen = !isOpen">
      <span translate="no">{{ member }}</span>
      <span class="mono">{{ session.id }}</span>
      <b translate="no">{{ session.application ?? session.user }}</b>
      <Badge v-if="root" tone="risk">{{ labelIn(SESSION_ROOT_LABELS, root) }}</Badge>
      <Badge v-if="session.kind !== 'client'">{{ labelIn(SESSION_KIND_LABELS, session.kind) }}</Badge>
      <span v-if="!isOpen && session.statement" class="brief mono faint">{{
        session.statement.replace(/(?<=^.{80}).+/u, '…')
      }}</span>
      <span class="state"
        >{{ labelIn(SESSION_STATE_LABELS, session.state)
        }}{{ session.stateMs === null ? '' : ` · ${format.span(session.stateMs)}` }}</span
      >
    </button>
    <template v-if="isOpen">
      <dl>
        <template v-for="[key, value] of fields" :key="key">
          <dt>{{ labelIn(SESSION_FIELD_LABELS, key) }}</dt>
          <dd translate="no" :class="{ mono: /statement/i.test(key) }">{{ value }}</dd>
        </template>
      </dl>
      <div class="verbs">
        <Button
          v-for="verb of session.whyNot.terminate ? [] : SESSION_VERBS"
          :key="verb"
          size="s"
          :variant="verb === 'terminate' ? 'danger' : 'default'"
          :disabled="session.whyNot[verb] !== null"
          @press="$emit('plan', verb)"
          >{{ labelIn(SESSION_VERB_LABELS, verb) }}</Button
        >
        <span v-if="whyNot" class="faint">{{ translate(whyNot) }}</span>
      </div>
    </template>
  </li>
</template>

<style scoped>
li {
  padding: var(--space-1) var(--space-3);
  border-left: 2px solid transparent;
  overflow-wrap: anywhere;
}
li.waiter {
  border-left-color: var(--line);
}
li.root {
  border-left-color: var(--state-risk);
}
.line,
.verbs {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 2px var(--space-2);
  padding: var(--space-1) 0;
}
.line {
  width: 100%;
  border: 0;
  background: none;
  text-align: left;
}
.line:hover {
  background: var(--surface-hover);
}
.state {
  margin-left: auto;
  color: var(--text-2);
  font-size: var(--text-s);
}
.root .state {
  color: var(--state-risk);
}
.brief {
  flex: 1 1 20em;
}
dl {
  display: grid;
  grid-template-columns: max-content 1fr;
  align-items: baseline;
  gap: 3px var(--space-3);
  margin: 0 0 var(--space-1);
}
dt {
  color: var(--text-3);
  font-size: var(--text-s);
}
</style>
