<script setup lang="ts">
/** The cluster's commits per second. */
import { computed, shallowRef, toRef, watch } from 'vue'
import TimeChart from '../../components/charts/TimeChart.vue'
import { useFormat, useTime } from '../../composables'
import type { ChartMark } from '../../composables/charts/points'
import type { TimeRange } from '../../composables/charts/range'
import { useSeries } from '../../composables/charts/useSeries'
import { locale, tr } from '../../ui/i18n'
import { commitRateOf } from './commits'

const props = defineProps<{ clusterId: string; range: TimeRange; marks: readonly ChartMark[] }>()
const POINTS_MAX = 300
const [time, format] = [useTime(), useFormat()]
const { series, failure } = useSeries(
  props.clusterId,
  shallowRef(['up', 'committed-index']),
  toRef(props, 'range'),
  null,
  () => POINTS_MAX,
)
// While live, the axis moves when the points arrive, so that the chart is drawn once for both.
const loadedRange = shallowRef(props.range)
watch(series, () => (loadedRange.value = props.range), { flush: 'sync' })
const drawn = computed(() => (time.isLive ? loadedRange.value : props.range))
const lines = computed(() => [
  {
    id: 'commits',
    label: tr.context('first-screen')`Commits`,
    colour: 'leader' as const,
    points: commitRateOf(series.value ?? [], drawn.value),
  },
])
const formatRate = (value: number): string => `${format.value.number(value, value > 0 && value < 10 ? 1 : 0)}/${tr`s`}`
</script>

<template>
  <p v-if="failure" class="faint">{{ tr`Could not load the history.` }}</p>
  <TimeChart
    v-else
    no-legend
    unit="rate"
    :label="tr.context('first-screen')`Commits`"
    :series="lines"
    :from-ms="drawn.fromMs"
    :to-ms="drawn.toMs"
    :locale="locale"
    :moment-ms="time.viewMs"
    :marks="marks"
    :format-value="formatRate"
    :no-value-text="tr`not measured`"
    @seek="time.goTo"
  />
</template>
