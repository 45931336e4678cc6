<script setup lang="ts">
/** The report of a period, for a shift handover. */
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { INCIDENTS_LISTED_MAX } from '#contract/incidents'
import { saveFile } from '../../bridge/desktop'
import { useClusters, useConsole, useFailureFormatter, useRequest, useTime, useToasts } from '../../composables'
import { toDateTimeInput } from '../../composables/format/date-input'
import { escapeMarkdown } from '../../composables/incidents/report'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { Button, CopyButton, Dialog, FailureNotice, Field, DateTimeInput } from '../../ui'

const props = defineProps<{ clusterId: string | null }>()
const emit = defineEmits<{ close: [] }>()
const [SHIFT_MS, MINUTE_MS] = [12 * 3_600_000, 60_000]
const { t } = useI18n()
const [client, time, toasts, describe, incidentText] = [
  useConsole(),
  useTime(),
  useToasts(),
  useFailureFormatter(),
  useIncidentText(),
]
const scope = props.clusterId === null ? t('access.allClusters') : useClusters().nameOf(props.clusterId)
const [from, until] = [ref(toDateTimeInput(time.atMs - SHIFT_MS)), ref(toDateTimeInput(time.atMs + MINUTE_MS))]
const period = computed(() => ({ fromMs: Date.parse(from.value), toMs: Date.parse(until.value) }))
const isValid = computed(() => period.value.fromMs >= 0 && period.value.fromMs < period.value.toMs)
const {
  run,
  busy,
  failure,
  value: listed,
} = useRequest((signal) =>
  client.call(
    'incidents.list',
    { clusterId: props.clusterId, ...period.value, limit: INCIDENTS_LISTED_MAX },
    { signal },
  ),
)
watch(period, () => isValid.value && run(), { immediate: true })
const isReady = computed(() => isValid.value && !busy.value && failure.value === null)
const summary = computed(() => {
  const all = listed.value ?? []
  const count = t('fleet.report.count', { n: all.length, open: all.filter(({ untilMs }) => untilMs === null).length })
  return all.length < INCIDENTS_LISTED_MAX ? count : `${count} ${t('fleet.report.cut')}`
})

const report = (): string =>
  [
    `# ${t('fleet.report.title')}: ${escapeMarkdown(scope)}`,
    t('fleet.report.period', {
      from: incidentText.dated(period.value.fromMs),
      until: incidentText.dated(period.value.toMs),
    }),
    summary.value,
    ...(listed.value ?? []).toReversed().map((each) => incidentText.report(each).replace(/^#/gm, '##')),
  ].join('\n\n')
async function save(): Promise<void> {
  const saved = await saveFile(`incidents-${until.value.slice(0, 10)}.md`, report())
  if (!saved.ok) toasts.fail(t('page.saveFailed'), saved.error)
  else if (saved.value.path !== null) emit('close')
}
</script>

<template>
  <Dialog
    open
    :title="`${t('fleet.report.title')}: ${scope}`"
    :description="t('fleet.report.text')"
    @update:open="emit('close')"
  >
    <div class="q-fields">
      <Field :label="t('silences.from')"><DateTimeInput v-model="from" /></Field>
      <Field :label="t('silences.until')" :error="isValid ? null : t('fleet.report.badPeriod')"
        ><DateTimeInput v-model="until"
      /></Field>
      <FailureNotice v-if="failure" :words="describe(failure)" />
      <p v-else-if="isValid" role="status">{{ busy ? t('page.loading') : summary }}</p>
    </div>
    <template #foot>
      <CopyButton v-if="isReady" :text="report" :label="t('incidents.copy')" />
      <Button size="s" variant="primary" :disabled="!isReady" @press="save">{{ t('fleet.report.save') }}</Button>
    </template>
  </Dialog>
</template>
