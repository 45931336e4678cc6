<script setup lang="ts">
/** Charts of the engine's key metrics. A title opens that chart under All metrics. */
import { computed } from 'vue'
import { memberMetricOf } from '#core/observation'
import { useClusterMoment, useDerivation, useTime } from '../../composables'
import { useMarks } from '../../composables/charts/useMarks'
import { DATABASE_ROW, recentRows } from '../../composables/metrics/rows'
import { useEngineRows } from '../../composables/metrics/useEngineRows'
import { useLagRows } from '../../composables/metrics/useLagRows'
import { useMemberMetrics, useMetricFormatter, useReportedRows } from '../../composables/metrics/useMemberMetrics'
import { useTerms } from '../../composables/state/useTerms'
import MemberLegend from '../../components/charts/MemberLegend.vue'
import MetricChart from '../../components/charts/MetricChart.vue'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string; count: number }>()
const KEY_METRICS = ['requests-per-second', 'commit-p99-ms', 'flush-p99-ms', 'storage-bytes']
const LINES_MAX = 9
/** The refresh interval of the charts of a healthy cluster with no requests, once they have data. */
const IDLE_EVERY_MS = 15_000
const time = useTime()
const { titleOf, hintOf } = useMetricFormatter(props.clusterId)
const { moment } = useClusterMoment(props.clusterId)
const derivation = useDerivation(props.clusterId)
const { own } = useTerms(() => props.clusterId)
const openedAtMs = time.nowMs
const isIdle = computed(
  () =>
    time.nowMs - openedAtMs > IDLE_EVERY_MS &&
    derivation.value?.need === 'well' &&
    moment.value?.observations.every((observation) => memberMetricOf(observation, 'requests-per-second') === 0),
)
const declared = useEngineRows(props.clusterId, () => 'p99')
const lagRows = useLagRows(props.clusterId)
/** The others replace key metrics that no member reports. */
const ordered = computed(() => {
  const all = declared.value ?? recentRows('p99')
  const names = own.value.keyMetrics ?? (declared.value ? [] : KEY_METRICS)
  return [
    ...new Set([
      ...names.flatMap((name) => [...all, DATABASE_ROW, ...lagRows.value].filter(({ metric }) => metric === name)),
      ...all,
    ]),
  ]
})
const reported = useReportedRows(props.clusterId, () => ordered.value)
const metrics = useMemberMetrics(
  props.clusterId,
  computed(() => reported.value.slice(0, props.count)),
  computed(() => time.range),
  { everyMs: () => (isIdle.value ? IDLE_EVERY_MS : 0), linesMax: () => LINES_MAX },
)
const { members, charted, highlighted } = metrics
const { marks } = useMarks(props.clusterId, metrics.range)
const charts = computed(() => metrics.chartsOf(null))
</script>

<template>
  <section :aria-label="tr`Member health`">
    <div class="tiles">
      <MetricChart
        v-for="chart of charts"
        :key="chart.row.id"
        :cluster-id="clusterId"
        :metrics="metrics"
        :chart="chart"
        :marks="marks"
      >
        <RouterLink
          :to="{ name: 'metrics', params: { clusterId }, query: { row: chart.row.id } }"
          :title="hintOf(chart.row)"
          >{{ titleOf(chart.row) }}</RouterLink
        >
      </MetricChart>
    </div>
    <div class="key">
      <small v-if="charted.length < members.length">{{
        tr`Lines: ${charted.length} of ${members.length} members`
      }}</small>
      <MemberLegend v-model="highlighted" :members="charted" />
    </div>
  </section>
</template>

<style scoped>
.tiles {
  display: grid;
  grid-auto-columns: minmax(0, 1fr);
  grid-auto-flow: column;
  height: clamp(132px, 17vh, 220px);
}
.tiles > * + * {
  border-left: 1px solid var(--line);
}
.key {
  display: flex;
  align-items: center;
  padding: 0 var(--space-3);
  border-top: 1px solid var(--line);
}
a {
  color: inherit;
}
</style>
