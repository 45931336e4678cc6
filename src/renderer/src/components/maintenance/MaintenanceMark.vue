<script setup lang="ts">
/** The wrench beside a cluster that has members on a reserved host. The cluster keeps its true state. */
import { computed } from 'vue'
import { Wrench } from 'lucide-vue-next'
import { useMaintenance } from '../../composables/maintenance/useMaintenance'
import { Badge } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string; bare?: boolean }>()
const maintenance = useMaintenance()
const host = computed(() => maintenance.hostsOf(props.clusterId).join(', '))
</script>

<template>
  <Wrench
    v-if="host && bare"
    :size="12"
    role="img"
    aria-hidden="false"
    :aria-label="tr.context('maintenance')`Maintenance of ${host}`"
  />
  <Badge v-else-if="host" tone="accent"
    ><Wrench :size="11" aria-hidden="true" />{{ tr.context('maintenance')`Maintenance of ${host}` }}</Badge
  >
</template>
