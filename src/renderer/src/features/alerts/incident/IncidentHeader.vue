<script setup lang="ts">
/** The title, severity and fields of an incident. The slot holds its tools. */
import { computed } from 'vue'
import { personOf } from '#contract/approvals'
import { ChevronRight } from 'lucide-vue-next'
import type { Evidence } from '#contract/diagnosis'
import { affectedClusterIds, isNoLongerObserved } from '#contract/incidents'
import { incidentFields } from '#contract/judgement-fields'
import IncidentMark from '#renderer/components/incidents/IncidentMark.vue'
import { useClusters, useFormat, useTime } from '#renderer/composables'
import { visibleAtMs } from '#renderer/composables/incidents/model'
import {
  acknowledgementsOf,
  isRecorded,
  isSettled,
  statusOf,
  type IncidentRow,
} from '#renderer/composables/incidents/rows'
import { useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { INCIDENT_STANDING_LABELS } from '#renderer/composables/labels/incidents'
import { Badge } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'

const props = defineProps<{ clusterId: string; row: IncidentRow; evidence: Evidence | null }>()
defineEmits<{ open: [atMs: number] }>()
const TONES = { critical: 'lost', warning: 'risk', info: 'neutral' } as const
const [clusters, time, format, incidentText] = [useClusters(), useTime(), useFormat(), useIncidentText()]
const incident = computed(() => props.row.incident)
const severity = computed(() => incident.value.judgement.severity)

function stateText(): string {
  const { alerts, state } = props.row
  const silenceEndMs = Math.min(...alerts.map(({ silencedUntilMs }) => silencedUntilMs ?? Infinity))
  const last = acknowledgementsOf(props.row).findLast(({ atMs }) => atMs <= (time.viewMs ?? Infinity))
  if (state === 'unacknowledged') return tr`not acknowledged`
  if (state === 'silenced')
    return silenceEndMs < Infinity ? tr`silenced until ${incidentText.short(silenceEndMs)}` : tr`silenced`
  return last
    ? last.by
      ? tr`acknowledged ${incidentText.short(last.atMs)} by ${personOf(last.by ?? '')}`
      : tr`acknowledged ${incidentText.short(last.atMs)}`
    : ''
}
const life = computed(() => {
  const { sinceMs, untilMs, dependents, judgement } = incident.value
  return [
    dependents &&
      affectedClusterIds(incident.value)
        .map(clusters.nameOf)
        .join(tr`, `),
    incident.value.isStartUnknown ? tr`since before ${format.value.when(sinceMs)}` : format.value.when(sinceMs),
    untilMs === null
      ? tr`open for ${format.value.duration(Math.max(1_000, time.knownUntilMs - sinceMs))}`
      : isNoLongerObserved(incident.value)
        ? tr`no longer observed since ${format.value.when(untilMs)}`
        : tr`resolved at ${format.value.when(untilMs)} · lasted ${incidentText.lasted(incident.value)}`,
    judgement.occurrences > 1 && tr`${judgement.occurrences} times`,
    stateText(),
    isSettled(props.row) && tr`Nothing is left to do`,
  ]
    .filter(Boolean)
    .join(' · ')
})
</script>

<template>
  <div class="summary" :class="statusOf(row)">
    <p class="q-row faint tabular">
      <RouterLink class="q-link" :to="{ name: 'incidents', params: { clusterId } }">{{ tr`All incidents` }}</RouterLink>
      <ChevronRight :size="12" aria-hidden="true" />
      <span>{{ life }}</span>
      <button type="button" class="q-link" @click="$emit('open', visibleAtMs(incident))">
        {{ tr`Go to this time` }}
      </button>
    </p>
    <div class="q-row">
      <div class="title">
        <IncidentMark :standing="statusOf(row)" :size-px="20" />
        <h2>{{ incidentText.title(incident) }}</h2>
        <Badge :tone="TONES[severity]">{{ labelIn(INCIDENT_STANDING_LABELS, severity) }}</Badge>
        <Badge v-if="incident.reconstructed">{{ tr`Reconstructed` }}</Badge>
        <Badge v-if="incident.isRecovering">{{ tr`Recovering` }}</Badge>
      </div>
      <slot />
    </div>
    <dl v-if="isRecorded(incident)">
      <div
        v-for="{ id, label, value, detail, tone } of incidentFields(incident.judgement, time.knownUntilMs, evidence)"
        :key="id"
        :data-field="id"
      >
        <dt class="faint">{{ incidentText.phrase(label) }}</dt>
        <dd>
          <b class="q-brief" :data-tone="tone" :title="incidentText.phrase(value)">{{
            incidentText.phrase(value)
          }}</b> <small v-if="detail">{{ incidentText.phrase(detail) }}</small>
        </dd>
      </div>
    </dl>
  </div>
</template>

<style scoped>
.summary {
  display: grid;
  gap: 2px;
  padding: var(--space-2) var(--space-4) var(--space-3) var(--space-3);
  border: 1px solid var(--line);
  border-left: 3px solid var(--line-strong);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.critical {
  border-left-color: var(--state-lost);
}
.warning {
  border-left-color: var(--state-risk);
}
.title {
  display: flex;
  flex: 1 1 380px;
  align-items: center;
  gap: var(--space-2);
}
h2 {
  font-size: var(--figure-m);
  letter-spacing: -0.01em;
}
dl {
  display: grid;
  grid-template-columns: 1.4fr 1fr 1fr 1fr;
  gap: var(--space-2) var(--space-4);
  margin-top: var(--space-2);
}
dl > * + * {
  padding-left: var(--space-4);
  border-left: 1px solid var(--line);
}
dd {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 6px;
}
b {
  font-size: var(--text-l);
  font-weight: var(--weight-strong);
}
[data-tone='critical'] {
  color: var(--state-lost);
}
[data-tone='none'] {
  color: var(--text-3);
  font-weight: var(--weight-normal);
}
@media (max-width: 800px) {
  dl {
    grid-template-columns: 1fr 1fr;
  }
  dl > :nth-child(odd) {
    padding-left: 0;
    border-left: 0;
  }
}
</style>
