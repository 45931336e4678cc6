<script setup lang="ts">
/** The header above an incident's events. It collapses them and links to the incident. */
import { ChevronRight } from 'lucide-vue-next'
import type { Incident } from '#contract/incidents'
import IncidentMark from '#renderer/components/incidents/IncidentMark.vue'
import { incidentStatusAt } from '#renderer/composables/incidents/model'
import { incidentRoute, useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { tr } from '#renderer/ui/i18n'

defineProps<{ incident: Incident; viewMs: number | null; folded: boolean }>()
const emit = defineEmits<{ toggle: [incidentId: string] }>()
const incidentText = useIncidentText()
</script>

<template>
  <div class="incident">
    <button type="button" :aria-expanded="!folded" @click="emit('toggle', incident.id)">
      <ChevronRight :size="13" aria-hidden="true" />
      <IncidentMark
        :standing="incidentStatusAt(incident, viewMs === null ? null : Math.max(viewMs, incident.sinceMs))"
      />
      <span class="said" :title="incidentText.line(incident)">{{ incidentText.line(incident) }}</span>
    </button>
    <RouterLink :to="incidentRoute(incident)">{{ tr`Open the incident` }}</RouterLink>
  </div>
</template>

<style scoped>
.incident {
  display: flex;
  align-items: center;
  height: 30px;
  padding-right: var(--space-4);
  border-block: 1px solid var(--line);
  white-space: nowrap;
}
button {
  display: flex;
  flex: 1;
  align-items: center;
  gap: var(--space-2);
  min-width: 0;
  height: 100%;
  padding: 0 var(--space-4);
  border: 0;
  background: none;
  font-weight: var(--weight-strong);
}
button:focus-visible {
  outline-offset: -2px;
}
[aria-expanded='true'] > svg {
  rotate: 90deg;
}
.said {
  overflow: hidden;
  text-overflow: ellipsis;
}
a {
  font-size: var(--text-s);
}
</style>
