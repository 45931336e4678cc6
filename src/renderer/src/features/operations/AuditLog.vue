<script setup lang="ts">
/** The audit log, of this cluster or of the whole console. */
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { namedDetails, type AuditEntry } from '#contract/audit'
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
import { Button, Checkbox, DataTable, EmptyState, FailureNotice, LoadingState, Panel, type Column } from '../../ui'
import AuditCheck from './AuditCheck.vue'

const props = defineProps<{ clusterId: string }>()
const PAGE_ENTRIES = 100
const ENTRIES_MAX = 10_000
const FIELD_LABELS = ['auditLog.fields', 'resources.labels.any', 'operate.form.labels', 'resources.labels.cluster']
/** The details whose values are codes, and the messages that word them. */
const VALUE_LABELS: Readonly<Record<string, string>> = { verb: 'auditLog.verbs', mode: 'operations.modes' }
const derivation = useDerivation(() => props.clusterId)
const access = useAccess()
const i18n = useI18n()
const { t } = i18n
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
  { id: 'sequence', text: t('operations.audit.sequence'), align: 'end', minor: true, width: '56px' },
  { id: 'at', text: t('operations.audit.at') },
  { id: 'caller', text: t('operations.who'), minor: true },
  ...(isWhole.value
    ? [{ id: 'cluster', text: t('operations.audit.cluster'), value: (row: AuditEntry) => row.clusterName }]
    : []),
  { id: 'action', text: t('operations.audit.action'), value: (row) => actionOf(row) },
  { id: 'details', text: t('operate.details') },
  { id: 'outcome', text: t('operations.outcome'), value: (row) => outcomeOf(row) },
])
/** Returns the first of these messages that exists. A code without one, as of another version, is split into words. */
function labelOf(code: string, ...paths: string[]): string {
  const path = paths.find((each) => i18n.te(each))
  return path === undefined ? code.replaceAll(/[.-]|(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase() : t(path)
}
function actionOf({ action }: AuditEntry): string {
  const [, kind, verb] = /^([\w-]+)\.(add|change|remove)$/.exec(action) ?? []
  return i18n.te(`resources.kinds.${kind}`)
    ? t(`resources.actions.${verb}`, { kind: t(`resources.kinds.${kind}`) })
    : labelOf(action, `auditLog.actions.${action}`)
}
const outcomeOf = ({ outcome }: AuditEntry): string =>
  outcome === 'ok'
    ? t('auditLog.ok')
    : labelOf(outcome, `operate.states.${outcome}`, `auditLog.refusals.${outcome}`, `failures.${outcome}.text`)
/** Leaves out the parts of a field's path that only wrap others. */
const fieldLabelOf = ({ action }: AuditEntry, path: string): string =>
  path
    .replace(/^id$/, action.startsWith('operations.') ? 'planId' : 'id')
    .replace(/^input\.settings\.\d+\.name$/, 'parameter')
    .replace(/^services\.\d+\./, '')
    .replace(/^((input|target|auth|service|settings|spec)\.)+/, '')
    .split('.')
    .map((part) => labelOf(part, ...FIELD_LABELS.map((table) => `${table}.${part}`)))
    .join(' › ')
function detailsOf(entry: AuditEntry) {
  const members = entry.clusterId === props.clusterId ? derivation.value?.topology.nodes : []
  return namedDetails(entry, (memberId) => members?.find(({ id }) => id === memberId)?.name)
}
function valueText(path: string, value: AuditEntry['details'][string]): string {
  if (typeof value === 'boolean') return t(`auditLog.${String(value)}`)
  const table = VALUE_LABELS[path]
  return table === undefined ? String(value) : labelOf(String(value), `${table}.${String(value)}`)
}
</script>

<template>
  <AuditCheck v-if="access.canAll('read')" />
  <FailureNotice v-if="failure" :words="formatFailure(failure)" />
  <Panel flush :heading="t('operations.views.audit')" :aria-busy="busy">
    <template #tools>
      <Checkbox v-model="isWhole" :label="t('operations.audit.whole')" />
      <Button size="s" variant="quiet" @press="load()">{{ t('operations.audit.refresh') }}</Button>
    </template>
    <DataTable
      v-if="entries?.length"
      :label="t('operations.views.audit')"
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
    <EmptyState v-else-if="entries" :title="t('operations.audit.none')" />
    <LoadingState v-else-if="!failure" />
    <Button
      v-if="entries?.length === limit && limit < ENTRIES_MAX"
      class="more"
      size="s"
      @press="limit = Math.min(2 * limit, ENTRIES_MAX)"
      >{{ t('operations.audit.more') }}</Button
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
