<script setup lang="ts">
/** Throughput, p99 latency and errors for the minute before the selected time, with a marker at each fault. */
import { computed, shallowRef, watch } from 'vue'
import { textOf } from '#core/base'
import { useFormat, useMessageFormatter, useTime } from '../../composables'
import { pointAt, type ChartPoint } from '../../composables/charts/points'
import TimeChart from '../../components/charts/TimeChart.vue'
import { provideCrosshair } from '../../composables/charts/useCrosshair'
import { useSeries } from '../../composables/charts/useSeries'
import { Button, FormattedNumber, Notice } from '../../ui'
import { labelIn, locale, tr, translate } from '../../ui/i18n'
import type { FaultRow } from './faults'
import { LOAD_CHART_LABELS } from './labels'
import { LOAD_METRICS, METER_SPAN_MS, minuteOf, type LoadMetric } from './meters'
import type { Load } from './useLoad'

const props = defineProps<{
  clusterId: string
  load: Load
  rows: readonly FaultRow[]
  lies: boolean
  disabled: boolean
}>()
const time = useTime()
const format = useFormat()
const formatMessage = useMessageFormatter()
provideCrosshair()

/** History is refetched only after the selected time has moved some distance, so the fetched range is padded. */
const RANGE_PADDING_MS = 3_000
/** The scale of the throughput chart, as a multiple of the target rate. */
const HEADROOM = 1.5
// Samples are copied on each clock tick, so that the charts redraw once a second.
const state = shallowRef(props.load.state.value)
watch([() => time.nowMs, () => props.load.isRunning.value], () => (state.value = props.load.state.value))
const recordedToMs = computed(() => time.viewMs ?? state.value?.startedAtMs ?? Date.now())
const recorded = useSeries(
  props.clusterId,
  shallowRef(LOAD_METRICS),
  computed(() => ({
    fromMs: recordedToMs.value - METER_SPAN_MS - RANGE_PADDING_MS,
    toMs: recordedToMs.value + RANGE_PADDING_MS,
  })),
)
const isIdle = computed(() => time.isLive && !props.load.isRunning.value)

const rate = (value: number): string => format.value.number(value, value < 10 && value % 1 !== 0 ? 1 : 0)
const minute = (metric: LoadMetric): readonly ChartPoint[] =>
  minuteOf(metric, state.value?.samples ?? [], recorded.series.value ?? [], time.atMs)
function latest(points: readonly ChartPoint[], text: (value: number) => string): string | null {
  const point = pointAt(points, time.atMs)
  return point ? text(point.y) : null
}
const meters = computed(() => {
  const { milliseconds } = format.value
  const targetRate = time.isLive && state.value?.running ? state.value.settings.ratePerSecond : null
  const unknown = minute('load-unknown-per-second')
  const errorPoints = minute('load-errors-per-second').map(({ x, y }) => ({ x, y: y + (pointAt(unknown, x)?.y ?? 0) }))
  const [p50, unknownOutcomeRate] = [latest(minute('load-p50-ms'), milliseconds), latest(unknown, rate)]
  return [
    {
      id: 'throughput' as const,
      name: tr`Throughput`,
      points: minute('load-operations-per-second'),
      text: rate,
      unit: '/s',
      note: targetRate && tr`target: ${rate(targetRate)}`,
    },
    {
      id: 'latency' as const,
      name: 'p99',
      points: minute('load-p99-ms'),
      text: milliseconds,
      unit: '',
      note: p50 && `p50 ${p50}`,
    },
    {
      id: 'trouble' as const,
      name: tr`Errors`,
      points: errorPoints,
      text: rate,
      unit: '/s',
      note: unknownOutcomeRate && tr`no response: ${unknownOutcomeRate}/s`,
    },
  ].map((meter) => ({
    ...meter,
    ceiling: meter.id === 'throughput' && targetRate ? targetRate * HEADROOM : 10,
    series: [{ id: meter.id, label: meter.name, colour: 1, points: meter.points }],
  }))
})
const ticks = computed(() =>
  [METER_SPAN_MS, METER_SPAN_MS / 2, 0].map((agoMs) =>
    time.isLive ? (agoMs / 1_000 === 0 ? tr`now` : tr`${agoMs / 1_000} s ago`) : format.value.clock(time.atMs - agoMs),
  ),
)
const marks = computed(() =>
  props.rows.flatMap(({ number, incident }) =>
    (incident?.parts ?? [])
      .filter(({ kind }) => kind === 'fault')
      .map(({ atMs, sentence }) => ({
        atMs,
        label: String(number),
        text: `${tr`Fault ${number ?? ''}`}: ${formatMessage(sentence)}`,
      })),
  ),
)
</script>

