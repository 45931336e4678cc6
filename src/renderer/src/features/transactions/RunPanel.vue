<script setup lang="ts">
/** Runs a transaction or a saga that the user writes, and shows its outcome. */
import { computed, ref, shallowRef, watch } from 'vue'
import type { ResourceFailure } from '#contract/failure'
import type { Text } from '#core/base'
import { useConsole, useFailureFormatter } from '../../composables'
import CommandLine from '../../components/shards/CommandLine.vue'
import { Button, FailureNotice, Notice, Panel, Segmented, Select, TextInput } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { EXAMPLES, type ExampleName } from './examples'
import { RUN_EXAMPLES, RUN_KIND_LABELS, sagaOutcomeLabels, transactionOutcomeLabels } from './labels'

const props = defineProps<{ clusterId: string; name: string; disabled: boolean }>()
const emit = defineEmits<{ saga: [id: string] }>()
const NAMES = Object.keys(EXAMPLES) as ExampleName[]
const [ROWS_MIN, READS_SHOWN_MAX, VALUE_CHARACTERS_MAX] = [7, 20, 200]
const [client, describeFailure] = [useConsole(), useFailureFormatter()]
const kind = ref<'transaction' | 'saga'>('transaction')
/** One draft per kind, so that the text survives switching between them. */
const drafts = ref<Record<typeof kind.value, { example: ExampleName; text: string }>>({
  transaction: { example: 'accounts', text: EXAMPLES.accounts.text },
  saga: { example: 'trip', text: EXAMPLES.trip.text },
})
const draft = computed(() => drafts.value[kind.value])
const lines = computed(() => draft.value.text.split('\n').length)
const busy = ref(false)
const failure = shallowRef<ResourceFailure | null>(null)
const lastResult = shallowRef<{
  text: Text
  isWell: boolean
  read: readonly { readonly key: string; readonly value: string | null }[]
} | null>(null)
const errorLine = computed(() => failure.value?.form?.line ?? null)
watch([kind, () => draft.value.text], () => (failure.value = lastResult.value = null))

async function run(): Promise<void> {
  if (busy.value || props.disabled) return
  const input = { clusterId: props.clusterId, text: draft.value.text }
  busy.value = true
  failure.value = lastResult.value = null
  if (kind.value === 'saga') {
    const result = await client.call('transactions.saga', input)
    if (!result.ok) failure.value = result.error
    else
      lastResult.value = {
        text: sagaOutcomeLabels(result.value.id ?? '')[result.value.outcome],
        isWell: result.value.outcome === 'done',
        read: [],
      }
    if (result.ok && result.value.id !== null) emit('saga', result.value.id)
  } else {
    const result = await client.call('transactions.run', input)
    if (!result.ok) failure.value = result.error
    else {
      const { outcome, id, key, groups, read } = result.value
      const names = groups.toSorted((one, other) => one - other).join(', ')
      lastResult.value = {
        text: transactionOutcomeLabels({ groups: names, key: key ?? '', id: id ?? '', count: groups.length })[outcome],
        isWell: outcome === 'done',
        read,
      }
    }
  }
  busy.value = false
}
</script>

<template>
  <Panel :heading="tr`Run`">
    <template #tools>
      <Segmented
        v-model="kind"
        :label="tr`What to run`"
        :options="(['transaction', 'saga'] as const).map((value) => ({ value, text: labelIn(RUN_KIND_LABELS, value) }))"
      />
      <Select
        :model-value="draft.example"
        :label="tr`Example`"
        :options="
          NAMES.filter((each) => EXAMPLES[each].kind === kind).map((value) => ({
            value,
            text: labelIn(RUN_EXAMPLES, value),
          }))
        "
        @update:model-value="drafts[kind] = { example: $event, text: EXAMPLES[$event].text }"
      />
    </template>
    <div class="parts">
      <div class="editor">
        <ol class="mono" aria-hidden="true">
          <li v-for="line of lines" :key="line" :class="{ wrong: line === errorLine }">{{ line }}</li>
        </ol>
        <TextInput
          v-model="draft.text"
          mono
          wrap="off"
          :rows="Math.max(ROWS_MIN, lines + 1)"
          :label="tr`Request (JSON)`"
          @keydown.enter.ctrl.prevent="run"
          @keydown.enter.meta.prevent="run"
        />
      </div>
      <div class="foot">
        <Button variant="primary" :disabled="disabled" :busy="busy" aria-keyshortcuts="Control+Enter" @press="run">{{
          tr`Run`
        }}</Button>
        <CommandLine
          :words="[
            'data',
            ...(kind === 'saga' ? ['saga', 'saga.json'] : ['transact', 'transaction.json']),
            '--cluster',
            name,
          ]"
        />
      </div>
      <FailureNotice v-if="failure" :words="describeFailure(failure)" />
      <Notice v-else-if="lastResult" :severity="lastResult.isWell ? 'info' : 'warning'">
        {{ translate(lastResult.text) }}
        <template v-if="lastResult.read.length > 0" #detail>
          {{ tr`Values read before the writes:` }}
          <code v-for="{ key, value } of lastResult.read.slice(0, READS_SHOWN_MAX)" :key="key" class="read"
            >{{ key }} = {{ JSON.stringify(value?.slice(0, VALUE_CHARACTERS_MAX) ?? null) }}</code
          >
          <template v-if="lastResult.read.length > READS_SHOWN_MAX">…</template>
        </template>
      </Notice>
    </div>
  </Panel>
</template>

<style scoped>
.parts {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-2);
}
.editor {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 6px;
  max-height: 320px;
  overflow-y: auto;
}
.editor ol,
.editor :deep(textarea) {
  font-family: var(--font-mono);
  font-size: var(--text-s);
  line-height: 18px;
}
.editor :deep(textarea) {
  resize: none;
}
ol {
  min-width: 22px;
  padding-top: 9px;
  color: var(--text-3);
  text-align: right;
}
li {
  padding: 0 3px;
  border-radius: var(--radius-s);
}
.wrong {
  background: var(--state-lost);
  color: var(--surface-2);
}
.foot {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: var(--space-2);
}
.read {
  margin: 0 var(--space-2);
}
</style>
