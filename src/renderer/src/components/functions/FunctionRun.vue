<script setup lang="ts">
/** One run. Opening it loads its input and output. */
import { ref, watch } from 'vue'
import type { FunctionRun, RunOutcome } from '#contract/functions'
import { textOf } from '#core/base'
import { useClusters, useConsole, useFailureFormatter, useFormat, useRequest } from '../../composables'
import { Badge, FailureNotice, LoadingState } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { FUNCTION_OUTCOME_LABELS } from './labels'

const props = defineProps<{ run: FunctionRun; startsOpen?: boolean }>()
const [client, clusters, format, describeFailure] = [useConsole(), useClusters(), useFormat(), useFailureFormatter()]
const TONES: Partial<Record<RunOutcome, 'ok' | 'accent' | 'unknown'>> = {
  ok: 'ok',
  running: 'accent',
  interrupted: 'unknown',
}

const isOpen = ref(props.startsOpen)
const {
  run: load,
  value: detail,
  failure,
} = useRequest((signal) => client.call('functions.run', { runId: props.run.id }, { signal }))
watch([isOpen, () => props.run.outcome], () => isOpen.value && load(), { immediate: true })
watch(
  () => props.startsOpen,
  (starts) => (isOpen.value ||= starts),
)

const about = ({ trigger, clusterId, isTest, attempt }: FunctionRun): string =>
  [
    trigger,
    clusterId !== null && (clusters.byId(clusterId)?.name ?? clusterId),
    isTest && tr`test`,
    attempt > 1 && tr`attempt ${attempt}`,
  ]
    .filter(Boolean)
    .join(' · ')
const known = (value: number | null, as: (value: number) => string): string =>
  value === null ? tr`unknown` : as(value)
</script>

<template>
  <details :open="isOpen" @toggle="isOpen = ($event.target as HTMLDetailsElement).open">
    <summary>
      <span class="line">
        <time class="faint tabular">{{ format.when(run.startedAtMs) }}</time>
        <code>{{ run.function }}</code>
        <span class="about faint">{{ about(run) }}</span>
        <span v-if="run.durationMs !== null" class="tabular">{{ format.span(run.durationMs) }}</span>
        <Badge :tone="TONES[run.outcome] ?? 'lost'">{{ labelIn(FUNCTION_OUTCOME_LABELS, run.outcome) }}</Badge>
      </span>
    </summary>
    <div v-if="isOpen" class="detail">
      <p v-if="run.reason">{{ translate(textOf(run, 'reason')) }}</p>
      <p class="faint">
        {{ tr`CPU time: ${known(run.cpuMs, format.span)} · Peak memory: ${known(run.peakMemoryBytes, format.bytes)}` }}
      </p>
      <slot />
      <FailureNotice v-if="failure" :words="describeFailure(failure)" />
      <LoadingState v-else-if="detail === null" :rows="2" />
      <template v-else>
        <strong>{{ tr`Output` }}</strong>
        <pre v-if="detail.output" tabindex="0">{{ detail.output }}</pre>
        <p v-else class="faint">{{ tr`The run produced no output.` }}</p>
        <strong>{{ tr`Input` }}</strong>
        <pre tabindex="0">{{ JSON.stringify(detail.input, null, 2) }}</pre>
      </template>
    </div>
  </details>
</template>

<style scoped>
details {
  min-width: 0;
  font-size: var(--text-s);
  overflow-wrap: anywhere;
}
summary {
  padding: var(--space-1) 0;
  cursor: pointer;
}
.line {
  display: inline-flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 0 var(--space-2);
  width: calc(100% - 2em);
}
.about {
  flex: 1 1 8em;
}
.detail {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-1);
  padding: 0 0 var(--space-2) var(--space-4);
}
strong {
  font-weight: var(--weight-medium);
}
pre {
  max-height: 220px;
  margin: 0;
  padding: var(--space-2);
  border-radius: var(--radius-m);
  background: var(--surface-1);
  font-family: var(--font-mono);
  white-space: pre-wrap;
  overflow: auto;
}
</style>
