<script setup lang="ts">
/** Lists each log with its member, program and zone, which the user can correct, and the files that were skipped. */
import { computed, reactive, ref } from 'vue'
import { skipTextOf, type LogFilesReport, type ReadFile, type SkippedFile } from '#contract/log-files'
import { ok } from '#core/base'
import { seriesOf } from '#core/log-files'
import FormDialog from '#renderer/components/editing/FormDialog.vue'
import { useEngines } from '#renderer/composables'
import { useLogFiles } from '#renderer/composables/incidents/log-files'
import { DataTable, Field, Select, TextInput, type Column } from '#renderer/ui'
import { labelIn, tr, translate } from '#renderer/ui/i18n'
import { logInputZoneLabels } from './labels'

/** The rotations of a log share a row. An empty `timeZone` leaves the zone to the logs. */
interface Row {
  readonly key: string
  readonly first: ReadFile
  readonly count: number
  member: string
  timeZone: string
}

const SKIPPED_SHOWN_MAX = 200

const props = defineProps<{ report: LogFilesReport | null | undefined }>()
defineEmits<{ close: [] }>()

const engines = useEngines()
const chosen = useLogFiles()

const engine = ref(chosen.engine)
const timeZone = ref(chosen.timeZone)
const engineOptions = computed(() => [
  { value: '', text: tr`Detect the engine` },
  ...engines.value.map(({ id, name }) => ({ value: id, text: name })),
])
const zones = [...new Set([chosen.timeZone, 'UTC', ...Intl.supportedValuesOf('timeZone')])].map((value) => ({
  value,
  text: value,
}))

function rowsOf(files: readonly ReadFile[]): Row[] {
  const series = Map.groupBy(files, ({ file, detectedMember }) => `${detectedMember} ${seriesOf(file)}`)
  return [...series].flatMap(([key, [first, ...rest]]): Row[] => {
    const given = first?.zoneSource === 'given' ? first.zone : null
    return first ? [{ key, first, count: rest.length + 1, member: first.member, timeZone: given ?? '' }] : []
  })
}
/** The report may arrive while the dialog is open. */
const rows = computed(() => reactive(rowsOf(props.report?.files ?? [])))
const skipped = computed(() => props.report?.skipped ?? [])

const zoneText = ({ zone, zoneSource }: ReadFile): string =>
  zoneSource ? labelIn(logInputZoneLabels(zone ?? ''), zoneSource) : tr`No timestamps`
const zoneOptions = ({ first }: Row) => [
  { value: '', text: first.zoneSource === 'given' ? tr`Detect the zone` : zoneText(first) },
  ...zones,
]
const fileText = ({ first: { file }, count }: Row): string => (count > 1 ? tr`${file} and ${count - 1} more` : file)

const columns = computed((): Column<Row>[] => [
  { id: 'file', text: tr`File`, value: fileText, isHeader: true },
  { id: 'member', text: tr.context('log-inputs')`Member`, width: '160px' },
  { id: 'program', text: tr`Program`, value: ({ first }) => first.program, width: '100px' },
  { id: 'zone', text: tr`Time zone`, width: '270px' },
])
const skippedColumns = computed((): Column<SkippedFile>[] => [
  { id: 'file', text: tr`Skipped`, value: ({ file }) => file, isHeader: true },
  { id: 'reason', text: tr`Reason`, value: ({ reason }) => translate(skipTextOf(reason)), width: '370px' },
])

/** A correction that the user has not touched stays. An emptied member is detected again. */
function correctionOf({ first, member, timeZone: zone }: Row) {
  const [target, of] = [seriesOf(first.file), first.detectedMember]
  const earlier = chosen.corrections.find((each) => each.target === target && each.of === of)?.member
  const name = member.trim() === first.member ? earlier : member.trim()
  return name || zone ? { target, of, ...(name && { member: name }), ...(zone && { timeZone: zone }) } : []
}

function apply() {
  // Another engine reads other files, and may name them otherwise.
  chosen.corrections = engine.value === chosen.engine ? rows.value.flatMap(correctionOf) : []
  chosen.engine = engine.value
  chosen.timeZone = timeZone.value
  return ok()
}
</script>

<template>
  <FormDialog
    :title="tr`Files and time zones`"
    :action="tr`Apply`"
    :width-px="920"
    :send="apply"
    @close="$emit('close')"
  >
    <div class="q-columns">
      <Field :label="tr`Engine`"><Select v-model="engine" :options="engineOptions" /></Field>
      <Field :label="tr`Time zone to assume if the logs omit it`"><Select v-model="timeZone" :options="zones" /></Field>
    </div>
    <DataTable
      v-if="rows.length > 0"
      class="files"
      :rows="rows"
      :columns="columns"
      :row-key="({ key }) => key"
      :label="tr`Files that were read`"
    >
      <template #cell-member="{ row }">
        <TextInput
          v-model="row.member"
          :maxlength="64"
          :placeholder="row.first.detectedMember"
          :label="tr`Member of ${row.first.file}`"
        />
      </template>
      <template #cell-zone="{ row }">
        <template v-if="[null, 'stated'].includes(row.first.zoneSource)">{{ zoneText(row.first) }}</template>
        <Select v-else v-model="row.timeZone" :options="zoneOptions(row)" :label="tr`Time zone of ${row.first.file}`" />
      </template>
    </DataTable>
    <DataTable
      v-if="skipped.length > 0"
      class="files"
      :rows="skipped.slice(0, SKIPPED_SHOWN_MAX)"
      :columns="skippedColumns"
      :row-key="({ file }) => file"
      :label="tr`Skipped`"
    />
    <p v-if="skipped.length > SKIPPED_SHOWN_MAX" class="q-muted">
      {{ tr`Further skipped files: ${skipped.length - SKIPPED_SHOWN_MAX}` }}
    </p>
  </FormDialog>
</template>

<style scoped>
.files :deep(tbody th) {
  overflow-wrap: anywhere;
  white-space: normal;
}
</style>
