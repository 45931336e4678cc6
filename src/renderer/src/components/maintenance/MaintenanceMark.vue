<script setup lang="ts">
/** The wrench beside a cluster that has members on a reserved host. The cluster keeps its true state. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { Wrench } from 'lucide-vue-next'
import { useMaintenance } from '../../composables/maintenance/useMaintenance'
import { Badge } from '../../ui'

const props = defineProps<{ clusterId: string; bare?: boolean }>()
const { t } = useI18n()
const maintenance = useMaintenance()
const host = computed(() => maintenance.hostsOf(props.clusterId).join(', '))
</script>

<template>
  <Wrench v-if="host && bare" :size="12" role="img" aria-hidden="false" :aria-label="t('maintenance.of', { host })" />
  <Badge v-else-if="host" tone="accent"
    ><Wrench :size="11" aria-hidden="true" />{{ t('maintenance.of', { host }) }}</Badge
  >
</template>
