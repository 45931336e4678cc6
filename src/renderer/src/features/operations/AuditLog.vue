<script setup lang="ts">
/** The audit log, of this cluster or of the whole console. */
import { computed, ref, watch } from 'vue'
import { namedDetails, type AuditEntry } from '#contract/audit'
import { FIELD_LABELS } from '../../components/editing/field-labels'
import {
  useAccess,
  useConnection,
  useConsole,
  useDerivation,
  useFailureFormatter,
  useFormat,
  useOperations,
  useRequest,
} from '../../composables'
import { FAILURE_TEXTS } from '../../composables/failure/labels'
import { MODE_LABELS, RUN_STATE_LABELS, VERB_INPUT_LABELS } from '../../composables/labels/operations'
import { Button, Checkbox, DataTable, EmptyState, FailureNotice, LoadingState, Panel, type Column } from '../../ui'
import { findLabel, tr, type Labels } from '../../ui/i18n'
import AuditCheck from './AuditCheck.vue'
import {
  AUDIT_LOG_ACTION_LABELS,
  AUDIT_LOG_FIELD_LABELS,
  AUDIT_LOG_REFUSAL_LABELS,
  AUDIT_LOG_VERB_LABELS,
  RESOURCE_KIND_LABELS,
} from './labels'

const props = defineProps<{ clusterId: string }>()
const PAGE_ENTRIES = 100
const ENTRIES_MAX = 10_000
const FIELD_TABLES = [AUDIT_LOG_FIELD_LABELS, FIELD_LABELS['any'], VERB_INPUT_LABELS, FIELD_LABELS['cluster']]
/** The details whose values are codes, and their labels. */
const VALUE_LABELS: Readonly<Record<string, Labels>> = { verb: AUDIT_LOG_VERB_LABELS, mode: MODE_LABELS }
const derivation = useDerivation(() => props.clusterId)
const access = useAccess()
const format = useFormat()
const formatFailure = useFailureFormatter()
const client = useConsole()
const connection = useConnection()
const operations = useOperations()
const isWhole = ref(false)
const limit = ref(PAGE_ENTRIES)

const {
  run: load,
  value: entries,
  busy,
  failure,
} = useRequest((signal) =>
  client.call('audit.list', { limit: limit.value, ...(!isWhole.value && { clusterId: props.clusterId }) }, { signal }),
)
watch(
  [
    () => connection.state,
    isWhole,
    limit,
    () => operations.of(props.clusterId)[0]?.state,
    () => operations.settings.get(props.clusterId)?.mode,
  ],
  ([state]) => {
    if (state === 'connected') void load()
  },
  { immediate: true },
)
const columns = computed<readonly Column<AuditEntry>[]>(() => [
  { id: 'sequence', text: tr`No.`, align: 'end', minor: true, width: '56px' },
  { id: 'at', text: tr`Time` },
  { id: 'caller', text: tr`By`, minor: true },
  ...(isWhole.value ? [{ id: 'cluster', text: tr`Cluster`, value: (row: AuditEntry) => row.clusterName }] : []),
  { id: 'action', text: tr`Action`, value: (row) => actionOf(row) },
  { id: 'details', text: tr`Details` },
  { id: 'outcome', text: tr`Outcome`, value: (row) => outcomeOf(row) },
])
/** Returns the code's first label in these tables. A code without one, as of another version, is split into words. */
const labelOf = (code: string, ...tables: readonly (Labels | undefined)[]): string =>
  tables.map((each) => findLabel(each, code)).find(Boolean) ??
  code.replaceAll(/[.-]|(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase()
function actionOf({ action }: AuditEntry): string {
  const [, code = '', verb] = /^([\w-]+)\.(add|change|remove)$/.exec(action) ?? []
  const kind = findLabel(RESOURCE_KIND_LABELS, code)
  if (kind === undefined) return labelOf(action, AUDIT_LOG_ACTION_LABELS)
  return verb === 'add'
    ? tr`Add ${kind}`
    : verb === 'change'
      ? tr`Change ${kind}`
      : tr.context('resources')`Remove ${kind}`
}
const outcomeOf = ({ outcome }: AuditEntry): string =>
  outcome === 'ok' ? tr`Succeeded` : labelOf(outcome, RUN_STATE_LABELS, AUDIT_LOG_REFUSAL_LABELS, FAILURE_TEXTS)
/** Leaves out the parts of a field's path that only wrap others. */
const fieldLabelOf = ({ action }: AuditEntry, path: string): string =>
  path
    .replace(/^id$/, action.startsWith('operations.') ? 'planId' : 'id')
    .replace(/^input\.settings\.\d+\.name$/, 'parameter')
    .replace(/^services\.\d+\./, '')
    .replace(/^((input|target|auth|service|settings|spec)\.)+/, '')
    .split('.')
    .map((part) => labelOf(part, ...FIELD_TABLES))
    .join(' › ')
function detailsOf(entry: AuditEntry) {
  const members = entry.clusterId === props.clusterId ? derivation.value?.topology.nodes : []
  return namedDetails(entry, (memberId) => members?.find(({ id }) => id === memberId)?.name)
}
function valueText(path: string, value: AuditEntry['details'][string]): string {
  if (typeof value === 'boolean') return value ? tr`yes` : tr`no`
  const table = VALUE_LABELS[path]
  return table === undefined ? String(value) : labelOf(String(value), table)
}
</script>

<template>
  <AuditCheck v-if="access.canAll('read')" />
  <FailureNotice v-if="failure" :words="formatFailure(failure)" />
  <Panel flush :heading="tr`Audit log`" :aria-busy="busy">
    <template #tools>
      <Checkbox v-model="isWhole" :label="tr`All clusters`" />
      <Button size="s" variant="quiet" @press="load()">{{ tr`Refresh` }}</Button>
    </template>
    <DataTable
      v-if="entries?.length"
      :label="tr`Audit log`"
      :rows="entries"
      :columns="columns"
      :row-key="(entry) => `${entry.sequence} ${entry.hash}`"
    >
      <template #cell-sequence="{ row }"><span :title="row.hash">{{ row.sequence }}</span></template>
      <template #cell-at="{ row }"><time>{{ format.when(row.atMs) }}</time></template>
      <template #cell-caller="{ row }"><span class="caller" translate="no">{{ row.caller }}</span></template>
      <template #cell-details="{ row }">
        <span class="details">
          <template v-for="([path, value], at) of detailsOf(row)" :key="path"
            >{{ at > 0 ? ' · ' : '' }}{{ fieldLabelOf(row, path) }}:
            <span translate="no">{{ valueText(path, value) }}</span></template
          >
        </span>
      </template>
    </DataTable>
    <EmptyState v-else-if="entries" :title="tr`Nothing has been recorded`" />
    <LoadingState v-else-if="!failure" />
    <Button
      v-if="entries?.length === limit && limit < ENTRIES_MAX"
      class="more"
      size="s"
      @press="limit = Math.min(2 * limit, ENTRIES_MAX)"
      >{{ tr`Show older entries` }}</Button
    >
  </Panel>
</template>

<style scoped>
time,
.caller {
  white-space: nowrap;
}
.details {
  color: var(--text-2);
  overflow-wrap: anywhere;
  white-space: normal;
}
.more {
  margin: var(--space-2) var(--space-3);
}
</style>
