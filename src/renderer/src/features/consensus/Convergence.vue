<script setup lang="ts">
/** Replaces the log positions for a leaderless cluster: the quorum rule, and how far the members have converged. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { unknown, type NodeObservation } from '#core/observation'
import type { LeaderlessDerivation, TopologyNode } from '#core/observe'
import { FormattedNumber, Panel } from '../../ui'

const props = defineProps<{
  store: LeaderlessDerivation
  members: readonly TopologyNode[]
  observations: readonly NodeObservation[]
}>()
const COLUMNS = ['open', 'settled', 'kept', 'hash'] as const
const { t } = useI18n()
const rule = computed(() => {
  const {
    read,
    write,
    onOneDisk: { length: voters },
  } = props.store
  return t(read + write > voters ? 'leaderless.meet' : 'leaderless.miss', { read, write, voters })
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
</script>

<template>
  <Panel :heading="t('leaderless.heading')" :note="t('leaderless.merge')" flush>
    <table>
      <thead>
        <tr>
          <th scope="col">{{ t('consensus.matrix.who') }}</th>
          <th v-for="column of COLUMNS" :key="column" scope="col" class="end">{{ t(`leaderless.${column}`) }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="row of rows" :key="row.id">
          <th scope="row">{{ row.name }}</th>
          <td v-for="column of COLUMNS" :key="column" class="end" :class="{ mono: column === 'hash' }">
            <FormattedNumber :value="row[column] ?? unknown('unreachable')" />
          </td>
        </tr>
      </tbody>
    </table>
    <p class="faint">{{ rule }}</p>
  </Panel>
</template>

<style scoped>
table {
  width: 100%;
  table-layout: fixed;
}
tr {
  border-bottom: 1px solid var(--line);
}
th,
td,
p {
  padding: var(--space-2) var(--space-3);
  text-align: start;
}
.end {
  text-align: end;
}
</style>
