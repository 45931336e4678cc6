<script setup lang="ts">
/** Saves the report of a period as an HTML file. */
import { computed, ref } from 'vue'
import { gatherReport, REPORT_CALL } from '#contract/report/gather'
import { renderReportPage } from '#contract/report/page'
import { UNIT_MS, type Result } from '#core/base'
import { saveFile } from '../../bridge/desktop'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useClusters, useConsole, useTime } from '../../composables'
import { toDateTimeInput } from '../../composables/format/date-input'
import { DateTimeInput, Field, Select } from '../../ui'
import { tr } from '../../ui/i18n'
import { DAYS } from './useAvailability'
import { useWording } from './useWording'

const emit = defineEmits<{ close: [] }>()
const [client, clusters, time, wording] = [useConsole(), useClusters(), useTime(), useWording()]
const all = computed(() => (clusters.list ?? []).map((each) => ({ ...each, name: clusters.nameOf(each.id) })))
const clusterId = ref('')
const options = computed(() => [
  { value: '', text: tr`All clusters` },
  ...all.value.map(({ id, name }) => ({ value: id, text: name })),
])
const [from, until] = [
  ref(toDateTimeInput(time.atMs - DAYS * UNIT_MS.d)),
  ref(toDateTimeInput(time.atMs + UNIT_MS.min)),
]
const period = computed(() => ({
  fromMs: Date.parse(from.value),
  toMs: Math.min(Date.parse(until.value), Math.ceil(time.nowMs)),
}))
const isValid = computed(() => period.value.fromMs >= 0 && period.value.fromMs < period.value.toMs)

async function save(signal: AbortSignal): Promise<Result<unknown> | null> {
  const chosen = all.value.filter(({ id }) => clusterId.value === '' || id === clusterId.value)
  const report = await gatherReport(
    (name, input) => client.call(name, input, { signal, ...REPORT_CALL }),
    chosen,
    period.value,
  )
  if (signal.aborted) return null
  const saved = await saveFile(`report-${until.value.slice(0, 10)}.html`, renderReportPage(report, wording.value))
  return saved.ok && saved.value.path === null ? null : saved
}
</script>

<template>
  <FormDialog
    :title="tr`Availability report`"
    :description="
      tr`The report is one HTML file that covers write availability, incidents with their causes, lost writes, operations and open findings.`
    "
    :action="tr`Save…`"
    :disabled="!isValid"
    :send="save"
    @close="emit('close')"
  >
    <Field :label="tr`Cluster`"><Select v-model="clusterId" :options="options" /></Field>
    <Field :label="tr`From`"><DateTimeInput v-model="from" /></Field>
    <Field :label="tr`Until`" :error="isValid ? null : tr`Enter a complete start time, and an end time after it.`"
      ><DateTimeInput v-model="until"
    /></Field>
  </FormDialog>
</template>
