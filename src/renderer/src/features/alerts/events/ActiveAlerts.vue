<script setup lang="ts">
/** The pending and firing alerts, at the head of the list. One that belongs to an incident leads there for advice. */
import { computed, ref } from 'vue'
import type { AlertState } from '#contract/health'
import IncidentMark from '#renderer/components/incidents/IncidentMark.vue'
import NextStepButton from '#renderer/components/incidents/NextStepButton.vue'
import { useClusters, useFailureFormatter, useMessageFormatter, useTime } from '#renderer/composables'
import { isRecorded } from '#renderer/composables/incidents/rows'
import { useAcknowledgement } from '#renderer/composables/incidents/useAcknowledgement'
import { useIncidentRows } from '#renderer/composables/incidents/useIncidentRows'
import { incidentRoute, useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { stepOfAlert } from '#renderer/composables/operations/advice'
import { Badge, Button, FailureNotice } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import { INCIDENT_ALERT_LABELS } from './labels'
import type { Filters } from './model'

const props = defineProps<{ clusterId: string | undefined; filters: Filters }>()
const PAGE_ROWS = 100
const [clusters, time, acknowledgement] = [useClusters(), useTime(), useAcknowledgement()]
const [formatMessage, incidentText, describe] = [useMessageFormatter(), useIncidentText(), useFailureFormatter()]
const { alerts, rows, rules, isRead, failure } = useIncidentRows(props.clusterId)
const rowsMax = ref(PAGE_ROWS)

const sourceOf = ({ clusterId }: AlertState): string =>
  clusters.byId(clusterId) ? clusters.nameOf(clusterId) : tr`Quorate`
const allows = (chosen: readonly string[], ...values: string[]): boolean =>
  chosen.length === 0 || values.some((value) => chosen.includes(value))
function matches(alert: AlertState): boolean {
  const { kinds, severities, nodeIds, text } = props.filters
  return (
    allows(kinds, 'alert-fired') &&
    allows(severities, alert.severity) &&
    allows(nodeIds, ...alert.members.map(({ id }) => id)) &&
    `${sourceOf(alert)} ${alert.code} ${formatMessage(alert.sentence)}`
      .toLowerCase()
      .includes(text.trim().toLowerCase())
  )
}
const matching = computed(() => alerts.value.filter(matches))
const shown = computed(() =>
  matching.value
    .slice(0, rowsMax.value)
    .map((alert) => ({
      alert,
      incident: rows.value.find(({ incident }) => isRecorded(incident) && incident.alertIds.includes(alert.id))
        ?.incident,
    })),
)
</script>

<template>
  <FailureNotice v-if="failure" :words="describe(failure)" />
  <p v-else-if="!clusterId && !time.isLive" class="faint q-inset">
    {{ tr`Open a cluster to see the alerts that were active at the selected time.` }}
  </p>
  <ul v-if="shown.length > 0" class="active" tabindex="0" :aria-label="tr`Active alerts`">
    <li v-for="{ alert, incident } of shown" :key="alert.id" class="q-row">
      <span class="state"
        ><Badge>{{
          alert.silencedUntilMs === null ? labelIn(INCIDENT_ALERT_LABELS, alert.phase) : tr`silenced`
        }}</Badge></span
      >
      <time class="mono q-muted">{{ incidentText.short(alert.sinceMs) }}</time>
      <IncidentMark :standing="alert.severity" />
      <b v-if="!clusterId">{{ sourceOf(alert) }}</b>
      <span class="what">{{ formatMessage(alert.sentence) }}</span>
      <Badge v-if="alert.acknowledged">{{ tr`Acknowledged` }}</Badge>
      <Button v-else-if="acknowledgement.isPossible([alert])" size="s" @press="acknowledgement.sendNow([alert])">{{
        tr`Acknowledge`
      }}</Button>
      <RouterLink v-if="incident" :to="incidentRoute(incident, clusterId)">{{ tr`Open the incident` }}</RouterLink>
      <NextStepButton
        v-else-if="isRead && time.isLive && alert.phase === 'firing'"
        :step="stepOfAlert(alert, rules)"
        :alerts="[alert]"
      />
    </li>
    <li v-if="matching.length > rowsMax">
      <Button size="s" @press="rowsMax += PAGE_ROWS">{{ tr`Show more` }}</Button>
    </li>
  </ul>
</template>

<style scoped>
.active {
  flex: none;
  max-height: 40%;
  border-bottom: 1px solid var(--line-strong);
  background: var(--surface-2);
  overflow-y: auto;
  outline-offset: -2px;
}
li {
  min-height: 30px;
  padding: 3px var(--space-4);
}
.state {
  min-width: 58px;
}
time {
  min-width: 104px;
}
b {
  font-weight: var(--weight-medium);
}
.what {
  flex: 1 1 200px;
  overflow-wrap: anywhere;
}
a {
  font-size: var(--text-s);
}
</style>