<template>
  <section class="meters" :aria-label="tr`Last minute`">
    <Notice v-if="time.isLive && state?.reason" severity="warning">{{ translate(textOf(state, 'reason')) }}</Notice>
    <p v-if="isIdle" class="idle">
      {{ tr`Start the load to see the impact of a fault.`
      }}<Button size="s" :disabled="disabled" :busy="load.busy.value" @press="load.start()">{{
        tr`Start the load`
      }}</Button>
    </p>
    <p v-else-if="!time.isLive && recorded.series.value && meters[0]?.points.length === 0" class="idle">
      {{ tr`No load was recorded in this minute.` }}
    </p>
    <div v-for="meter of meters" :key="meter.id" class="meter" role="group" :aria-label="meter.name">
      <div class="reading">
        <h2>{{ meter.name }}</h2>
        <FormattedNumber
          :value="latest(meter.points, meter.text) ?? { unknown: 'not-measured' }"
          :unit="meter.unit"
          size="l"
        />
        <small>{{ meter.note }}</small>
      </div>
      <TimeChart
        :label="labelIn(LOAD_CHART_LABELS, meter.id)"
        :series="meter.series"
        :marks="marks"
        :from-ms="time.atMs - METER_SPAN_MS"
        :to-ms="time.atMs"
        :locale="locale"
        :format-value="meter.text"
        :no-value-text="tr`not measured`"
        :ceiling-at-least="meter.ceiling"
        bare
        @seek="time.goTo"
      />
    </div>
    <p class="axis" aria-hidden="true"><small v-for="tick of ticks" :key="tick">{{ tick }}</small></p>
    <dl v-if="time.isLive && state && (state.running || state.samples.length > 0)">
      <div>
        <dt>{{ tr`Completed` }}</dt>
        <dd>{{ format.number(state.totals.completed) }}</dd>
      </div>
      <div>
        <dt>{{ tr`Errors` }}</dt>
        <dd>{{ format.number(state.totals.errors) }}</dd>
      </div>
      <div :title="tr`Requests that got no response: they may or may not have taken effect.`">
        <dt>{{ tr`Unknown outcomes` }}</dt>
        <dd>{{ format.number(state.totals.unknownOutcomes) }}</dd>
      </div>
      <div v-if="lies" :title="tr`Responses that were discarded because enough other members contradicted them.`">
        <dt>{{ tr`Outvoted responses` }}</dt>
        <dd>{{ format.number(state.totals.outvoted) }}</dd>
      </div>
    </dl>
  </section>
</template>

<style scoped>
.meters {
  display: flex;
  flex-direction: column;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
  overflow: hidden auto;
}
.meters > * + * {
  border-top: 1px solid var(--line);
}
.idle {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: var(--space-2);
  padding: 6px var(--space-3);
  font-weight: var(--weight-medium);
}
.meter {
  display: grid;
  grid-template: minmax(0, 1fr) / 116px minmax(0, 1fr);
  flex: 1;
  min-height: 66px;
  padding: var(--space-1) var(--space-3);
}
.meters .axis {
  display: flex;
  justify-content: space-between;
  padding: 0 var(--space-3) 2px calc(116px + var(--space-3));
  border: 0;
}
.reading {
  display: flex;
  flex-direction: column;
  white-space: nowrap;
  line-height: 1.3;
}
h2 {
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
  color: var(--text-2);
}
dl {
  display: flex;
  flex-wrap: wrap;
  gap: 0 var(--space-3);
  padding: var(--space-1) var(--space-3);
  font-size: var(--text-s);
  font-variant-numeric: tabular-nums;
}
dl div {
  display: flex;
  gap: var(--space-1);
}
dt {
  color: var(--text-3);
}
</style>
