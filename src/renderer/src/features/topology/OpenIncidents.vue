<script setup lang="ts">
/** The most urgent open incidents, each as a title, a cause and a button. */
import IncidentMark from '../../components/incidents/IncidentMark.vue'
import NextStepButton from '../../components/incidents/NextStepButton.vue'
import { useClusters, useTime } from '../../composables'
import { statusOf, type IncidentRow } from '../../composables/incidents/rows'
import { incidentRoute, useIncidentText } from '../../composables/incidents/useIncidentText'
import { tr } from '../../ui/i18n'

defineProps<{ clusterId: string; rows: readonly IncidentRow[] }>()
const SHOWN_MAX = 3
const [clusters, time, incidentText] = [useClusters(), useTime(), useIncidentText()]
</script>

<template>
  <article
    v-for="({ incident, alerts, state }, at) of rows.slice(0, SHOWN_MAX)"
    :key="incident.id"
    :data-incident="incident.id"
    :aria-label="incidentText.title(incident)"
  >
    <header class="q-inset">
      <IncidentMark class="mark" :standing="statusOf({ incident, state })" />
      <h2>
        {{ incident.clusterId === clusterId ? '' : `${clusters.nameOf(incident.clusterId)} · `
        }}{{ incidentText.title(incident) }}
      </h2>
    </header>
    <p class="q-inset q-muted">{{ incidentText.cause(incident) }}</p>
    <div class="q-row step">
      <NextStepButton
        v-if="time.isLive && incident.judgement.nextStep"
        :step="incident.judgement.nextStep"
        :alerts="alerts"
        :incident-id="incident.id"
        :primary="at === 0"
      />
      <RouterLink :to="incidentRoute(incident, clusterId)">{{ tr`Open the incident` }}</RouterLink>
    </div>
  </article>
  <RouterLink v-if="rows.length > SHOWN_MAX" :to="{ name: 'incidents', params: { clusterId } }">{{
    rows.length === 1 ? tr`1 open incident` : tr`${rows.length} open incidents`
  }}</RouterLink>
</template>

<style scoped>
article {
  min-width: 0;
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-l);
  background: var(--surface-3);
  overflow-wrap: anywhere;
}
header {
  display: flex;
  align-items: start;
  gap: var(--space-2);
  border-bottom: 1px solid var(--line);
}
.mark {
  margin-top: 2px;
}
.step {
  padding: 0 var(--space-3) var(--space-3);
  font-size: var(--text-s);
}
.step :deep(.button) {
  height: auto;
  min-height: var(--control-m);
  white-space: normal;
}
</style>
