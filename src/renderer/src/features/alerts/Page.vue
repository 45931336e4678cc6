<script setup lang="ts">
/**
 * The incidents of one cluster, or of all, at the selected time: the open ones, then the earlier ones. `?show=events`
 * unfolds them into their alerts and events.
 */
import { computed, defineAsyncComponent, reactive, ref, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { CheckCheck } from 'lucide-vue-next'
import { affectedClusterIds, type Incident } from '#contract/incidents'
import { SEVERITIES } from '#contract/receivers'
import BrowserPermission from '../../components/incidents/BrowserPermission.vue'
import IncidentList from '../../components/incidents/IncidentList.vue'
import {
  useAccess,
  useClusters,
  useFailureFormatter,
  useIncidents,
  useMessageFormatter,
  useTime,
  useToasts,
} from '../../composables'
import { INCIDENT_STATES, isRecorded, sectionsOf } from '../../composables/incidents/rows'
import { useIncidentRows } from '../../composables/incidents/useIncidentRows'
import { useIncidentText } from '../../composables/incidents/useIncidentText'
import { FLEET_STATE_LABELS, INCIDENT_STANDING_LABELS } from '../../composables/labels/incidents'
import { usePlayer } from '../../composables/recordings/player'
import { Button, EmptyState, FailureNotice, LoadingState, Panel, Segmented, Select, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import DisabledRules from './DisabledRules.vue'
import { FLEET_SHOWN_LABELS, INCIDENT_LABELS } from './labels'
import ReportDialog from './ReportDialog.vue'
import { hasWords } from './search'
import SilenceList from './SilenceList.vue'

const props = defineProps<{ clusterId?: string }>()
const EventList = defineAsyncComponent(() => import('./events/EventList.vue'))
const PAGE_ROWS = 50
const [incidents, clusters, toasts] = [useIncidents(), useClusters(), useToasts()]
const [incidentText, formatMessage, describe] = [useIncidentText(), useMessageFormatter(), useFailureFormatter()]
const { rows, isRead, failure } = useIncidentRows(props.clusterId)
const [access, player, time] = [useAccess(), usePlayer(), useTime()]
const [rowsMax, isReporting] = [ref(PAGE_ROWS), ref(false)]

const [route, router] = [useRoute(), useRouter()]
const shown = computed({
  get: () => (route.query['show'] === 'events' ? 'events' : 'incidents'),
  set: (show) => void router.replace({ query: { ...route.query, show: show === 'events' ? show : undefined } }),
})

const filter = reactive({ text: '', state: '', severity: '', clusterId: props.clusterId ?? '' })
const options = computed(() => ({
  shown: (['incidents', 'events'] as const).map((value) => ({ value, text: labelIn(FLEET_SHOWN_LABELS, value) })),
  state: (['', ...INCIDENT_STATES] as const).map((value) => ({
    value,
    text: labelIn(FLEET_STATE_LABELS, value || 'all'),
  })),
  severity: (['', ...SEVERITIES.toReversed()] as const).map((value) => ({
    value,
    text: value ? labelIn(INCIDENT_STANDING_LABELS, value) : tr`All severities`,
  })),
  cluster: [
    { value: '', text: tr`All clusters` },
    ...(clusters.list ?? []).map(({ id }) => ({ value: id, text: clusters.nameOf(id) })),
  ],
}))
// The newest of a whole fleet may leave out a cluster's older ones.
watch(
  () => filter.clusterId,
  async (clusterId) => {
    const failed = await incidents.read(clusterId || null, 0, incidents.horizonMs)
    if (failed) toasts.fail(tr`Could not load incidents`, failed)
  },
)

const textsOf = (incident: Incident): string[] => [
  incidentText.title(incident),
  incidentText.cause(incident),
  ...incident.what.map(formatMessage),
  ...affectedClusterIds(incident).flatMap((id) => [clusters.nameOf(id), clusters.byId(id)?.group ?? '']),
  ...(incident.notes ?? []).map(({ text }) => text),
  ...(incident.acknowledgements ?? []).map(({ note }) => note),
]
/** An alert that only informs, such as a pending restart, is no incident. It is listed with the alerts. */
const listed = computed(() =>
  rows.value.filter(({ incident }) => isRecorded(incident) || incident.judgement.severity !== 'info'),
)
const matching = computed(() =>
  listed.value.filter(
    ({ incident, state }) =>
      (filter.state === 'open' ? state !== 'resolved' : ['', state].includes(filter.state)) &&
      ['', incident.judgement.severity].includes(filter.severity) &&
      ['', ...affectedClusterIds(incident)].includes(filter.clusterId) &&
      (filter.text === '' || hasWords(filter.text, textsOf(incident))),
  ),
)
const sections = computed(() => sectionsOf(matching.value.slice(0, rowsMax.value), time.viewMs))
</script>

<template>
  <div class="q-page" :class="{ filled: shown === 'events' }">
    <div class="q-toolbar">
      <Segmented v-model="shown" :label="tr`Show`" :options="options.shown" />
      <TextInput
        v-model="filter.text"
        type="search"
        :label="tr`Filter by text`"
        :placeholder="tr`Filter by text`"
        :maxlength="200"
      />
      <template v-if="shown === 'incidents'">
        <Select v-model="filter.state" :label="tr`State`" :options="options.state" />
        <Select v-model="filter.severity" :label="tr`Severity`" :options="options.severity" />
      </template>
      <Select v-if="!clusterId" v-model="filter.clusterId" :label="tr`Cluster`" :options="options.cluster" />
      <span class="q-grow" />
      <Button v-if="!clusterId && access.canAll('operate')" @press="$router.push({ name: 'log-files' })">{{
        tr`Diagnose log files…`
      }}</Button>
      <Button v-if="!clusterId && access.canAll('operate')" @press="player.pick()">{{ tr`Open a recording…` }}</Button>
      <Button v-if="!player.current" @press="isReporting = true">{{ tr`Report…` }}</Button>
    </div>
    <EventList
      v-if="shown === 'events'"
      :key="filter.clusterId"
      v-model:text="filter.text"
      :cluster-id="filter.clusterId || undefined"
    />
    <template v-else>
      <FailureNotice v-if="failure" :words="describe(failure)" :title="tr`Could not load incidents`" />
      <LoadingState v-else-if="!isRead && rows.length === 0" />
      <Panel v-else-if="matching.length === 0 && listed.length > 0" flush
        ><EmptyState :title="tr`Nothing matches the filters`"
      /></Panel>
      <Panel v-else-if="listed.every(({ state }) => state === 'resolved')" flush>
        <EmptyState :icon="CheckCheck" :title="tr`No open incidents`" />
      </Panel>
      <Panel v-for="[name, own] of sections" :key="name" flush :heading="labelIn(INCIDENT_LABELS, name)">
        <IncidentList :rows="own" :cluster-id="clusterId" />
      </Panel>
      <p v-if="matching.length > rowsMax">
        <Button size="s" @press="rowsMax += PAGE_ROWS">{{ tr`Show older incidents` }}</Button>
      </p>
      <template v-if="clusterId">
        <SilenceList v-if="!player.current" :cluster-id="clusterId" />
        <DisabledRules :cluster-id="clusterId" />
        <BrowserPermission v-if="!player.current" />
      </template>
    </template>
    <ReportDialog v-if="isReporting" :cluster-id="filter.clusterId || null" @close="isReporting = false" />
  </div>
</template>

<style scoped>
/* The events scroll by themselves, since only those in sight are drawn. */
.filled {
  grid-template-rows: auto minmax(300px, 1fr);
  height: 100%;
}
</style>
