<script setup lang="ts">
/** An incident in one line: when, what, how long. */
import { ChevronRight } from 'lucide-vue-next'
import type { Incident } from '../../../../contract/incidents'
import IncidentMark from './IncidentMark.vue'
import { useIncidentWords } from './useIncidentWords'

defineProps<{ incident: Incident; brief?: boolean }>()
const emit = defineEmits<{ choose: [incident: Incident] }>()
const words = useIncidentWords()
</script>

<template>
  <button type="button" class="incident-line" @click="emit('choose', incident)">
    <time class="faint">{{ words.short(incident.sinceMs) }}</time>
    <IncidentMark :standing="incident.isSilenced ? 'silenced' : incident.need" />
    <span class="said">{{ brief ? words.head(incident) : words.whole(incident) }}</span>
    <small class="tabular">{{ words.lasted(incident) }}</small>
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
