<script setup lang="ts">
/** One metric of the members over time, with its current value. The slot holds the title. */
import { computed, defineAsyncComponent } from 'vue'
import { isUnknown } from '#core/observation'
import { useTime } from '../../composables'
import type { ChartMark } from '../../composables/charts/points'
import { aggregateValues } from '../../composables/metrics/model'
import { unitOf } from '../../composables/metrics/rows'
import { useMetricFormatter, type useMemberMetrics } from '../../composables/metrics/useMemberMetrics'
import { useStable } from '../../composables/moments/useStable'
import { useTerms } from '../../composables/state/useTerms'
import { labelIn, locale, tr } from '../../ui/i18n'
import { aggregateLabels } from './labels'

type Metrics = ReturnType<typeof useMemberMetrics>
const props = defineProps<{
  clusterId: string
  metrics: Metrics
  chart: ReturnType<Metrics['chartsOf']>[number]
  marks: readonly ChartMark[]
}>()
/** Loaded lazily, so that a page does not wait for the chart library. */
const TimeChart = defineAsyncComponent(() => import('./TimeChart.vue'))
const time = useTime()
const { titleOf, textOf, reasonOf } = useMetricFormatter(props.clusterId)
const formatValue = (value: number, isEstimate?: boolean): string => textOf(props.chart.row, value, isEstimate)
const { own } = useTerms(() => props.clusterId)
const traffic = computed(() => own.value.traffic && (own.value.traffic.metric ?? 'requests-per-second'))
const current = useStable(() => {
  const { row } = props.chart
  const cells = props.metrics.cellsOf(row)
  const whole = aggregateValues(
    row,
    cells.flatMap(({ value }) => (isUnknown(value) ? [] : [value])),
  )
  if (Number.isNaN(whole)) return null
  const { name = '', text } = cells.find(({ value }) => value === whole) ?? {}
  return {
    figure: text ?? formatValue(whole),
    note:
      row.whole === 'sum'
        ? row.metric === traffic.value && !own.value.traffic?.excludesPolls
          ? tr`total, with monitoring`
          : tr`total`
        : whole === 0
          ? ''
          : labelIn(aggregateLabels(name), row.whole),
    isHigh: cells.some(({ isHigh }) => isHigh),
  }
})
const reason = computed(() => {
  const { whyNone, failure, isLoading } = props.metrics
  const why = whyNone(props.chart.row)
  return why === null
    ? failure.value
      ? tr`Could not load the history.`
      : isLoading.value
        ? tr`Loading…`
        : tr`No data in this time range.`
    : reasonOf(props.chart.row, why)
})
</script>

<template>
  <div class="metric">
    <div class="title"><slot /></div>
    <p class="value">
      <template v-if="current"
        ><b class="tabular" :class="{ 'q-risk': current.isHigh }">{{ current.figure }}</b> <small>{{
          current.note
        }}</small></template
      >
      <b v-else role="img" :title="reason" :aria-label="reason">–</b>
    </p>
    <p v-if="chart.isEmpty" class="faint">{{ reason }}</p>
    <TimeChart
      v-else
      no-legend
      :label="titleOf(chart.row)"
      :series="chart.lines"
      :from-ms="metrics.range.value.fromMs"
      :to-ms="metrics.range.value.toMs"
      :locale="locale"
      :moment-ms="time.viewMs"
      :ceiling-at-least="chart.ceiling"
      :marks="marks"
      :metric="chart.row.metric"
      :cuts-peaks="chart.row.percentile !== undefined"
      :unit="unitOf(chart.row)"
      :format-value="formatValue"
      :no-value-text="tr`not measured`"
      @seek="time.goTo"
    />
  </div>
</template>

<style scoped>
.metric {
  display: grid;
  grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
  min-height: 0;
  padding: var(--space-2) var(--space-3) var(--space-1);
}
.title {
  color: var(--text-2);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.value {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 var(--space-2);
}
b {
  font-size: var(--figure-m);
}
</style>
