<script setup lang="ts">
/** One primary with standbys: current and past lag, and the log retained by replication slots. */
import { computed } from 'vue'
import type { SeriesPoints } from '#contract/history'
import { useClusterMoment, useDerivation, useTime } from '../../composables'
import { peaksOf, type ChartSeries } from '../../composables/charts/points'
import TimeChart from '../../components/charts/TimeChart.vue'
import { useMarks } from '../../composables/charts/useMarks'
import { useSeries } from '../../composables/charts/useSeries'
import { aggregateLine } from '../../composables/metrics/model'
import { useStable } from '../../composables/moments/useStable'
import { Panel } from '../../ui'
import { locale, tr } from '../../ui/i18n'
import { CEILING_MIN, estimatesOf, lagText, type PairCharts } from './model'
import { logUnitOf, primaryOf, stagesOf, memberReportsOf } from './primary'
import SlotTable from './SlotTable.vue'
import StageTable from './StageTable.vue'

/** One line per available colour; the series with the highest peaks are drawn. */
const LINES_MAX = 7
const POINTS_MAX = 300

const props = defineProps<{ clusterId: string; charts: PairCharts }>()
const time = useTime()
const derivation = useDerivation(() => props.clusterId)
const { moment } = useClusterMoment(() => props.clusterId)
const range = computed(() => props.charts.range)
const retainedBytes = useSeries(
  props.clusterId,
  computed(() => ['slot-kept-bytes']),
  range,
  null,
  () => POINTS_MAX,
)
const { marks } = useMarks(props.clusterId, range)

const observations = computed(() => moment.value?.observations ?? [])
const reports = computed(() => (derivation.value ? memberReportsOf(derivation.value, observations.value) : []))
const primary = computed(() => (derivation.value ? primaryOf(derivation.value, reports.value) : undefined))
const unit = computed(() => (derivation.value && logUnitOf(derivation.value, observations.value)) ?? 'bytes')
const names = useStable(() =>
  [...(derivation.value?.positions ?? []), ...(derivation.value?.lag ?? [])].map(({ nodeId, name }) => ({
    nodeId,
    name,
  })),
)
const nameOf = (id: string | undefined): string | undefined => names.value.find(({ nodeId }) => nodeId === id)?.name

/** One line for each standby or slot, whichever member has reported it. A slot is often named after its standby. */
function linesOf(
  series: readonly SeriesPoints[],
  labelOf = (name: string, _reporters: string): string => name,
): ChartSeries[] {
  const byPeer = Map.groupBy(
    series.filter(({ atMs }) => atMs.length > 0),
    ({ key: { peerId = '' } }) => names.value.find(({ name }) => name === peerId)?.nodeId ?? peerId,
  )
  const peakOf = (own: readonly SeriesPoints[]): number => Math.max(...own.flatMap(({ maximum }) => maximum))
  return [...byPeer]
    .sort(([, one], [, other]) => peakOf(other) - peakOf(one))
    .slice(0, LINES_MAX)
    .map(([id, own]) => ({
      id,
      label: labelOf(nameOf(id) ?? id, own.map(({ key }) => nameOf(key.nodeId) ?? key.nodeId).join(', ')),
      points: aggregateLine({ whole: 'highest' }, own.map(peaksOf)),
      isEstimateAt: estimatesOf(own),
      ...props.charts.styleOf(id, [...byPeer.keys()].sort()),
    }))
    .sort((one, other) => one.label.localeCompare(other.label))
}
const lagSeries = computed(() => props.charts.series)
const lagLines = computed(() => linesOf(lagSeries.value.filter(({ key }) => nameOf(key.peerId) !== undefined)))
const retainedLines = computed(() => linesOf(retainedBytes.series.value ?? [], (slot, name) => tr`${slot} on ${name}`))
const hasSlots = computed(() => reports.value.some(({ group }) => (group.slots?.length ?? 0) > 0))
const shared = computed(() => ({
  fromMs: range.value.fromMs,
  toMs: range.value.toMs,
  locale: locale.value,
  momentMs: time.viewMs,
  marks: marks.value,
  noValueText: tr`not measured`,
}))
</script>

<template>
  <div v-if="derivation" class="view">
    <Panel
      :heading="tr`Replication progress`"
      :note="
        primary ? tr`lag behind the latest write on ${primary.name}` : tr`There is no primary, so lag is not measured.`
      "
      flush
    >
      <StageTable
        :derivation="derivation"
        :words="reports"
        :style-of="charts.styleOf"
        :primary="primary"
        :stages="stagesOf(derivation.lag, unit)"
        :unit="unit"
      />
    </Panel>
    <div class="halves">
      <Panel :heading="tr`Replication lag`">
        <template #tools><slot /></template>
        <div class="column">
          <p v-if="lagLines.length === 0" class="faint">
            {{ charts.isLoading ? tr`Loading…` : tr.context('replication')`No data in this time range.` }}
          </p>
          <div v-else class="chart">
            <TimeChart
              v-bind="shared"
              :label="tr`Replication lag`"
              :series="lagLines"
              :unit="charts.unit"
              :ceiling-at-least="CEILING_MIN[charts.unit]"
              :format-value="(value, isEstimate) => lagText(value, charts.unit, locale, isEstimate)"
              @seek="time.goTo"
            />
          </div>
        </div>
      </Panel>
      <Panel v-if="retainedLines.length > 0" :heading="tr`WAL retained for slots`">
        <div class="column">
          <div class="chart">
            <TimeChart
              v-bind="shared"
              :label="tr`WAL retained for slots`"
              :series="retainedLines"
              unit="bytes"
              :ceiling-at-least="CEILING_MIN.bytes"
              :format-value="(value) => lagText(value, 'bytes', locale)"
              @seek="time.goTo"
            />
          </div>
        </div>
      </Panel>
    </div>
    <SlotTable v-if="hasSlots" :words="reports" />
  </div>
</template>

<style scoped src="./view.css" />
<style scoped>
.halves {
  display: grid;
  gap: var(--space-3);
}
@media (min-width: 900px) {
  .halves {
    grid-auto-columns: minmax(0, 1fr);
    grid-auto-flow: column;
  }
}
</style>
