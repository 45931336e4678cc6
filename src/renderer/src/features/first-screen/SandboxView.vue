<script setup lang="ts">
/** The sandbox's diagram beside its terms and charts, above its open incidents or else the latest. */
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import MemberLegend from '../../components/charts/MemberLegend.vue'
import MetricChart from '../../components/charts/MetricChart.vue'
import EpochTimelineView from '../../components/consensus/EpochTimelineView.vue'
import IncidentList from '../../components/incidents/IncidentList.vue'
import {
  useClusterMoment,
  useConnection,
  useFailureFormatter,
  useHistorySubscription,
  useMessageFormatter,
  useTime,
} from '../../composables'
import { useMarks } from '../../composables/charts/useMarks'
import { lanesOf } from '../../composables/consensus/lanes'
import { useTimeline } from '../../composables/consensus/useTimeline'
import { useDrawing } from '../../composables/drawing/useDrawing'
import { useIncidentRows } from '../../composables/incidents/useIncidentRows'
import { useManagedCluster } from '../../composables/managed/useManagedCluster'
import { useLagRows } from '../../composables/metrics/useLagRows'
import { useMemberMetrics, useMetricFormatter } from '../../composables/metrics/useMemberMetrics'
import { Button, FailureNotice } from '../../ui'
import ClusterDrawing from '../../ui/drawing/ClusterDrawing.vue'
import { tr } from '../../ui/i18n'
import CommitsChart from './CommitsChart.vue'

const props = defineProps<{ clusterId: string }>()
const [router, time, describeFailure] = [useRouter(), useTime(), useFailureFormatter()]
const [connection, formatMessage] = [useConnection(), useMessageFormatter()]
useHistorySubscription(props.clusterId, 'page')

const { processes, faults } = useManagedCluster(props.clusterId)
const { nodes, links } = useDrawing(
  () => props.clusterId,
  () => processes.value,
  () => faults.value,
)
const openTopology = (member?: string): void =>
  void router.push({ name: 'topology', params: { clusterId: props.clusterId }, query: member ? { member } : {} })

const metrics = useMemberMetrics(
  props.clusterId,
  useLagRows(props.clusterId),
  computed(() => time.range),
)
// The terms advance with the charts, so that one frame draws both.
const { range, members, highlighted } = metrics
const charts = computed(() => metrics.chartsOf(null))
const { titleOf, hintOf } = useMetricFormatter(props.clusterId)
const { marks, events } = useMarks(props.clusterId, range)
const elections = computed(() =>
  events.value
    .filter(({ kind }) => kind === 'leader-elected')
    .map(({ atMs, nodeId, sentence }) => ({ atMs, nodeId, text: formatMessage(sentence) })),
)

const { moment } = useClusterMoment(props.clusterId)
const { timeline, replayed, pending, failure, retry } = useTimeline(
  props.clusterId,
  range,
  computed(() => (time.isLive ? moment.value : null)),
  computed(() => time.isLive),
)
const lanes = computed(() => (timeline.value ? lanesOf(timeline.value, members.value, range.value) : []))

const { rows, isRead, failure: incidentsFailure } = useIncidentRows(props.clusterId)
const incidents = computed(() => {
  const open = rows.value.filter(({ state }) => state !== 'resolved')
  return open.length > 0 ? open : rows.value.toSorted((a, b) => b.incident.sinceMs - a.incident.sinceMs).slice(0, 1)
})
</script>

<template>
  <div class="sandbox">
    <!-- The wheel scrolls the page here, and does not zoom. -->
    <div class="diagram" @wheel.capture.stop>
      <ClusterDrawing
        :label="tr`Diagram`"
        :nodes="nodes"
        :links="links"
        @select="openTopology"
        @select-link="openTopology()"
      />
    </div>
    <div class="history">
      <section class="terms" :aria-label="tr`Terms`">
        <h3>{{ tr`Terms` }}</h3>
        <FailureNotice
          v-if="failure"
          :words="describeFailure(failure)"
          :title="tr`Could not load the history for this time range`"
        >
          <template #actions><Button size="s" @press="retry">{{ tr`Try again` }}</Button></template>
        </FailureNotice>
        <EpochTimelineView
          v-else-if="timeline"
          :lanes="lanes"
          :range="range"
          :replayed="replayed"
          :elections="elections"
          :moment-ms="time.viewMs"
          :pending="pending"
          @seek="time.goTo"
        />
      </section>
      <MetricChart
        v-for="chart of charts"
        :key="chart.row.id"
        class="chart"
        :cluster-id="clusterId"
        :metrics="metrics"
        :chart="chart"
        :marks="marks"
      >
        <h3 :title="hintOf(chart.row)">{{ titleOf(chart.row) }}</h3>
      </MetricChart>
      <MemberLegend v-model="highlighted" class="legend" :members="members" />
      <div class="commits">
        <h3>{{ tr.context('first-screen')`Commits` }}</h3>
        <CommitsChart :cluster-id="clusterId" :range="range" :marks="marks" />
      </div>
    </div>
    <section class="incidents" :aria-label="tr`Alerts and latest incident`">
      <IncidentList v-if="incidents.length > 0" :rows="incidents" :cluster-id="clusterId" />
      <FailureNotice v-else-if="incidentsFailure" :words="describeFailure(incidentsFailure)" />
      <p v-else-if="isRead && connection.state === 'connected'" class="q-inset q-muted">
        {{ tr`No alerts, and no incident so far.` }}
      </p>
    </section>
  </div>
</template>

<style scoped>
.sandbox {
  display: grid;
  grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
}
.diagram {
  min-height: 280px;
  contain: strict;
}
.diagram > * {
  position: absolute;
}
.terms {
  min-height: 160px;
  padding: 0 var(--space-3);
}
h3 {
  color: var(--text-2);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.chart {
  height: clamp(132px, 16vh, 220px);
}
.commits {
  display: grid;
  grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  height: clamp(104px, 13vh, 190px);
}
.legend,
.commits {
  padding: 0 var(--space-3);
}
/* Aligns the time axes: a wide timeline leaves more room for names than a chart for its scale. */
.history {
  container-type: inline-size;
}
@container (min-width: 584px) {
  .chart,
  .commits {
    margin-left: 34px;
  }
}
.incidents {
  grid-column: 1 / -1;
  border-top: 1px solid var(--line);
}
@media (max-width: 900px) {
  .sandbox {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
