<script setup lang="ts">
/** The current configuration, the group that decides it, and the previous configurations. */
import { computed } from 'vue'
import type { RecordedEvent } from '#contract/history'
import type { ClusterDerivation, ConfigurationDerivation } from '#core/observe'
import { useFormat, useMessageFormatter, useTime } from '../../composables'
import { drawingNodes } from '../../composables/drawing/drawing'
import LeaderEpoch from '../../components/epoch/LeaderEpoch.vue'
import { Panel } from '../../ui'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import { labelIn, tr } from '../../ui/i18n'
import { LIMIT_LABELS } from './labels'

const props = defineProps<{
  configuration: ConfigurationDerivation
  derivation: ClusterDerivation
  events: readonly RecordedEvent[]
}>()
const highlightedId = defineModel<string | null>('lit', { required: true })
const CHANGES_SHOWN_MAX = 6
/** The first member reports a new configuration slightly before the others. */
const SPREAD_MS = 200
const formatMessage = useMessageFormatter()
const format = useFormat()
const time = useTime()
const voters = computed(() => drawingNodes(props.configuration.group?.nodes ?? [], new Map()))
const margins = computed(() => {
  const { members, group } = props.configuration
  const ofMembers = {
    id: 'members' as const,
    rule:
      members.length === 1 ? tr`Only one member holds every write` : tr`At least one of ${members.length} must survive`,
    canLose: props.derivation.margin.answering - 1,
  }
  return [
    ofMembers,
    ...(group
      ? [
          {
            id: 'configuration-group' as const,
            rule: tr`Raft: ${group.margin.needed} of ${group.margin.voters} must agree on membership`,
            canLose: group.margin.canLose,
          },
        ]
      : []),
  ]
})
const changes = computed(() =>
  props.events
    .filter(({ sentence, atMs }) => sentence.key === 'event.configuration' && atMs <= (time.viewMs ?? Infinity))
    .slice(-CHANGES_SHOWN_MAX)
    .reverse(),
)
</script>

<template>
  <Panel :heading="tr`Membership`" flush>
    <template #tools><LeaderEpoch v-if="'value' in derivation.fence" :fence="derivation.fence.value" /></template>
    <dl>
      <div
        v-for="{ id, rule, canLose } of margins"
        :key="id"
        :class="{ limiting: id === configuration.limitedBy, none: canLose !== null && canLose <= 0 }"
      >
        <dt>{{ labelIn(LIMIT_LABELS, id) }} <small>{{ rule }}</small></dt>
        <dd>
          {{ canLose === null ? tr`Unknown` : canLose < 0 ? tr`too few` : tr`can lose ${canLose}` }}
        </dd>
      </div>
    </dl>
    <ul class="voters" :aria-label="tr`Configuration group`">
      <li
        v-for="node of voters"
        :key="node.id"
        :class="{ lit: highlightedId === node.id }"
        @pointerenter="highlightedId = node.id"
        @pointerleave="highlightedId = null"
      >
        <svg width="16" height="16" viewBox="-30 -30 60 60" aria-hidden="true">
          <GlyphShape :glyph="node.glyph" :stale="node.stale" /></svg
        ><b>{{ node.name }}</b> {{ node.roleText }}
      </li>
    </ul>
    <button
      v-for="{ id, atMs, sentence: { parameters } } of changes"
      :key="id"
      type="button"
      @click="time.goTo(atMs + SPREAD_MS)"
    >
      <LeaderEpoch bare :fence="{ kind: 'configuration', value: BigInt(parameters['fence'] ?? 0) }" />
      <span
        ><b>{{ parameters['members'] }}</b> <small>{{
          formatMessage({ key: String(parameters['howKey']), parameters })
        }}</small></span
      >
      <time>{{ format.when(atMs) }}</time>
    </button>
    <p v-if="changes.length === 0" class="faint">{{ tr`No configuration change was recorded up to this time.` }}</p>
  </Panel>
</template>

<style scoped>
dl > div,
button,
p {
  display: flex;
  justify-content: space-between;
  gap: var(--space-3);
  width: 100%;
  padding: var(--space-2) var(--space-3);
}
small {
  display: block;
  color: var(--text-2);
}
dd {
  color: var(--text-2);
  white-space: nowrap;
}
b,
.limiting {
  font-weight: var(--weight-strong);
}
.limiting dd {
  color: var(--state-ok);
}
.none dd {
  color: var(--state-lost);
}
.voters {
  display: flex;
  flex-wrap: wrap;
  padding: var(--space-1) 6px;
  font-size: var(--text-s);
  background: var(--surface-1);
  border-block: 1px solid var(--line);
}
.voters li {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  padding: var(--space-1) 6px;
  border-radius: var(--radius-s);
}
button {
  text-align: start;
  background: none;
  border: 0;
  border-bottom: 1px solid var(--line);
  outline-offset: -2px;
  cursor: pointer;
}
button:hover,
.lit {
  background: var(--surface-hover);
}
time {
  margin-left: auto;
  font-size: var(--text-s);
  color: var(--text-2);
}
</style>
