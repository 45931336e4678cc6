<script setup lang="ts">
/** The clients of a period, with their active sessions by wait. */
import { computed } from 'vue'
import type { ClientRow } from '#contract/activity'
import { WAIT_LABELS, writingText } from '#contract/activity-fields'
import { WAITS } from '#core/observation'
import { useFormat } from '#renderer/composables'
import type { TimeRange } from '#renderer/composables/charts/range'
import { DataTable, Panel, Tooltip, type Column } from '#renderer/ui'
import { tr, translate } from '#renderer/ui/i18n'
import { waitColour } from './model'

const props = defineProps<{ rows: readonly ClientRow[]; period: TimeRange; nameOf: (nodeId: string) => string }>()
const WRITING_TONES = { yes: '', slowly: 'q-risk', rejected: 'q-lost', unseen: 'q-muted' } as const
const format = useFormat()
const waitsOf = ({ active }: ClientRow) => WAITS.flatMap((wait) => (active[wait] ? { wait, mean: active[wait] } : []))
const activeOf = (row: ClientRow): number => waitsOf(row).reduce((sum, { mean }) => sum + mean, 0)
/** A full bar is at least one session, so that a client that is hardly ever active has a short one. */
const fullBar = computed(() => Math.max(1, ...props.rows.map(activeOf)))
const meanText = (mean: number): string => (mean > 0 && mean < 0.05 ? '<0.1' : format.value.number(mean, 1))
const waitsText = (row: ClientRow): string =>
  waitsOf(row)
    .map(({ wait, mean }) => `${translate(WAIT_LABELS[wait])} ${meanText(mean)}`)
    .join(' · ')
const plain = (id: string, text: string, value: (row: ClientRow) => string | number | null): Column<ClientRow> => ({
  id,
  text,
  value,
  sortBy: value,
})
const applicationOf = ({ application, user }: ClientRow): string | null => application || (user ? null : tr`Others`)
const columns = computed((): Column<ClientRow>[] => [
  { ...plain('application', tr`Application`, applicationOf), isHeader: true },
  plain('user', tr`User`, ({ user }) => user || null),
  { ...plain('from', tr.context('activity')`From`, ({ addresses }) => addresses.join(', ') || null), minor: true },
  plain('member', tr.context('activity')`Member`, ({ nodeId }) => props.nameOf(nodeId)),
  { ...plain('active', tr`Active sessions`, activeOf), width: '26%' },
  { ...plain('blocks', tr.context('activity')`Writes blocked`, ({ blocks }) => blocks || null), align: 'end' },
  plain('writing', tr`Writing`, ({ writing }) => writing),
])
</script>

<template>
  <Panel
    flush
    :heading="tr`Clients`"
    :note="tr`${format.when(period.fromMs)} to ${format.when(period.toMs, period.fromMs)}`"
  >
    <DataTable
      :label="tr`Clients`"
      :rows="rows"
      :columns="columns"
      :row-key="({ application, user, nodeId }) => JSON.stringify([application, user, nodeId])"
    >
      <template #cell-active="{ row }">
        <Tooltip :text="waitsText(row)">
          <span class="active tabular" :tabindex="activeOf(row) > 0 ? 0 : undefined">
            <span class="bar" aria-hidden="true">
              <i
                v-for="{ wait, mean } of waitsOf(row)"
                :key="wait"
                :style="{ width: `${(100 * mean) / fullBar}%`, background: waitColour(wait) }"
              />
            </span>
            {{ meanText(activeOf(row)) }}
          </span>
        </Tooltip>
      </template>
      <template #cell-writing="{ row }">
        <span :class="WRITING_TONES[row.writing]">{{ translate(writingText(row, format.clock)) }}</span>
      </template>
      <template #empty
        ><p class="q-inset faint">{{ tr`No client was seen. Polls miss brief connections.` }}</p></template
      >
    </DataTable>
  </Panel>
</template>

<style scoped>
.active {
  display: grid;
  grid-template-columns: minmax(40px, 1fr) 3em;
  align-items: center;
  gap: var(--space-2);
  text-align: end;
}
.bar {
  display: flex;
  height: 9px;
  overflow: hidden;
  border-radius: 2px;
  background: var(--surface-hover);
}
</style>
