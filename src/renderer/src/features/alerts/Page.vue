<script setup lang="ts">
/**
 * The incidents of one cluster at the selected time, with its silences. `?incident=ID` selects that card;
 * `&silence` also opens the silence form for it.
 */
import { computed, onScopeDispose, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter, type LocationQuery } from 'vue-router'
import type { Incident } from '#contract/incidents'
import { useDerivation, useFailureFormatter, useIncidents, useSilences, useTime } from '../../composables'
import LostWrites from '../../components/incidents/LostWrites.vue'
import { useClusterIncidents } from '../../composables/incidents/useClusterIncidents'
import { FailureNotice, LoadingState } from '../../ui'
import ActiveAlerts from './ActiveAlerts.vue'
import IncidentTimeline from './IncidentTimeline.vue'
import IncidentList from './IncidentList.vue'
import SilenceForm from './SilenceForm.vue'
import SilenceList from './SilenceList.vue'

const props = defineProps<{ clusterId: string }>()
const { t } = useI18n()
const describeFailure = useFailureFormatter()
const router = useRouter()
const time = useTime()
const incidents = useIncidents()
const allSilences = useSilences()
const derivation = useDerivation(() => props.clusterId)
const { open, past, lone, alerts, hasAlerts, isRead, failure } = useClusterIncidents(props.clusterId)
const nameOf = (id: string): string => derivation.value?.topology.nodes.find((node) => node.id === id)?.name ?? id
const silences = computed(() =>
  allSilences.of(props.clusterId).filter(({ createdAtMs }) => createdAtMs <= (time.viewMs ?? Infinity)),
)

const selected = shallowRef<{ readonly id: string } | null>(null)
function select(id: string): void {
  selected.value = { id }
}

/** Initial values of the silence form; null while it is closed. */
const form = shallowRef<{ readonly members?: readonly string[]; readonly rule?: string | null } | null>(null)
const draft = shallowRef<{ fromMs: number; untilMs: number } | null>(null)
let opener: HTMLElement | null = null
function openSilenceForm(wanted: typeof form.value): void {
  opener = document.activeElement?.closest('article') ?? (document.activeElement as HTMLElement | null)
  form.value = wanted
}
function closeSilenceForm(): void {
  form.value = null
  opener?.focus()
}
/**
 * Opens the silence form for an incident. If one rule accounts for all its alerts, only that rule is preselected: a
 * silence for a certificate must not hide a crash of that member.
 */
function silence({ clusterId, nodeIds, alertIds, cause }: Incident): void {
  // The members of a backing store do not belong to this cluster.
  if (clusterId !== props.clusterId) return openSilenceForm({})
  const codes = new Set(alerts.value.filter(({ id }) => alertIds.includes(id)).map(({ code }) => code))
  openSilenceForm({ members: nodeIds, rule: codes.size === 1 && codes.has(cause) ? cause : null })
}
watch(
  () => time.isLive,
  () => (form.value = null),
)

function applyRouteQuery({ incident: id, silence: wanted }: LocationQuery): void {
  if (typeof id !== 'string') return
  const incident = [...incidents.of(props.clusterId), ...lone.value].find((each) => each.id === id)
  if (incident && incident.sinceMs > (time.viewMs ?? Infinity)) time.goLive()
  if (incident && wanted !== undefined && time.isLive) silence(incident)
  else select(id)
}
applyRouteQuery(useRoute().query)
// Runs even if the URL is unchanged: a second notification of an incident links to the same card.
onScopeDispose(router.afterEach(({ query }) => applyRouteQuery(query)))
</script>

<template>
  <div class="q-page">
    <FailureNotice v-if="failure" :words="describeFailure(failure)" :title="t('incidents.unavailable')" />
    <LostWrites :cluster-id="clusterId" />
    <div class="columns">
      <div class="column wide" :class="{ whole: !form && (open.length > 0 || selected) }">
        <IncidentList
          v-if="isRead || open.length + lone.length > 0"
          v-model:chosen="selected"
          :cluster-id="clusterId"
          :is-read="isRead"
          :open="open"
          :lone="lone"
          :past="past"
          :alerts="alerts"
          :name-of="nameOf"
          @silence="silence"
        />
        <LoadingState v-else-if="!failure" />
      </div>
      <div class="column">
        <SilenceForm
          v-if="form"
          :key="JSON.stringify(form)"
          :cluster-id="clusterId"
          v-bind="form"
          @draft="draft = $event"
          @close="closeSilenceForm"
        />
        <SilenceList :cluster-id="clusterId" />
        <ActiveAlerts v-if="!form && isRead" :cluster-id="clusterId" :alerts="alerts" :is-loading="!hasAlerts" />
      </div>
    </div>
    <IncidentTimeline
      :incidents="[...open, ...past]"
      :silences="silences"
      :draft="form && draft"
      @choose="select($event.id)"
    />
  </div>
</template>

<style scoped>
.columns {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-3);
}
.column {
  display: flex;
  flex: 1 1 300px;
  flex-direction: column;
  gap: var(--space-3);
  min-width: 0;
}
.wide {
  flex: 6 1 520px;
}
.whole {
  flex-basis: 100%;
}
</style>
