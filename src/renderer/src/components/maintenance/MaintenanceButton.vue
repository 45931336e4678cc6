<script setup lang="ts">
/** Starts or ends the maintenance of a host. */
import { computed, ref } from 'vue'
import { Wrench } from 'lucide-vue-next'
import { useAccess } from '../../composables'
import { useMaintenance } from '../../composables/maintenance/useMaintenance'
import { Button } from '../../ui'
import { labelIn } from '../../ui/i18n'
import EndDialog from './EndDialog.vue'
import { MAINTENANCE_NEXT_LABELS, hostMaintenanceLabels } from './labels'
import StartDialog from './StartDialog.vue'

const props = defineProps<{ host: string }>()
const [access, maintenance] = [useAccess(), useMaintenance()]
const next = computed(() => (maintenance.of(props.host) ? 'end' : 'start'))
const dialog = ref<'start' | 'end' | null>(null)
</script>

<template>
  <Button
    v-if="access.canAll('operate')"
    size="s"
    :aria-label="labelIn(hostMaintenanceLabels(host), next)"
    @press="dialog = next"
  >
    <template #icon><Wrench :size="13" aria-hidden="true" /></template>{{ labelIn(MAINTENANCE_NEXT_LABELS, next) }}
  </Button>
  <StartDialog v-if="dialog === 'start'" :host="host" @close="dialog = null" />
  <EndDialog v-if="dialog === 'end'" :host="host" @close="dialog = null" />
</template>
