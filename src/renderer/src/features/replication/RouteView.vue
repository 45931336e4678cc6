<script setup lang="ts">
/** Primary-backup and chain replication: the route, the breakdown of write latency, and the membership. */
import { computed, ref } from 'vue'
import type { Metric } from '#contract/history'
import { knownOr } from '#core/observation'
import { useClusterMoment, useDerivation, useFormat, useTime } from '../../composables'
import { peaksOf, type ChartSeries } from '../../composables/charts/points'
import TimeChart from '../../components/charts/TimeChart.vue'
import { useMarks } from '../../composables/charts/useMarks'
import { useSeries } from '../../composables/charts/useSeries'
import { useStable } from '../../composables/moments/useStable'
import { aggregateLine } from '../../composables/metrics/model'
import { EmptyState, Notice, Panel } from '../../ui'
import { labelIn, locale, tr } from '../../ui/i18n'
import type { PairCharts } from './model'
import { writeSegmentsOf, bottleneckOf, recentMedianOf, type Hop } from './route'
import RouteDrawing from './RouteDrawing.vue'
import ConfigurationPanel from './ConfigurationPanel.vue'
import { ROUTE_HEADINGS, ROUTE_NOTES } from './labels'
import WriteLatencyBreakdown from './WriteLatencyBreakdown.vue'

const [FLUSH, COMMIT] = ['flush-p50-ms', 'commit-p50-ms'] as const
/** Longer than it takes to record a sample and read it back. */
const IDLE_AFTER_MS = 10_000
const POINTS_MAX = 300

const props = defineProps<{ clusterId: string; charts: PairCharts }>()
const format = useFormat()
const time = useTime()
const derivation = useDerivation(() => props.clusterId)
const { moment } = useClusterMoment(() => props.clusterId)
const range = computed(() => props.charts.range)
const { series } = useSeries(
  props.clusterId,
  computed(() => [FLUSH, COMMIT]),
  range,
  null,
  () => POINTS_MAX,
)
const { events, marks } = useMarks(props.clusterId, range, ['epoch-changed'])
const highlightedId = ref<string | null>(null)

const recorded = (metric: Metric, nodeId: string | undefined) =>
  series.value?.find(({ key }) => key.metric === metric && key.nodeId === nodeId)
const route = computed(() => derivation.value?.configuration?.route ?? 'line')
const hops = computed((): readonly Hop[] => {
  const { nodes = [], links = [] } = derivation.value?.topology ?? {}
  return (derivation.value?.configuration?.members ?? [])
    .flatMap((each) => nodes.filter(({ id }) => id === each))
    .map(({ id, name, fedBy, reachability }) => {
      const link = links.find(
        ({ from, to, state }) => from === fedBy && to === id && state === 'up' && reachability === 'ok',
      )
      const flush = reachability === 'ok' ? recentMedianOf(recorded(FLUSH, id), time.atMs) : null
      return {
        id,
        name,
        flushMs: flush?.value ?? null,
        rttMs: fedBy === undefined ? 0 : knownOr(link?.rttMs ?? null, null),
      }
    })
})
const legs = computed(() => writeSegmentsOf(route.value, hops.value))
const commits = computed(() => recorded(COMMIT, hops.value[0]?.id))
const commitLatency = computed(() => recentMedianOf(commits.value, time.atMs))
const idleMs = computed(() =>
  commitLatency.value && time.atMs - commitLatency.value.atMs > IDLE_AFTER_MS + 2 * (commits.value?.stepMs ?? 0)
    ? time.atMs - commitLatency.value.atMs
    : null,
)
const bottleneck = computed(() => (commitLatency.value && idleMs.value === null ? bottleneckOf(legs.value) : null))

const names = useStable(() => (derivation.value?.positions ?? []).map(({ nodeId, name }) => ({ id: nodeId, name })))
const latencySeries = computed((): readonly ChartSeries[] => {
  const whole = aggregateLine(
    { whole: 'highest' },
    (series.value ?? []).filter(({ key }) => key.metric === COMMIT).map(peaksOf),
  )
  return whole.length === 0
    ? []
    : [
        { id: '', label: tr.context('route')`total`, colour: 'strong', points: whole },
        ...names.value.flatMap(({ id, name }) => {
          const flushes = recorded(FLUSH, id)
          return flushes
            ? [{ id, label: tr`disk of ${name}`, ...props.charts.styleOf(id), points: peaksOf(flushes) }]
            : []
        }),
      ]
})
</script>

<template>
  <div v-if="derivation?.configuration" class="view">
    <Panel :heading="labelIn(ROUTE_HEADINGS, route)" :note="labelIn(ROUTE_NOTES, route)" flush>
      <template #tools><slot /></template>
      <RouteDrawing
        v-model:lit="highlightedId"
        :route="route"
        :hops="hops"
        :derivation="derivation"
        :moment="moment"
        :charts="charts"
        :pacer-id="bottleneck?.id"
      />
    </Panel>
    <div class="below">
      <Panel
        :heading="tr`Write path`"
        :note="
          idleMs === null
            ? tr`assembled from each member’s measurements in the last minute`
            : tr`no write for ${format.duration(idleMs)}; showing the most recent ones`
        "
      >
        <div class="column">
          <WriteLatencyBreakdown
            v-if="commitLatency && legs.length > 0"
            v-model:lit="highlightedId"
            :legs="legs"
            :told-ms="commitLatency.value"
            :pacer-id="bottleneck?.id"
            :is-old="idleMs !== null"
          />
          <EmptyState
            v-else-if="latencySeries.length === 0"
            :title="tr`No write was measured in this time range`"
            :text="tr`Start the load in the Lab, or choose a longer time range.`"
          />
          <p v-else class="faint">{{ tr`No write has been measured along this whole path.` }}</p>
          <Notice v-if="bottleneck" severity="warning" :title="tr`${bottleneck.name}’s disk is the bottleneck.`">
            {{
              tr`A write waits for every member; ${bottleneck.name} takes ${format.milliseconds(bottleneck.flushMs)}, the others at most ${format.milliseconds(bottleneck.othersMs)}.`
            }}
          </Notice>
          <template v-if="latencySeries.length > 0">
            <h3>{{ tr`Write latency breakdown` }}</h3>
            <div class="chart">
              <TimeChart
                :label="tr`Write latency breakdown`"
                :series="latencySeries"
                :from-ms="range.fromMs"
                :to-ms="range.toMs"
                :locale="locale"
                :moment-ms="time.viewMs"
                :marks="marks"
                unit="ms"
                :format-value="format.milliseconds"
                :no-value-text="tr`not measured`"
                @seek="time.goTo"
              />
            </div>
          </template>
        </div>
      </Panel>
      <ConfigurationPanel
        v-model:lit="highlightedId"
        :configuration="derivation.configuration"
        :derivation="derivation"
        :events="events"
      />
    </div>
  </div>
</template>

<style scoped src="./view.css" />
