<script setup lang="ts">
/** The failovers that lost writes, until each is acknowledged. With `clusterId`: its own, unless a card shows them. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { awaitsAcknowledgement } from '#contract/health'
import {
  useAccess,
  useAlerts,
  useClusters,
  useConsole,
  useIncidents,
  useMessageFormatter,
  useTime,
  useToasts,
} from '../../composables'
import { cardRoute, useIncidentText } from '../../composables/incidents/useIncidentText'
import { Button, Panel } from '../../ui'
import AdviceActions from '../operations/AdviceActions.vue'
import IncidentMark from './IncidentMark.vue'

const props = defineProps<{ clusterId?: string }>()
const { t } = useI18n()
const [access, alerts, clusters, incidents, time] = [useAccess(), useAlerts(), useClusters(), useIncidents(), useTime()]
const client = useConsole()
const toasts = useToasts()
const formatMessage = useMessageFormatter()
const incidentText = useIncidentText()

const losses = computed(() =>
  (time.isLive ? (alerts.active ?? []) : [])
    .filter(awaitsAcknowledgement)
    .map((alert) => ({
      alert,
      incident: incidents.of(alert.clusterId).find(({ alertIds }) => alertIds.includes(alert.id)),
    }))
    .filter(
      ({ alert, incident }) =>
        props.clusterId === undefined || (alert.clusterId === props.clusterId && typeof incident?.untilMs === 'number'),
    ),
)

async function acknowledge(alertId: string): Promise<void> {
  const result = await client.call('health.acknowledge', { alertId, note: '' })
  if (!result.ok) toasts.fail(t('incidents.notAcknowledged'), result.error)
}
</script>

<template>
  <Panel v-if="losses.length > 0" class="losses" :heading="t('incidents.losses')" flush>
    <ul>
      <li v-for="{ alert, incident } of losses" :key="alert.id">
        <IncidentMark class="mark" standing="needs-you" />
        <div>
          <RouterLink
            :to="incident ? cardRoute(incident) : { name: 'incidents', params: { clusterId: alert.clusterId } }"
          >
            <time class="tabular">{{ incidentText.short(incident?.sinceMs ?? alert.sinceMs) }}</time>
            {{
              [clusters.nameOf(alert.clusterId), incident && incidentText.head(incident)].filter(Boolean).join(' · ')
            }}
          </RouterLink>
          <p>{{ formatMessage({ ...alert.sentence, rest: [{ key: alert.advice, parameters: {} }] }) }}</p>
        </div>
        <AdviceActions primary :cluster-id="alert.clusterId" :advice="alert.advice" :alerts="[alert]" />
        <Button v-if="access.can('operate', alert.clusterId)" size="s" @press="acknowledge(alert.id)">{{
          t('incidents.acknowledge')
        }}</Button>
      </li>
    </ul>
  </Panel>
</template>

<style scoped>
.losses {
  flex: none;
  border-color: var(--state-lost);
}
ul {
  max-height: 30vh;
  overflow-y: auto;
}
li {
  display: grid;
  grid-template-columns: auto 1fr;
  grid-auto-flow: column;
  align-items: start;
  gap: var(--space-2);
  padding: var(--space-2) var(--space-3);
}
.mark {
  margin-top: 3px;
}
a {
  color: inherit;
  font-weight: var(--weight-strong);
}
p {
  color: var(--text-2);
}
</style>
