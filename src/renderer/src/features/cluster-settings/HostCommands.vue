<script setup lang="ts">
/** The stop and start commands of each member, including those of members that have left. */
import { computed, shallowRef } from 'vue'
import type { OperationSettings, Service } from '#contract/operation-settings'
import HostAccessButton from '../../components/hosts/HostAccessButton.vue'
import { useDerivation } from '../../composables'
import { Button, DataTable, Panel, type Column } from '../../ui'
import { tr } from '../../ui/i18n'
import ServiceDialog from './ServiceDialog.vue'

interface Row {
  readonly id: string
  readonly name: string
  readonly service: Service | undefined
}

const props = defineProps<{ clusterId: string; services: OperationSettings['services']; disabled?: boolean }>()
const derivation = useDerivation(() => props.clusterId)
const rows = computed<readonly Row[]>(() => {
  const names = new Map(derivation.value?.topology.nodes.map(({ id, name }) => [id, name]))
  const ids = new Set([...names.keys(), ...Object.keys(props.services)])
  return [...ids].map((id) => ({ id, name: names.get(id) ?? id, service: props.services[id] }))
})
const columns = computed<readonly Column<Row>[]>(() => [
  { id: 'member', text: tr.context('operate')`Member`, value: (row) => row.name },
  { id: 'host', text: tr`SSH host` },
  { id: 'stop', text: tr`Stop command`, minor: true },
  { id: 'start', text: tr`Start command`, minor: true },
  { id: 'edit', text: tr`Change`, align: 'end' },
])
const edited = shallowRef<Row | null>(null)
</script>

<template>
  <Panel
    flush
    :heading="tr`Host access`"
    :note="tr`Used to read metrics and logs, and for operations that stop and start a member.`"
  >
    <template #tools><HostAccessButton :cluster-id="clusterId" size="s" /></template>
    <DataTable :label="tr`Host access`" :rows="rows" :columns="columns" :row-key="(row) => row.id">
      <template #cell-host="{ row }"
        ><span :class="{ faint: !row.service }">{{ row.service?.host ?? tr`Not set` }}</span></template
      >
      <template #cell-stop="{ row }"><code>{{ row.service?.stop }}</code></template>
      <template #cell-start="{ row }"><code>{{ row.service?.start }}</code></template>
      <template #cell-edit="{ row }"
        ><Button size="s" :aria-label="tr`Edit: ${row.name}`" :disabled="disabled" @press="edited = row">{{
          tr`Edit`
        }}</Button></template
      >
    </DataTable>
    <ServiceDialog
      v-if="edited"
      :cluster-id="clusterId"
      :member="edited"
      :service="edited.service"
      @close="edited = null"
    />
  </Panel>
</template>

<style scoped>
code {
  overflow-wrap: anywhere;
  white-space: pre-wrap;
}
</style>
