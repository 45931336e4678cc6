<script setup lang="ts">
/** The open incidents that nobody has acknowledged or silenced, worst first. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { AlertState } from '#contract/health'
import { useAccess, useAlerts, useClusters, useConsole, useIncidents, useTime, useToasts } from '../../composables'
import IncidentMark from '../../components/incidents/IncidentMark.vue'
import AdviceActions from '../../components/operations/AdviceActions.vue'
import { partitionIncidents, standaloneAlertIncidents } from '../../composables/incidents/model'
import { cardRoute, useIncidentText } from '../../composables/incidents/useIncidentText'
import { Button, Panel } from '../../ui'

const LISTED_MAX = 4
const { t } = useI18n()
const [access, alerts, clusters, incidents, time] = [useAccess(), useAlerts(), useClusters(), useIncidents(), useTime()]
const [client, toasts, incidentText] = [useConsole(), useToasts(), useIncidentText()]
const firing = computed(() =>
  (time.isLive ? (alerts.active ?? []) : []).filter(
    ({ phase, clusterId }) => phase === 'firing' && clusters.byId(clusterId),
  ),
)
const open = computed(
  () => partitionIncidents([...incidents.all, ...standaloneAlertIncidents(firing.value, incidents.all)], null).open,
)
const waiting = computed(() =>
  open.value.flatMap((incident) => {
    // Lost writes have a card of their own.
    const own = firing.value.filter(
      ({ id, acknowledged, needsAcknowledgement }) =>
        !acknowledged && !needsAcknowledgement && incident.alertIds.includes(id),
    )
    return own.length === 0 || incident.isSilenced ? [] : [{ incident, own }]
  }),
)

async function acknowledge(own: readonly AlertState[]): Promise<void> {
  for (const { id } of own) {
    const result = await client.call('health.acknowledge', { alertId: id, note: '' })
    if (!result.ok) return toasts.fail(t('incidents.notAcknowledged'), result.error)
  }
}
</script>

<template>
  <Panel v-if="waiting.length > 0" class="waiting" :heading="t('overview.unacknowledged')" flush>
    <template #tools><RouterLink to="/incidents">{{ t('overview.open', open.length) }}</RouterLink></template>
    <ul>
      <li v-for="{ incident, own } of waiting.slice(0, LISTED_MAX)" :key="incident.id">
        <span class="severity" :class="incident.need"
          ><IncidentMark :standing="incident.need" aria-hidden="true" />{{
            t(`incidents.standing.${incident.need}`)
          }}</span
        >
        <b>{{ clusters.nameOf(incident.clusterId) }}</b>
        <RouterLink :to="cardRoute(incident)">{{ incidentText.head(incident) }}</RouterLink>
        <small>{{ t('state.since', { when: incidentText.short(incident.sinceMs) }) }}</small>
        <AdviceActions primary :cluster-id="incident.clusterId" :advice="incident.advice" :alerts="own" />
        <Button v-if="access.can('operate', incident.clusterId)" size="s" @press="acknowledge(own)">{{
          t('incidents.acknowledge')
        }}</Button>
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
.waiting {
  flex: none;
}
li {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 0 var(--space-3);
  padding: 7px var(--space-3);
  font-weight: var(--weight-medium);
}
li + li {
  border-top: 1px solid var(--line);
}
li a {
  flex: 1 1 160px;
  color: inherit;
}
.severity {
  display: flex;
  align-items: center;
  gap: 6px;
  width: 96px;
  color: var(--state-risk);
}
.needs-you {
  color: var(--state-lost);
}
b {
  width: calc(19% - 7px);
  font-weight: var(--weight-strong);
  overflow-wrap: anywhere;
}
</style>
