<script setup lang="ts">
/** A series with its limit and its forecast. Under a past forecast, the recorded line goes on and shows what came. */
import { computed } from 'vue'
import type { OutlookItem, Trend } from '#contract/outlook'
import { useFormat, useTime } from '../../composables'
import { pointsWithGaps, type ChartSeries } from '../../composables/charts/points'
import { useSeries } from '../../composables/charts/useSeries'
import { forecastLines, limitLine } from '../../composables/outlook/lines'
import { locale, tr } from '../../ui/i18n'
import TimeChart from '../charts/TimeChart.vue'

const props = defineProps<{ item: OutlookItem; trend: Trend; label: string }>()
const format = useFormat()
const time = useTime()
const { historyId, key } = props.trend

const range = computed(() => {
  const { forecast } = props.item
  const lastMs = props.trend.last?.atMs ?? time.atMs
  const endMs =
    forecast.kind === 'expected' ? Math.min(forecast.latestMs ?? Infinity, 2 * forecast.atMs - lastMs) : lastMs
  return { fromMs: props.trend.fromMs, toMs: endMs + (endMs - props.trend.fromMs) / 20 }
})
const { series } = useSeries(
  historyId,
  computed(() => [key.metric]),
  range,
  [key.nodeId],
)
const lines = computed((): ChartSeries[] => {
  const recorded = series.value?.find((each) => each.key.peerId === key.peerId)
  const points = recorded ? pointsWithGaps(recorded.atMs, recorded.last, recorded.stepMs) : []
  return [
    { id: 'recorded', label: tr`Recorded`, colour: 1, points },
    limitLine(tr`Limit`, props.trend.limit, range.value.fromMs, range.value.toMs),
    ...forecastLines(props.item),
  ]
})
function formatValue(value: number): string {
  const { bytes, percent, number, duration } = format.value
  return { bytes, share: percent, count: number, seconds: (each: number) => duration(each * 1_000) }[props.trend.unit](
    value,
  )
}
</script>

<template>
  <TimeChart
    class="chart"
    looks-ahead
    :label="label"
    :series="lines"
    :from-ms="range.fromMs"
    :to-ms="range.toMs"
    :locale="locale"
    :moment-ms="time.viewMs"
    :ceiling-at-least="trend.limit"
    :unit="trend.unit"
    :format-value="formatValue"
    :no-value-text="tr`not measured`"
  />
</template>

<style scoped>
.chart {
  height: 220px;
  margin: var(--space-2) var(--space-3);
}
</style>
