<script setup lang="ts">
/** What an incident did to each cluster. A cluster's name opens its account. */
import { computed } from 'vue'
import type { IncidentAccount } from '#contract/incidents'
import { accountFields } from '#contract/judgement-fields'
import { useClusters, useTime } from '#renderer/composables'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { DataTable, Panel } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import ClusterNow from './ClusterNow.vue'
import FieldValue from './FieldValue.vue'

const props = defineProps<{ accounts: readonly IncidentAccount[] }>()
const [clusters, time, { phrase }] = [useClusters(), useTime(), useIncidentText()]
const columns = computed(() => [
  { id: 'cluster', text: tr`Cluster`, isHeader: true },
  { id: 'now', text: tr.context('incidents')`Now` },
  { id: 'leader', text: tr`Leader` },
  { id: 'writes', text: tr`Writes stopped` },
  { id: 'loss', text: tr`Lost writes` },
  { id: 'tolerates', text: tr.context('overview')`Tolerates` },
])
const rows = computed(() =>
  props.accounts.map((account) => {
    const fields = new Map(accountFields(account, time.knownUntilMs).map((field) => [field.id, field]))
    const [writes, cluster] = [fields.get('writes'), clusters.byId(account.clusterId)]
    return {
      ...account,
      cluster,
      kind: [cluster?.engine, account.isStore && tr`coordination store`].filter(Boolean).join(' · '),
      leader: fields.get('leader'),
      // The times stand beside the bars.
      writes: writes && { id: writes.id, label: writes.label, value: writes.value, tone: writes.tone },
      loss: fields.get('lost-writes'),
    }
  }),
)
</script>

<template>
  <Panel flush>
    <DataTable :rows="rows" :columns="columns" :row-key="({ id }) => id" :label="tr`Affected clusters`">
      <template #cell-cluster="{ row }">
        <RouterLink
          v-if="row.cluster"
          class="q-link"
          :to="{ name: 'incident-account', params: { clusterId: row.clusterId, incidentId: row.id } }"
          >{{ row.clusterName }}</RouterLink
        >
        <template v-else>{{ row.clusterName }}</template>
        <small>{{ row.kind }}</small>
      </template>
      <template #cell-now="{ row }">
        <ClusterNow v-if="row.cluster" :cluster-id="row.clusterId" shows="headline" />
        <template v-else>{{ tr`no longer observed` }}</template>
      </template>
      <template #cell-leader="{ row }">
        <template v-if="row.leader">{{ phrase(row.leader.value) }}</template>
        <span v-else class="faint">{{ tr`No change seen` }}</span>
      </template>
      <template #cell-writes="{ row }">
        <FieldValue v-if="row.writes" :field="row.writes" :writes="row.judgement.writes" />
        <small v-if="row.writes && row.judgement.writes.isPartial">{{ phrase(row.writes.label) }}</small>
      </template>
      <template #cell-loss="{ row }">
        <FieldValue v-if="row.loss" class="loss" :field="row.loss" :writes="row.judgement.writes" />
      </template>
      <template #cell-tolerates="{ row }">
        <ClusterNow v-if="row.cluster" :cluster-id="row.clusterId" shows="tolerates" />
        <template v-else>–</template>
      </template>
    </DataTable>
  </Panel>
</template>

<style scoped>
:deep(table) {
  overflow-wrap: normal;
}
small {
  display: block;
  font-weight: var(--weight-normal);
}
.value.loss {
  flex-direction: column;
  max-width: 260px;
}
</style>
