<script setup lang="ts">
/** Icon for the status of an incident. */
import { useI18n } from 'vue-i18n'
import { BellOff, Check, OctagonAlert, TriangleAlert } from 'lucide-vue-next'
import type { IncidentStatus } from '../../composables/incidents/model'

withDefaults(defineProps<{ standing: IncidentStatus; sizePx?: number }>(), { sizePx: 14 })
const { t } = useI18n()
const ICONS = { 'needs-you': OctagonAlert, watch: TriangleAlert, silenced: BellOff, over: Check } as const
</script>

<template>
  <span class="incident-mark" :data-standing="standing" role="img" :aria-label="t(`incidents.standing.${standing}`)"
    ><component :is="ICONS[standing]" :size="sizePx" aria-hidden="true"
  /></span>
</template>

<style scoped>
.incident-mark {
  flex: none;
  color: var(--text-3);
}
[data-standing='needs-you'] {
  color: var(--state-lost);
}
[data-standing='watch'] {
  color: var(--state-risk);
}
</style>
