<script setup lang="ts">
/** Lists the keys that had siblings at a past moment, as reported by each member. */
import { computed } from 'vue'
import { unknown } from '#core/observation'
import { useClusterMoment, useDerivation } from '../../composables'
import { DataTable, FormattedNumber, Panel, type Column } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string }>()
const { moment } = useClusterMoment(() => props.clusterId)
const derivation = useDerivation(() => props.clusterId)
const rows = computed(() =>
  (derivation.value?.topology.nodes ?? []).map(({ id, name, stale }) => ({
    id,
    name,
    said: stale
      ? undefined
      : moment.value?.observations.find(({ nodeId }) => nodeId === id)?.groups[0]?.store?.conflicts,
  })),
)
const columns = computed((): Column<(typeof rows.value)[number]>[] => [
  { id: 'who', text: tr`Reported by`, isHeader: true, value: (row) => row.name },
  { id: 'open', text: tr`Keys with siblings` },
  { id: 'which', text: tr`Keys (versions)`, mono: true },
  { id: 'settled', text: tr`Auto-resolved since start` },
])
</script>

<template>
  <Panel
    :heading="tr`Conflicts at the selected time`"
    :note="tr`Past values are not recorded. Return to the live view to see and merge the values.`"
    flush
  >
    <DataTable :label="tr`Conflicts at the selected time`" :rows="rows" :columns="columns" :row-key="(row) => row.id">
      <template #cell-open="{ row }">
        <FormattedNumber :value="row.said?.open ?? unknown('unreachable')" />
      </template>
      <template #cell-settled="{ row }">
        <FormattedNumber :value="row.said?.settled ?? unknown('unreachable')" />
      </template>
      <template #cell-which="{ row: { said } }">
        {{ said?.keys.map(({ key, versions }) => `${key} (${versions})`).join(', ')
        }}{{ said && said.open > said.keys.length ? ', …' : '' }}
      </template>
    </DataTable>
  </Panel>
</template>
