<script setup lang="ts">
/** The verdict of a finished consistency test: a history diagram and a one-sentence summary. */
import { computed, ref } from 'vue'
import { Download, History, StepForward } from 'lucide-vue-next'
import { verdictOf, type ConsistencyTestRun } from '#contract/consistency-test'
import { textOf } from '#core/base'
import { saveFile } from '#renderer/bridge/desktop'
import { useFormat, useTime, useToasts } from '#renderer/composables'
import { Button, Panel } from '#renderer/ui'
import HistoryDrawing from '#renderer/components/history/HistoryDrawing.vue'
import { labelIn, tr, translate } from '#renderer/ui/i18n'
import {
  LEVEL_MEANINGS,
  PROBE_HELP_LABELS,
  PROBE_LEVEL_LABELS,
  PROBE_MODEL_LABELS,
  PROBE_WHY_LABELS,
  probeHeadings,
} from './labels'
import VerdictMark from './VerdictMark.vue'

const props = defineProps<{ run: ConsistencyTestRun }>()
const emit = defineEmits<{ moment: [] }>()
const [format, time, toasts] = [useFormat(), useTime(), useToasts()]
const step = ref<number | null>(null)
const verdict = computed(() => verdictOf(props.run))
const requests = computed(
  () => (verdict.value === 'broken' ? props.run.finding?.smallest : props.run.finding?.sample) ?? [],
)
const violation = computed(() => requests.value.find(({ isWrong }) => isWrong))
const summary = computed(() => {
  const { settings, counts, isCancelled, finding, faults } = props.run
  const consistency = settings.model === 'kv' ? settings.consistency : settings.model
  if (verdict.value === 'kept')
    return [
      tr`All ${format.value.number(counts.ok)} responses satisfy the guarantee.`,
      labelIn(LEVEL_MEANINGS, consistency),
    ]
  if (verdict.value === 'undecided') {
    const why = isCancelled ? 'cancelled' : finding === null ? 'early' : counts.ok === 0 ? 'silent' : 'open'
    return [
      labelIn(PROBE_WHY_LABELS, why),
      faults.some(({ untilMs }) => untilMs === null) ? '' : labelIn(PROBE_HELP_LABELS, why),
    ]
  }
  const read = violation.value?.f === 'get' ? violation.value : null
  return [
    read
      ? tr`${read.by.join(', ')} returned ${read.values.join(', ') || tr.context('probe')`nothing`} for ${read.key} to client ${read.client}.`
      : tr`These responses are inconsistent.`,
    tr`Given the other responses, this violates the guarantee: “${labelIn(LEVEL_MEANINGS, consistency)}”`,
  ]
})

function nextStep(): void {
  step.value = ((step.value ?? -1) + 1) % requests.value.length
}
function openMoment(atMs: number): void {
  time.goTo(Math.round(props.run.startedAtMs + atMs))
  emit('moment')
}
async function save(): Promise<void> {
  const saved = await saveFile('probe-smallest.ndjson', props.run.smallestLines)
  if (!saved.ok) toasts.fail(tr`Could not save the file`, saved.error)
}
</script>

<template>
  <Panel
    class="verdict"
    :class="verdict"
    :heading="
      labelIn(
        probeHeadings(
          run.settings.model === 'kv'
            ? labelIn(PROBE_LEVEL_LABELS, run.settings.consistency)
            : labelIn(PROBE_MODEL_LABELS, run.settings.model),
        ),
        verdict,
      )
    "
    :note="
      requests.length
        ? verdict === 'broken'
          ? tr`minimal counterexample`
          : tr`a sample from the middle of the test`
        : ''
    "
  >
    <template v-if="violation" #tools>
      <Button size="s" @press="nextStep"
        ><template #icon><StepForward :size="13" aria-hidden="true" /></template>{{ tr`Step` }}</Button
      >
      <Button size="s" @press="openMoment(violation.untilMs)"
        ><template #icon><History :size="13" aria-hidden="true" /></template>{{ tr`Go to this time` }}</Button
      >
      <Button v-if="run.smallestLines" size="s" @press="save"
        ><template #icon><Download :size="13" aria-hidden="true" /></template>{{ tr`Save` }}</Button
      >
    </template>
    <div class="inside">
      <template v-if="requests.length">
        <HistoryDrawing class="drawing" :requests="requests" :step="step" />
        <small class="legend">{{
          tr`Requests are shown in time order, not to scale. An arrow leads from a write to a read of its value. The label below each request shows which member responded, and when.`
        }}</small>
      </template>
      <div class="said">
        <VerdictMark :verdict="verdict" />
        <p>
          <strong>{{ summary[0] }}</strong> {{ summary[1]
          }}<small v-if="run.finding?.sentence" lang="en">{{ translate(textOf(run.finding, 'sentence')) }}</small>
        </p>
      </div>
    </div>
  </Panel>
</template>

<style scoped>
.verdict.kept {
  border-color: var(--state-ok);
}
.verdict.broken {
  border-color: var(--state-lost);
}
.inside {
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
  height: 100%;
}
.drawing {
  flex: 1 0 auto;
}
.legend {
  padding-bottom: var(--space-2);
  border-bottom: 1px solid var(--line);
}
.said {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
  font-size: var(--text-l);
}
.said:only-child {
  max-width: 60ch;
  margin: auto;
}
.said small {
  display: block;
  margin-top: var(--space-1);
  overflow-wrap: anywhere;
}
</style>
