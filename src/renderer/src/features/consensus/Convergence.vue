<script setup lang="ts">
/** Replaces the log positions for a leaderless cluster: the quorum rule, and how far the members have converged. */
import { computed } from 'vue'
import { unknown, type NodeObservation } from '#core/observation'
import type { LeaderlessDerivation, TopologyNode } from '#core/observe'
import { DataTable, FormattedNumber, Panel, type Column } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { LEADERLESS_LABELS } from './labels'

const props = defineProps<{
  store: LeaderlessDerivation
  members: readonly TopologyNode[]
  observations: readonly NodeObservation[]
}>()
const COLUMNS = ['open', 'settled', 'kept', 'hash'] as const
const rule = computed(() => {
  const {
    read,
    write,
    onOneDisk: { length: voters },
  } = props.store
  return read + write > voters
    ? tr`A write reaches ${write} of ${voters} members and a read queries ${read}, so every read sees every acknowledged write.`
    : tr`A write reaches ${write} of ${voters} members and a read queries ${read}, so a read can temporarily miss an acknowledged write.`
})
const rows = computed(() =>
  props.members.map(({ id, name, stale }) => {
    const observation = stale ? undefined : props.observations.find(({ nodeId }) => nodeId === id)
    const { conflicts, kept } = observation?.groups[0]?.store ?? {}
    return {
      id,
      name,
      open: conflicts?.open,
      settled: conflicts?.settled,
      kept: kept?.updates,
      hash: observation?.extras['appliedHash']?.toString(),
    }
  }),
)
const columns = computed((): Column<(typeof rows.value)[number]>[] => [
  { id: 'who', text: tr`Reported by`, isHeader: true, value: (row) => row.name },
  ...COLUMNS.map((id) => ({ id, text: labelIn(LEADERLESS_LABELS, id), align: 'end' as const, mono: id === 'hash' })),
])
</script>

<template>
  <Panel
    :heading="tr`Leaderless replication`"
    :note="tr`There is no shared log: members exchange their data and merge it.`"
    flush
  >
    <DataTable :label="tr`Leaderless replication`" :rows="rows" :columns="columns" :row-key="(row) => row.id">
      <template v-for="id of COLUMNS" :key="id" #[`cell-${id}`]="{ row }">
        <FormattedNumber :value="row[id] ?? unknown('unreachable')" />
      </template>
    </DataTable>
    <p class="faint q-inset">{{ rule }}</p>
  </Panel>
</template>
