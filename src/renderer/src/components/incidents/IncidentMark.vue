<script setup lang="ts">
/** Icon for the status of an incident. `named` adds the word. */
import { BellOff, Check, EyeOff, Info, OctagonAlert, TriangleAlert } from 'lucide-vue-next'
import type { IncidentStatus } from '../../composables/incidents/model'
import { INCIDENT_STANDING_LABELS } from '../../composables/labels/incidents'
import { labelIn } from '../../ui/i18n'

withDefaults(defineProps<{ standing: IncidentStatus; sizePx?: number; named?: boolean }>(), { sizePx: 14 })
const ICONS = {
  critical: OctagonAlert,
  warning: TriangleAlert,
  info: Info,
  silenced: BellOff,
  over: Check,
  unobserved: EyeOff,
} as const
</script>

<template>
  <span
    class="incident-mark"
    :data-standing="standing"
    :role="named ? undefined : 'img'"
    :aria-label="named ? undefined : labelIn(INCIDENT_STANDING_LABELS, standing)"
    ><component :is="ICONS[standing]" :size="sizePx" aria-hidden="true" />{{
      named ? labelIn(INCIDENT_STANDING_LABELS, standing) : ''
    }}</span
  >
</template>

<style scoped>
.incident-mark {
  display: inline-flex;
  flex: none;
  align-items: center;
  gap: 6px;
  color: var(--text-3);
  font-weight: var(--weight-medium);
}
[data-standing='critical'] {
  color: var(--state-lost);
}
[data-standing='warning'] {
  color: var(--state-risk);
}
</style>
