<script setup lang="ts">
/** One row for each incident, which leads to its page. Only the first row's next step is filled. */
import { isNoLongerObserved } from '#contract/incidents'
import { useTime } from '../../composables'
import type { IncidentRow } from '../../composables/incidents/rows'
import { useAcknowledgement } from '../../composables/incidents/useAcknowledgement'
import { incidentRoute, useIncidentText } from '../../composables/incidents/useIncidentText'
import { FLEET_STATE_LABELS } from '../../composables/labels/incidents'
import { Badge, Button } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import IncidentMark from './IncidentMark.vue'
import NextStepButton from './NextStepButton.vue'

/** Without `clusterId`, each row names its clusters. */
const props = defineProps<{ rows: readonly IncidentRow[]; clusterId?: string | undefined }>()
const [time, incidentText, acknowledgement] = [useTime(), useIncidentText(), useAcknowledgement()]

const detailsOf = ({ incident }: IncidentRow): string =>
  [
    props.clusterId && incident.dependents?.length && incidentText.clusterNames(incident),
    incident.judgement.cause && incidentText.cause(incident),
    isNoLongerObserved(incident) && tr`no longer observed`,
    incident.reconstructed && tr`Reconstructed`,
    incident.notes?.length && (incident.notes.length === 1 ? tr`1 note` : tr`${incident.notes.length} notes`),
  ]
    .filter(Boolean)
    .join(' · ')

function whenOf({ incident }: IncidentRow): string {
  const when = incidentText.short(incident.sinceMs)
  if (incident.isStartUnknown) return tr`since before ${when}`
  return incident.untilMs === null ? tr`since ${when}` : `${when} · ${incidentText.lasted(incident)}`
}
</script>

<template>
  <ul class="q-divided">
    <li v-for="(row, at) of rows" :key="row.incident.id" :data-incident="row.incident.id">
      <IncidentMark class="severity" :class="row.state" named :standing="row.incident.judgement.severity" />
      <b v-if="!clusterId">{{ incidentText.clusterNames(row.incident) }}</b>
      <div class="what">
        <RouterLink :to="incidentRoute(row.incident, clusterId)">{{ incidentText.title(row.incident) }}</RouterLink>
        <small>{{ detailsOf(row) }}</small>
      </div>
      <div class="q-row end">
        <small class="tabular">{{ whenOf(row) }}</small>
        <template v-if="row.state !== 'resolved'">
          <Badge v-if="row.state === 'silenced' || !acknowledgement.isPossible(row.alerts)">{{
            labelIn(FLEET_STATE_LABELS, row.state)
          }}</Badge>
          <Button
            v-else-if="row.incident.judgement.nextStep?.action.kind !== 'acknowledge'"
            size="s"
            @press="acknowledgement.sendNow(row.alerts)"
            >{{ tr`Acknowledge` }}</Button
          >
          <NextStepButton
            v-if="time.isLive && row.incident.judgement.nextStep"
            :step="row.incident.judgement.nextStep"
            :alerts="row.alerts"
            :incident-id="row.incident.id"
            :primary="at === 0"
          />
        </template>
      </div>
    </li>
  </ul>
</template>

<style scoped>
li {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1) var(--space-3);
  min-height: 38px;
  padding: 6px var(--space-3);
  overflow-wrap: anywhere;
}
.severity {
  width: 96px;
}
li .severity.resolved {
  color: var(--text-3);
}
b {
  width: calc(14% - 9px);
  min-width: 80px;
  font-weight: var(--weight-strong);
}
.what {
  display: grid;
  flex: 1 1 220px;
}
a {
  color: inherit;
  font-weight: var(--weight-medium);
}
.end {
  margin-left: auto;
}
</style>
