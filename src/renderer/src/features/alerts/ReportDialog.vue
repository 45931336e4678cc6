<script setup lang="ts">
/** The report of a period, for a shift handover. */
import { computed, ref, watch } from 'vue'
import { INCIDENTS_LISTED_MAX } from '#contract/incidents'
import { escapeMarkdown } from '#contract/report/markdown'
import type { Result } from '#core/base'
import { saveFile } from '../../bridge/desktop'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useClusters, useConsole, useFailureFormatter, useRequest, useTime } from '../../composables'
import { toDateTimeInput } from '../../composables/format/date-input'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { CopyButton, FailureNotice, Field, DateTimeInput } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string | null }>()
const emit = defineEmits<{ close: [] }>()
const [SHIFT_MS, MINUTE_MS] = [12 * 3_600_000, 60_000]
const [client, time, describe, incidentText] = [useConsole(), useTime(), useFailureFormatter(), useIncidentText()]
const scope = props.clusterId === null ? tr`All clusters` : useClusters().nameOf(props.clusterId)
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
  const count = tr`Incidents: ${all.length}. Still open: ${all.filter(({ untilMs }) => untilMs === null).length}.`
  return all.length < INCIDENTS_LISTED_MAX
    ? count
    : `${count} ${tr`Only the newest incidents are included. Choose a shorter period.`}`
})

const report = (): string =>
  [
    `# ${tr`Incident report`}: ${escapeMarkdown(scope)}`,
    tr`${incidentText.dated(period.value.fromMs)} to ${incidentText.dated(period.value.toMs)}`,
    summary.value,
    ...(listed.value ?? []).toReversed().map((each) => incidentText.report(each).replace(/^#/gm, '##')),
  ].join('\n\n')
async function save(): Promise<Result<unknown> | null> {
  const saved = await saveFile(`incidents-${until.value.slice(0, 10)}.md`, report())
  return saved.ok && saved.value.path === null ? null : saved
}
</script>

<template>
  <FormDialog
    :title="`${tr`Incident report`}: ${scope}`"
    :description="tr`The report lists every incident that was open during the period, with its notes, in Markdown.`"
    :action="tr`Save…`"
    :disabled="!isReady"
    :send="save"
    @close="emit('close')"
  >
    <Field :label="tr`From`"><DateTimeInput v-model="from" /></Field>
    <Field :label="tr`Until`" :error="isValid ? null : tr`Enter a complete start time, and an end time after it.`"
      ><DateTimeInput v-model="until"
    /></Field>
    <FailureNotice v-if="failure" :words="describe(failure)" />
    <p v-else-if="isValid" role="status">{{ busy ? tr`Loading…` : summary }}</p>
    <template #buttons><CopyButton v-if="isReady" :text="report" :label="tr`Copy the report`" /></template>
  </FormDialog>
</template>
