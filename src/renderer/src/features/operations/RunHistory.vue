<script setup lang="ts">
/** The run that is in progress or unfinished, and all runs of a cluster, newest first. */
import { computed, watch } from 'vue'
import { personOf } from '#contract/approvals'
import { isRunning, type Run } from '#contract/plans'
import { runTitle } from '#contract/run-title'
import {
  useAccess,
  useConnection,
  useConsole,
  useFailureFormatter,
  useFormat,
  useOperations,
  useRequest,
} from '../../composables'
import RunActions from '../../components/operations/RunActions.vue'
import RunProgress from '../../components/operations/RunProgress.vue'
import { RUN_STATE_LABELS } from '../../composables/labels/operations'
import { RUN_TONES } from '../../composables/operations/runs'
import { usePauseText } from '../../composables/operations/usePauseText'
import { Badge, Button, DataTable, EmptyState, FailureNotice, LoadingState, Panel, type Column } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'

const props = defineProps<{ clusterId: string }>()
const access = useAccess()
const format = useFormat()
const formatFailure = useFailureFormatter()
const pauseText = usePauseText()
const client = useConsole()
const connection = useConnection()
const operations = useOperations()

const {
  run: load,
  busy,
  failure,
} = useRequest(async (signal) => {
  const store = operations.expectRuns()
  const result = await client.call('operations.list', { clusterId: props.clusterId }, { signal })
  if (result.ok) store(result.value)
  return result
})
watch(
  () => connection.state === 'connected',
  (isConnected) => {
    if (isConnected) void load()
  },
  { immediate: true },
)
const runs = computed(() => operations.of(props.clusterId))
const current = computed(() => runs.value.slice(0, 1).find((run) => isRunning(run) || run.canContinue))
const columns = computed<readonly Column<Run>[]>(() => [
  { id: 'started', text: tr.context('operations')`Started`, sortBy: (run) => run.startedAtMs },
  { id: 'summary', text: tr`Operation` },
  { id: 'state', text: tr`Outcome`, sortBy: (run) => run.state },
  { id: 'pause', text: tr`Write pause`, align: 'end', minor: true, sortBy: (run) => run.pausedForMs, value: pauseText },
  { id: 'operator', text: tr`By`, minor: true, sortBy: (run) => run.operator },
  { id: 'reason', text: tr`Reason`, minor: true },
])
</script>

<template>
  <Panel v-if="current" :key="current.plan.id" :heading="translate(current.plan.title)">
    <RunProgress :run="current" />
    <RunActions class="actions" :run="current" />
  </Panel>
  <FailureNotice v-if="failure" :words="formatFailure(failure)">
    <template #actions><Button size="s" @press="load()">{{ tr`Try again` }}</Button></template>
  </FailureNotice>
  <Panel flush :heading="tr`History`" :aria-busy="busy">
    <DataTable
      v-if="runs.length > 0"
      openable
      :label="tr`History`"
      :rows="runs"
      :columns="columns"
      :row-key="(run) => run.plan.id"
      @open="operations.show($event)"
    >
      <template #cell-started="{ row }"><time>{{ format.when(row.startedAtMs) }}</time></template>
      <template #cell-summary="{ row }"><span class="text">{{ translate(runTitle(row)) }}</span></template>
      <template #cell-state="{ row }"
        ><Badge :tone="RUN_TONES[row.state]">{{ labelIn(RUN_STATE_LABELS, row.state) }}</Badge></template
      >
      <template #cell-operator="{ row }"><span translate="no">{{ personOf(row.operator) }}</span></template>
      <template #cell-reason="{ row }"><span class="text" translate="no">{{ row.reason }}</span></template>
    </DataTable>
    <LoadingState v-else-if="busy" />
    <EmptyState
      v-else-if="!failure"
      :title="tr`No operation has run on this cluster`"
      :text="
        access.can('operate', clusterId)
          ? tr`Choose an operation from the Operate menu. You can review its plan before anything changes.`
          : ''
      "
    />
  </Panel>
</template>

<style scoped>
.actions {
  margin-top: var(--space-3);
}
time {
  white-space: nowrap;
}
.text {
  overflow-wrap: anywhere;
  white-space: normal;
}
</style>
