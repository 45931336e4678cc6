<script setup lang="ts">
/** Starts or ends the maintenance of a host. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { Wrench } from 'lucide-vue-next'
import { useAccess } from '../../composables'
import { useMaintenance } from '../../composables/maintenance/useMaintenance'
import { Button } from '../../ui'
import EndDialog from './EndDialog.vue'
import StartDialog from './StartDialog.vue'

const props = defineProps<{ host: string }>()
const { t } = useI18n()
const [access, maintenance] = [useAccess(), useMaintenance()]
const next = computed(() => (maintenance.of(props.host) ? 'end' : 'start'))
const dialog = ref<'start' | 'end' | null>(null)
</script>

<template>
  <Button
    v-if="access.canAll('operate')"
    size="s"
    :aria-label="t(`maintenance.${next}Of`, { host })"
    @press="dialog = next"
  >
    <template #icon><Wrench :size="13" aria-hidden="true" /></template>{{ t(`maintenance.${next}`) }}
  </Button>
  <StartDialog v-if="dialog === 'start'" :host="host" @close="dialog = null" />
  <EndDialog v-if="dialog === 'end'" :host="host" @close="dialog = null" />
</template>
