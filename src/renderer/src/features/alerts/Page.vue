<script setup lang="ts">
/**
 * The incidents of one cluster at the selected time, with its silences and rules. `?incident=ID` selects that card;
 * `&silence` also opens the silence form for it.
 */
import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter, type LocationQuery } from 'vue-router'
import { BellOff, CalendarClock } from 'lucide-vue-next'
import type { Incident } from '../../../../contract/incidents'
import {
  useAccess,
  useClusters,
  useDerivation,
  useFailureFormatter,
  useIncidents,
  useSilences,
  useTime,
} from '../../composables'
import LostWrites from '../../components/incidents/LostWrites.vue'
import ClusterPreview from '../../components/drawing/ClusterPreview.vue'
import { useClusterIncidents } from '../../composables/incidents/useClusterIncidents'
import { Button, FailureNotice, LoadingState, Segmented } from '../../ui'
import ActiveAlerts from './ActiveAlerts.vue'
import IncidentTimeline from './IncidentTimeline.vue'
import IncidentList from './IncidentList.vue'
import RuleTable from './RuleTable.vue'
import SilenceForm from './SilenceForm.vue'
import SilenceList from './SilenceList.vue'

const props = defineProps<{ clusterId: string }>()
const VIEWS = ['open', 'past', 'silences', 'rules'] as const
const SPARSE_LINES_MAX = 3
const access = useAccess()
const { t } = useI18n()
const describeFailure = useFailureFormatter()
const router = useRouter()
const time = useTime()
const clusters = useClusters()
const incidents = useIncidents()
const allSilences = useSilences()
const derivation = useDerivation(() => props.clusterId)
const { open, past, lone, alerts, hasAlerts, isRead, failure } = useClusterIncidents(props.clusterId)
const info = computed(() => clusters.byId(props.clusterId))
const nameOf = (id: string): string => derivation.value?.topology.nodes.find((node) => node.id === id)?.name ?? id
const silences = computed(() =>
  allSilences.of(props.clusterId).filter(({ createdAtMs }) => createdAtMs <= (time.viewMs ?? Infinity)),
)

const view = ref<(typeof VIEWS)[number]>('open')
const views = computed(() => {
  const counts = {
    open: incidents.countOf(props.clusterId),
    past: 0,
    silences: silences.value.filter(({ untilMs }) => untilMs > time.atMs).length,
    rules: 0,
  }
  return VIEWS.map((value) => ({ value, text: `${t(`incidents.views.${value}`)} ${counts[value] || ''}`.trim() }))
})
/** When the lists are short, the cluster diagram goes below them instead of beside them. */
const isSparse = computed(
  () =>
    view.value === 'silences' ||
    (view.value !== 'rules' &&
      past.value.length <= SPARSE_LINES_MAX &&
      (view.value === 'past' || open.value.length + lone.value.length === 0)),
)
const selected = shallowRef<{ readonly id: string } | null>(null)
function select(id: string): void {
  view.value = 'open'
  selected.value = { id }
}

/** Initial values of the silence form; null while it is closed. */
const form = shallowRef<{
  readonly members?: readonly string[]
  readonly rule?: string | null
  readonly planned?: boolean
} | null>(null)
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
  <div class="incidents">
    <div class="bar">
      <Segmented v-model="view" :label="t('incidents.title')" :options="views" @update:model-value="selected = null" />
      <RouterLink v-if="access.canAll('admin') && !info?.site" class="receivers" to="/settings/receivers">{{
        t('navigation.receivers')
      }}</RouterLink>
      <template v-if="time.isLive && access.can('operate', clusterId)">
        <Button size="s" @press="openSilenceForm({})"
          ><template #icon><BellOff :size="13" aria-hidden="true" /></template>{{ t('incidents.newSilence') }}</Button
        >
        <Button size="s" @press="openSilenceForm({ planned: true })"
          ><template #icon><CalendarClock :size="13" aria-hidden="true" /></template>{{ t('incidents.plan') }}</Button
        >
      </template>
    </div>
    <FailureNotice v-if="failure" :words="describeFailure(failure)" :title="t('incidents.unavailable')" />
    <LostWrites v-if="view === 'open'" :cluster-id="clusterId" />
    <IncidentTimeline
      v-if="view !== 'rules'"
      :incidents="[...open, ...past]"
      :silences="silences"
      :draft="form && draft"
      @choose="select($event.id)"
    />
    <div class="columns" :class="[view, { sparse: isSparse }]">
      <div class="column wide">
        <RuleTable v-if="view === 'rules'" :cluster-id="clusterId" />
        <SilenceList v-else-if="view === 'silences'" :cluster-id="clusterId" with-past />
        <IncidentList
          v-else-if="isRead || open.length + lone.length > 0"
          :key="view"
          v-model:chosen="selected"
          :cluster-id="clusterId"
          :is-read="isRead"
          :only-past="view === 'past'"
          :open="open"
          :lone="lone"
          :past="past"
          :alerts="alerts"
          :name-of="nameOf"
          @silence="silence"
        />
        <LoadingState v-else-if="!failure" />
      </div>
      <div v-if="form || view !== 'rules'" class="column">
        <SilenceForm
          v-if="form"
          :key="JSON.stringify(form)"
          :cluster-id="clusterId"
          v-bind="form"
          @draft="draft = $event"
          @close="closeSilenceForm"
        />
        <template v-if="view !== 'rules'">
          <SilenceList v-if="view !== 'silences'" :cluster-id="clusterId" />
          <ActiveAlerts v-if="!form && isRead" :cluster-id="clusterId" :alerts="alerts" :is-loading="!hasAlerts" />
          <ClusterPreview
            v-if="info && !form && !isSparse"
            class="glance"
            :cluster="info"
            :heading="t('incidents.drawing')"
            @open="router.push({ name: 'topology', params: { clusterId } })"
          />
        </template>
      </div>
    </div>
    <ClusterPreview
      v-if="info && isSparse"
      class="glance"
      :cluster="info"
      :heading="t('incidents.drawing')"
      @open="router.push({ name: 'topology', params: { clusterId } })"
    />
  </div>
</template>

<style scoped>
.incidents {
  position: relative;
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  min-height: 100%;
  padding: var(--space-2) var(--space-4) var(--space-3);
}
.bar {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
.bar > :deep(:first-child) {
  margin-right: auto;
}
.receivers {
  margin-right: var(--space-2);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.columns {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  gap: var(--space-3);
}
.column {
  display: flex;
  flex: 1 1 330px;
  flex-direction: column;
  gap: var(--space-3);
  min-width: 0;
}
.column > :last-child {
  flex-grow: 1;
}
.sparse {
  flex: none;
}
.incidents .glance {
  display: grid;
  flex: 1 0 240px;
  grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  max-height: 60vh;
  contain: size;
}
.wide {
  flex: 6 1 520px;
}
.rules .wide {
  flex-basis: 860px;
}
</style>
