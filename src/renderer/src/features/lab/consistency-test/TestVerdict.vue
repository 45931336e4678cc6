<script setup lang="ts">
/** The verdict of a finished consistency test: a history diagram and a one-sentence summary. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { Download, History, StepForward } from 'lucide-vue-next'
import { verdictOf, type ConsistencyTestRun } from '#contract/consistency-test'
import { textOf } from '#core/base'
import { saveFile } from '#renderer/bridge/desktop'
import { useTranslation, useFormat, useTime, useToasts } from '#renderer/composables'
import { Button, Panel } from '#renderer/ui'
import HistoryDrawing from '#renderer/components/history/HistoryDrawing.vue'
import VerdictMark from './VerdictMark.vue'

const props = defineProps<{ run: ConsistencyTestRun }>()
const emit = defineEmits<{ moment: [] }>()
const { t } = useI18n()
const translate = useTranslation()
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
    return [t('probe.allFit', { n: format.value.number(counts.ok) }), t(`probe.means.${consistency}`)]
  if (verdict.value === 'undecided') {
    const why = isCancelled ? 'cancelled' : finding === null ? 'early' : counts.ok === 0 ? 'silent' : 'open'
    return [t(`probe.why.${why}`), faults.some(({ untilMs }) => untilMs === null) ? '' : t(`probe.help.${why}`)]
  }
  const read = violation.value?.f === 'get' ? violation.value : null
  return [
    read
      ? t('probe.wasTold', {
          n: read.client,
          by: read.by.join(', '),
          key: read.key,
          value: read.values.join(', ') || t('probe.nothing'),
        })
      : t('probe.noFit'),
    t('probe.promised', { what: t(`probe.means.${consistency}`) }),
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
  if (!saved.ok) toasts.fail(t('probe.notSaved'), saved.error)
}
</script>

<template>
  <Panel
    class="verdict"
    :class="verdict"
    :heading="
      t(`probe.heading.${verdict}`, {
        level:
          run.settings.model === 'kv'
            ? t(`probe.levels.${run.settings.consistency}`)
            : t(`probe.models.${run.settings.model}`),
      })
    "
    :note="requests.length ? t(verdict === 'broken' ? 'probe.smallest' : 'probe.sample') : ''"
  >
    <template v-if="violation" #tools>
      <Button size="s" @press="nextStep"
        ><template #icon><StepForward :size="13" aria-hidden="true" /></template>{{ t('probe.step') }}</Button
      >
      <Button size="s" @press="openMoment(violation.untilMs)"
        ><template #icon><History :size="13" aria-hidden="true" /></template>{{ t('probe.moment') }}</Button
      >
      <Button v-if="run.smallestLines" size="s" @press="save"
        ><template #icon><Download :size="13" aria-hidden="true" /></template>{{ t('probe.save') }}</Button
      >
    </template>
    <div class="inside">
      <template v-if="requests.length">
        <HistoryDrawing class="drawing" :requests="requests" :step="step" />
        <small class="legend">{{ t('probe.legend') }}</small>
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
