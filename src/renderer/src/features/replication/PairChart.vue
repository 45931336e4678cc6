<script setup lang="ts">
/** The lag between two members over time, on the scale that all pairs share. */
import { computed } from 'vue'
import { useTime } from '../../composables'
import { peaksOf } from '../../composables/charts/points'
import TimeChart from '../../components/charts/TimeChart.vue'
import { locale, tr } from '../../ui/i18n'
import { lagText, type PairCharts } from './model'

const props = defineProps<{ charts: PairCharts; from: string; to: string; label: string }>()
const time = useTime()
const recorded = computed(() =>
  props.charts.series.find(({ key }) => key.nodeId === props.from && key.peerId === props.to),
)
const lines = computed(() => [
  {
    id: props.to,
    label: props.label,
    ...props.charts.styleOf(props.to),
    points: recorded.value ? peaksOf(recorded.value) : [],
  },
])
const text = (value: number, isEstimate?: boolean): string =>
  lagText(value, props.charts.unit, locale.value, isEstimate)
</script>

<template>
  <div class="pair-chart">
    <TimeChart
      bare
      :label="label"
      :series="lines"
      :from-ms="charts.range.fromMs"
      :to-ms="charts.range.toMs"
      :locale="locale"
      :moment-ms="time.viewMs"
      :ceiling-at-least="charts.ceiling"
      :unit="charts.unit"
      :format-value="text"
      :no-value-text="tr`not measured`"
      @seek="time.goTo"
    />
  </div>
</template>

<style scoped>
.pair-chart {
  min-width: 0;
  height: 56px;
}
</style>
