<script setup lang="ts">
/** Charts the metrics of a host over time, with a shared time axis and crosshair. */
import { computed, ref } from 'vue'
import type { Metric, SeriesPoints } from '#contract/history'
import { HOSTS_HISTORY_ID } from '#contract/hosts'
import { useFailureFormatter, useFormat, useTime } from '../../composables'
import { peaksOf } from '../../composables/charts/points'
import TimeChart from '../../components/charts/TimeChart.vue'
import type { ScaleUnit } from '../../composables/charts/scale'
import { provideCrosshair } from '../../composables/charts/useCrosshair'
import { useSeries } from '../../composables/charts/useSeries'
import { FailureNotice } from '../../ui'
import { findLabel, tr } from '../../ui/i18n'
import { HOST_CHART_LABELS } from './labels'

const props = withDefaults(defineProps<{ name: string; historyId?: string }>(), { historyId: HOSTS_HISTORY_ID })
const format = useFormat()
const time = useTime()
const describeFailure = useFailureFormatter()
provideCrosshair()

const CHARTS: readonly {
  id: string
  metrics: readonly Metric[]
  unit: ScaleUnit
  ceiling: number
  text: (value: number) => string
}[] = [
  {
    id: 'use',
    metrics: ['host-cpu-share', 'host-memory-share', 'host-disk-share'],
    unit: 'share',
    ceiling: 1,
    text: (share) => format.value.percent(share),
  },
  {
    id: 'host-volume-share',
    metrics: ['host-volume-share'],
    unit: 'share',
    ceiling: 1,
    text: (share) => format.value.percent(share),
  },
  {
    id: 'host-inode-share',
    metrics: ['host-inode-share'],
    unit: 'share',
    ceiling: 1,
    text: (share) => format.value.percent(share),
  },
  { id: 'host-io-ms', metrics: ['host-io-ms'], unit: 'ms', ceiling: 10, text: (ms) => format.value.milliseconds(ms) },
  {
    id: 'host-uptime-ms',
    metrics: ['host-uptime-ms'],
    unit: 'ms',
    ceiling: 60_000,
    text: (ms) => format.value.duration(ms),
  },
  {
    id: 'network',
    metrics: ['host-received-per-second', 'host-sent-per-second'],
    unit: 'bytes',
    ceiling: 1_000,
    text: (bytes) => `${format.value.bytes(bytes)}/s`,
  },
  { id: 'host-load', metrics: ['host-load'], unit: 'count', ceiling: 1, text: (load) => format.value.number(load, 1) },
  {
    id: 'host-clock-ms',
    metrics: ['host-clock-ms'],
    unit: 'ms',
    ceiling: 100,
    text: (ms) => format.value.milliseconds(ms),
  },
]
const range = computed(() => time.range)
const { series, failure } = useSeries(props.historyId, ref(CHARTS.flatMap(({ metrics }) => metrics)), range, [
  props.name,
])

/** Returns absolute values: a clock offset counts the same in either direction. */
const magnitudeOf = (points: SeriesPoints): SeriesPoints => ({
  ...points,
  maximum: points.maximum.map((value, i) => Math.max(value, -(points.minimum[i] ?? 0))),
})
const charts = computed(() =>
  CHARTS.map((chart) => ({
    ...chart,
    lines: chart.metrics.flatMap((id, i) =>
      (series.value ?? [])
        .filter(({ key }) => key.metric === id)
        .map((each, volume) => ({
          id: `${id}${each.key.peerId ?? ''}`,
          label: each.key.peerId ?? findLabel(HOST_CHART_LABELS, id) ?? id,
          colour: i + volume + 1,
          dashed: i === 1,
          points: peaksOf(magnitudeOf(each)),
        })),
    ),
  })).filter(({ lines }) => lines.length > 0),
)
</script>

<template>
  <section class="history" :aria-label="tr`History of ${name}`">
    <h2 class="whole">{{ tr`History of ${name}` }}</h2>
    <FailureNotice
      v-if="failure"
      class="whole"
      :words="describeFailure(failure)"
      :title="tr`Could not load the lag history`"
    />
    <p v-else-if="series?.length === 0" class="whole faint">{{ tr`No data in this time range.` }}</p>
    <div v-for="{ id, lines, unit, ceiling, text } of charts" :key="id" class="chart">
      <h3>{{ findLabel(HOST_CHART_LABELS, id) ?? id }}</h3>
      <TimeChart
        :label="findLabel(HOST_CHART_LABELS, id) ?? id"
        :series="lines"
        :from-ms="range.fromMs"
        :to-ms="range.toMs"
        :locale="format.locale"
        :moment-ms="time.viewMs"
        :ceiling-at-least="ceiling"
        :unit="unit"
        :format-value="text"
        :no-value-text="tr`not measured`"
        @seek="time.goTo"
      />
    </div>
  </section>
</template>

<style scoped>
.history {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(min(350px, 100%), 1fr));
  align-items: center;
  gap: var(--space-3);
}
.whole {
  grid-column: 1 / -1;
}
.chart {
  display: grid;
  grid-template-rows: auto 130px;
  gap: var(--space-1);
  padding: var(--space-2) var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-2);
}
h2 {
  font-size: var(--text-m);
}
h3 {
  font-size: var(--text-s);
  color: var(--text-2);
}
</style>
