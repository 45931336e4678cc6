<script setup lang="ts">
/** The title, severity and fields of an incident. The slot holds its tools. */
import { computed } from 'vue'
import { personOf } from '#contract/approvals'
import { ChevronRight } from 'lucide-vue-next'
import type { Evidence } from '#contract/diagnosis'
import { isNoLongerObserved, type Incident } from '#contract/incidents'
import { incidentFields } from '#contract/judgement-fields'
import IncidentMark from '#renderer/components/incidents/IncidentMark.vue'
import { useFormat, useTime } from '#renderer/composables'
import { visibleAtMs } from '#renderer/composables/incidents/model'
import {
  acknowledgementsOf,
  isRecorded,
  isSettled,
  statusOf,
  type IncidentRow,
} from '#renderer/composables/incidents/rows'
import { incidentRoute, useIncidentText } from '#renderer/composables/incidents/useIncidentText'
import { INCIDENT_STANDING_LABELS } from '#renderer/composables/labels/incidents'
import { Badge } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import FieldValue from './FieldValue.vue'

const props = defineProps<{ clusterId: string; row: IncidentRow; evidence: Evidence | null; whole?: Incident }>()
defineEmits<{ open: [atMs: number] }>()
const TONES = { critical: 'lost', warning: 'risk', info: 'neutral' } as const
const [time, format, incidentText] = [useTime(), useFormat(), useIncidentText()]
const incident = computed(() => props.row.incident)
const severity = computed(() => incident.value.judgement.severity)

/** No cluster's header stands above it. */
const isUnframed = computed(() => incident.value.accounts !== undefined && !props.whole)
const list = computed(() =>
  isUnframed.value && !time.recording
    ? { name: 'all-incidents' }
    : { name: 'incidents', params: { clusterId: props.clusterId } },
)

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
  const { sinceMs, untilMs, accounts, dependents, judgement } = incident.value
  return [
    !accounts && dependents && incidentText.clusterNames(incident.value),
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
      <RouterLink class="q-link" :to="list">{{ tr`All incidents` }}</RouterLink>
      <ChevronRight :size="12" aria-hidden="true" />
      <template v-if="whole">
        <RouterLink class="q-link" :to="incidentRoute(whole, clusterId)">{{ incidentText.title(whole) }}</RouterLink>
        <ChevronRight :size="12" aria-hidden="true" />
      </template>
      <span>{{ life }}</span>
      <button type="button" class="q-link" @click="$emit('open', visibleAtMs(incident))">
        {{ tr`Go to this time` }}
      </button>
    </p>
    <div class="q-row">
      <div class="title">
        <IncidentMark :standing="statusOf(row)" :size-px="20" />
        <component :is="isUnframed ? 'h1' : 'h2'">{{ incidentText.title(incident) }}</component>
        <Badge :tone="TONES[severity]">{{ labelIn(INCIDENT_STANDING_LABELS, severity) }}</Badge>
        <Badge v-if="isUnframed && time.recording" tone="accent">{{ tr`Recording` }}</Badge>
        <Badge v-if="incident.reconstructed">{{ tr`Reconstructed` }}</Badge>
        <Badge v-if="incident.isRecovering">{{ tr`Recovering` }}</Badge>
      </div>
      <slot />
    </div>
    <dl v-if="isRecorded(incident) && !incident.accounts">
      <div
        v-for="field of incidentFields(incident.judgement, time.knownUntilMs, evidence)"
        :key="field.id"
        :data-field="field.id"
      >
        <dt class="faint">{{ incidentText.phrase(field.label) }}</dt>
        <dd><FieldValue :field="field" :writes="incident.judgement.writes" /></dd>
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
h1,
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
  font-size: var(--text-l);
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
