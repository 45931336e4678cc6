<script setup lang="ts">
/** Saves the report of a period as an HTML file. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { gatherReport, REPORT_CALL } from '#contract/report/gather'
import { renderReportPage } from '#contract/report/page'
import { ok, UNIT_MS } from '#core/base'
import { saveFile } from '../../bridge/desktop'
import { useClusters, useConsole, useRequest, useTime, useToasts } from '../../composables'
import { toDateTimeInput } from '../../composables/format/date-input'
import { Button, DateTimeInput, Dialog, Field, Select } from '../../ui'
import { DAYS } from './useAvailability'
import { useWording } from './useWording'

const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const [client, clusters, time, toasts, wording] = [useConsole(), useClusters(), useTime(), useToasts(), useWording()]
const all = computed(() => (clusters.list ?? []).map((each) => ({ ...each, name: clusters.nameOf(each.id) })))
const clusterId = ref('')
const options = computed(() => [
  { value: '', text: t('access.allClusters') },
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

const { run, busy } = useRequest(async (signal) => {
  const chosen = all.value.filter(({ id }) => clusterId.value === '' || id === clusterId.value)
  return ok(
    await gatherReport((name, input) => client.call(name, input, { signal, ...REPORT_CALL }), chosen, period.value),
  )
})
async function save(): Promise<void> {
  const report = await run()
  if (!report?.ok) return
  const saved = await saveFile(`report-${until.value.slice(0, 10)}.html`, renderReportPage(report.value, wording.value))
  if (!saved.ok) toasts.fail(t('page.saveFailed'), saved.error)
  else if (saved.value.path !== null) emit('close')
}
</script>

<template>
  <Dialog
    open
    :title="t('overview.report.title')"
    :description="t('overview.report.text')"
    @update:open="emit('close')"
  >
    <div class="q-fields">
      <Field :label="t('overview.columns.cluster')"><Select v-model="clusterId" :options="options" /></Field>
      <Field :label="t('silences.from')"><DateTimeInput v-model="from" /></Field>
      <Field :label="t('silences.until')" :error="isValid ? null : t('fleet.report.badPeriod')"
        ><DateTimeInput v-model="until"
      /></Field>
    </div>
    <template #foot>
      <Button size="s" variant="primary" :busy="busy" :disabled="!isValid" @press="save">{{
        t('fleet.report.save')
      }}</Button>
    </template>
  </Dialog>
</template>
