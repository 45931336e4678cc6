<script setup lang="ts">
/** One-line summary of an incident: start time, headline and duration. */
import { ChevronRight } from 'lucide-vue-next'
import type { Incident } from '#contract/incidents'
import IncidentMark from './IncidentMark.vue'
import { useIncidentText } from '../../composables/incidents/useIncidentText'

defineProps<{ incident: Incident; brief?: boolean }>()
const emit = defineEmits<{ choose: [incident: Incident] }>()
const incidentText = useIncidentText()
</script>

<template>
  <button type="button" class="incident-line" @click="emit('choose', incident)">
    <time class="faint">{{ incidentText.short(incident.sinceMs) }}</time>
    <IncidentMark :standing="incident.isSilenced ? 'silenced' : incident.need" />
    <span class="said">{{ brief ? incidentText.head(incident) : incidentText.whole(incident) }}</span>
    <small class="tabular">{{ incidentText.lasted(incident) }}</small>
    <ChevronRight :size="13" aria-hidden="true" />
  </button>
</template>

<style scoped>
.incident-line {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  width: 100%;
  padding: 6px var(--space-3);
  border: 0;
  background: none;
  text-align: left;
  white-space: nowrap;
}
.incident-line:hover {
  background: var(--surface-hover);
}
.incident-line:focus-visible {
  outline-offset: -2px;
}
.said {
  flex: 1;
  min-width: 0;
  overflow-wrap: anywhere;
  white-space: normal;
}
</style>
