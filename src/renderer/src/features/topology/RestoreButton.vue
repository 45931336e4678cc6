<script setup lang="ts">
/** The one button that brings a member back: the end of its host's maintenance, its start, or its repair. */
import { computed } from 'vue'
import type { TopologyNode } from '#core/observe'
import MaintenanceButton from '../../components/maintenance/MaintenanceButton.vue'
import { useOperations } from '../../composables'
import { useMaintenance } from '../../composables/maintenance/useMaintenance'
import { useRepair } from '../../composables/operations/useRepair'
import { useVerbs } from '../../composables/operations/useVerbs'
import { Button } from '../../ui'
import { tr, translate } from '../../ui/i18n'

const props = defineProps<{ clusterId: string; node: TopologyNode }>()
const [operations, maintenance] = [useOperations(), useMaintenance()]
const verbs = useVerbs(props.clusterId)
const repairOf = useRepair(props.clusterId, () => verbs.value)
const repair = computed(() => repairOf(props.node))
const host = computed(() => props.node.plannedStop?.maintenanceOf)
</script>

<template>
  <!-- The maintenance of a site's host is ended at that site. -->
  <template v-if="host"
    ><MaintenanceButton v-if="maintenance.hostsOf(clusterId).includes(host)" :host="host"
  /></template>
  <Button v-else-if="repair" size="s" @press="operations.plan(clusterId, repair.verb.id, repair.preset)"
    >{{ repair.verb.id === 'start' ? translate(repair.verb.title) : tr`Repair` }} {{ node.name }}…</Button
  >
</template>
