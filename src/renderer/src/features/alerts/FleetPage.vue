<script setup lang="ts">
/** The incidents of all clusters, those that need somebody first. A row opens its card. */
import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { CheckCheck } from 'lucide-vue-next'
import { affectedClusterIds, type Incident } from '#contract/incidents'
import IncidentCard from '../../components/incidents/IncidentCard.vue'
import IncidentMark from '../../components/incidents/IncidentMark.vue'
import { useAlerts, useClusters, useIncidents, useMoments, useTime, useToasts } from '../../composables'
import { standaloneAlertIncidents } from '../../composables/incidents/model'
import { cardRoute, useIncidentText } from '../../composables/incidents/useIncidentText'
import { Badge, Button, EmptyState, LoadingState, Panel, Select, TextInput } from '../../ui'
import { INCIDENT_STATES, incidentStateOf } from './incident-state'
import ReportDialog from './ReportDialog.vue'
import { hasWords } from './search'

const PAGE_ROWS = 50
const { t } = useI18n()
const [incidents, live, clusters, moments, time] = [useIncidents(), useAlerts(), useClusters(), useMoments(), useTime()]
const [router, toasts, incidentText] = [useRouter(), useToasts(), useIncidentText()]
const filter = reactive({ text: '', state: '', need: '', clusterId: '' })
const options = computed(() => ({
  state: ['', ...INCIDENT_STATES].map((value) => ({ value, text: t(`fleet.states.${value || 'all'}`) })),
  need: [
    { value: '', text: t('receivers.severities.info') },
    { value: 'needs-you', text: t('rules.severities.critical') },
    { value: 'watch', text: t('rules.severities.warning') },
  ],
  cluster: [
    { value: '', text: t('access.allClusters') },
    ...(clusters.list ?? []).map(({ id }) => ({ value: id, text: clusters.nameOf(id) })),
  ],
}))
// The store itself loads only one week.
watch(
  [() => filter.clusterId, () => incidents.horizonMs],
  async ([clusterId, toMs]) => {
    const failure = await incidents.read(clusterId || null, 0, toMs)
    if (failure) toasts.fail(t('incidents.unavailable'), failure)
  },
  { immediate: true },
)

const all = computed(() => {
  const active = (time.isLive ? (live.active ?? []) : []).filter(({ clusterId }) => clusters.byId(clusterId))
  const byId = new Map(active.map((alert) => [alert.id, alert]))
  return [...standaloneAlertIncidents(active, incidents.all), ...incidents.all]
    .filter(({ sinceMs }) => sinceMs <= (time.viewMs ?? Infinity))
    .map((incident) => {
      const alerts = incident.alertIds.flatMap((id) => byId.get(id) ?? [])
      return { incident, alerts, state: incidentStateOf(incident, alerts, time.viewMs) }
    })
    .sort((one, other) => INCIDENT_STATES.indexOf(one.state) - INCIDENT_STATES.indexOf(other.state))
})
const textsOf = (incident: Incident): string[] => [
  incidentText.whole(incident),
  ...affectedClusterIds(incident).flatMap((id) => [clusters.nameOf(id), clusters.byId(id)?.group ?? '']),
  ...(incident.notes ?? []).map(({ text }) => text),
]
const rows = computed(() =>
  all.value.filter(
    ({ incident, state }) =>
      (filter.state === 'open' ? state !== 'resolved' : ['', state].includes(filter.state)) &&
      ['', incident.need].includes(filter.need) &&
      ['', ...affectedClusterIds(incident)].includes(filter.clusterId) &&
      (filter.text === '' || hasWords(filter.text, textsOf(incident))),
  ),
)
const [rowsMax, openId, isReporting] = [ref(PAGE_ROWS), ref<string | null>(null), ref(false)]
const memberName = ({ clusterId }: Incident, id: string): string =>
  moments.derivationOf(clusterId).value?.topology.nodes.find((node) => node.id === id)?.name ?? id
const silence = (incident: Incident): void =>
  void router.push({ ...cardRoute(incident), query: { incident: incident.id, silence: null } })
</script>

<template>
  <div class="q-page">
    <div class="q-toolbar">
      <TextInput v-model="filter.text" type="search" :label="t('fleet.search')" :placeholder="t('fleet.search')" />
      <Select v-model="filter.state" :label="t('fleet.state')" :options="options.state" />
      <Select v-model="filter.need" :label="t('fleet.severity')" :options="options.need" />
      <Select v-model="filter.clusterId" :label="t('fleet.cluster')" :options="options.cluster" />
      <Button class="report" @press="isReporting = true">{{ t('fleet.report.open') }}</Button>
    </div>
    <LoadingState v-if="!incidents.isRead" />
    <Panel v-else flush>
      <EmptyState v-if="rows.length === 0 && all.length > 0" :title="t('fleet.noMatch')" />
      <EmptyState
        v-else-if="all.every(({ state }) => state === 'resolved')"
        :icon="CheckCheck"
        :title="t('incidents.nothingOpen')"
      />
      <ul :aria-label="t('incidents.all')">
        <li v-for="{ incident, alerts, state } of rows.slice(0, rowsMax)" :key="incident.id">
          <button
            type="button"
            class="row"
            :aria-expanded="openId === incident.id"
            @click="openId = openId === incident.id ? null : incident.id"
          >
            <IncidentMark :standing="state === 'resolved' ? 'over' : incident.need" />
            <time class="faint">{{ incidentText.short(incident.sinceMs) }}</time>
            <b>{{ clusters.nameOf(incident.clusterId) }}</b>
            <span
              >{{ incidentText.head(incident) }}
              <small v-if="incident.notes?.length">{{ t('fleet.notes', incident.notes.length) }}</small></span
            >
            <small class="tabular">{{ incidentText.lasted(incident) }}</small>
            <Badge :tone="state !== 'unacknowledged' ? 'neutral' : incident.need === 'watch' ? 'risk' : 'lost'">{{
              t(`fleet.states.${state}`)
            }}</Badge>
          </button>
          <IncidentCard
            v-if="openId === incident.id"
            leading
            :incident="incident"
            :alerts="alerts"
            :name-of="(id) => memberName(incident, id)"
            @silence="silence(incident)"
          />
        </li>
      </ul>
    </Panel>
    <p v-if="rows.length > rowsMax"><Button size="s" @press="rowsMax += PAGE_ROWS">{{ t('fleet.older') }}</Button></p>
    <ReportDialog v-if="isReporting" :cluster-id="filter.clusterId || null" @close="isReporting = false" />
  </div>
</template>

<style scoped>
.report {
  margin-left: auto;
}
ul {
  margin-top: -1px;
}
li {
  border-top: 1px solid var(--line);
}
li > article {
  margin: 0 var(--space-3) var(--space-3);
}
.row {
  display: grid;
  grid-template-columns: auto 88px minmax(0, 1fr) minmax(0, 4fr) 88px 124px;
  align-items: center;
  gap: var(--space-2);
  width: 100%;
  padding: var(--space-2) var(--space-3);
  border: 0;
  background: none;
  text-align: start;
  overflow-wrap: break-word;
  outline-offset: -2px;
}
.row:hover {
  background: var(--surface-hover);
}
.row > :nth-child(n + 5) {
  justify-self: end;
}
b {
  font-weight: var(--weight-strong);
}
@media (max-width: 700px) {
  .row {
    display: flex;
    flex-wrap: wrap;
  }
}
</style>
