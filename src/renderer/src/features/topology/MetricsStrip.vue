<script setup lang="ts">
/**
 * Six small charts of the key metrics, with a shared time range and crosshair. A click opens that row of the Health
 * page.
 */
import { computed, defineAsyncComponent } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRouter } from 'vue-router'
import { isUnknown, memberMetricOf } from '../../../../core/observation'
import { useClusterMoment, useDerivation, useTime } from '../../composables'
import TimeAxis from '../../components/charts/TimeAxis.vue'
import { useMarks } from '../../composables/charts/useMarks'
import { useTimeRange } from '../../composables/charts/useTimeRange'
import { aggregateValues } from '../../composables/metrics/model'
import { DATABASE_ROW, recentRows, type MetricRow } from '../../composables/metrics/rows'
import { useForecast } from '../../composables/metrics/useForecast'
import { useEngineRows } from '../../composables/metrics/useEngineRows'
import { useReportedRows, useMemberMetrics, useMetricFormatter } from '../../composables/metrics/useMemberMetrics'

/** Loaded lazily, so that the diagram does not wait for the chart library. */
const TimeChart = defineAsyncComponent(() => import('../../components/charts/TimeChart.vue'))
/** The most informative rows first. Later ones replace those that no member reports. */
const ROWS = [
  'requests',
  'flush',
  'commit',
  'pending',
  'answer',
  'database',
  'memory',
  'files',
  'clock',
  'failed',
].flatMap((id) => [...recentRows('p99'), DATABASE_ROW].filter((row) => row.id === id))
const TILES_MAX = 6
/** Below two, so that even the shortest range has whole-minute ticks: labels with seconds would overlap. */
const TICKS_MAX = 1.9
const LINES_MAX = 9
/** The refresh interval of the charts of a healthy cluster with no requests, once they have data. */
const IDLE_EVERY_MS = 15_000

const props = defineProps<{ clusterId: string }>()
const { t, locale } = useI18n()
const router = useRouter()
const time = useTime()
const { titleOf, textOf, reasonOf } = useMetricFormatter(props.clusterId)
const { moment } = useClusterMoment(props.clusterId)
const derivation = useDerivation(props.clusterId)
const openedAtMs = time.nowMs
const isIdle = computed(
  () =>
    time.nowMs - openedAtMs > IDLE_EVERY_MS &&
    derivation.value?.need === 'well' &&
    moment.value?.observations.every((observation) => memberMetricOf(observation, 'requests-per-second') === 0),
)
const declared = useEngineRows(props.clusterId, () => 'p99')
const reported = useReportedRows(props.clusterId, () => declared.value ?? ROWS)
const rows = computed(() => reported.value.slice(0, TILES_MAX))
const { members, charted, range, failure, isLoading, cellsOf, whyNone, chartsOf } = useMemberMetrics(
  props.clusterId,
  rows,
  useTimeRange(() => time.rangeMs, props.clusterId),
  { everyMs: () => (isIdle.value ? IDLE_EVERY_MS : 0), linesMax: LINES_MAX },
)
const { marks } = useMarks(props.clusterId, range)
const { forecast, text: forecastText } = useForecast(props.clusterId)

function currentValueOf(row: MetricRow): { readonly figure: string | null; readonly note: string } {
  const cells = cellsOf(row)
  const whole = aggregateValues(
    row,
    cells.flatMap(({ value }) => (isUnknown(value) ? [] : [value])),
  )
  if (Number.isNaN(whole))
    return { figure: null, note: row.percentile && whyNone(row) === 'not-measured' ? t('health.idle') : '' }
  const aggregationNote =
    row.whole === 'sum'
      ? t('health.together')
      : t(row.whole === 'lowest' ? 'health.lowest' : 'health.highest', {
          name: cells.find(({ value }) => value === whole)?.name ?? '',
        })
  return {
    figure: textOf(row, whole),
    note: row === DATABASE_ROW && forecast.value ? forecastText.value : aggregationNote,
  }
}
const charts = computed(() =>
  chartsOf(({ whole }) => (whole === 'sum' ? t('health.whole') : null)).map((chart) => ({
    ...chart,
    formatValue: (value: number) => textOf(chart.row, value),
    to: { name: 'health', params: { clusterId: props.clusterId }, query: { row: chart.row.id } },
  })),
)
const tiles = computed(() =>
  charts.value.map(({ row, ...chart }) => {
    const why = whyNone(row)
    return {
      ...chart,
      ...currentValueOf(row),
      row,
      ceiling: (row === DATABASE_ROW ? forecast.value?.quota : undefined) ?? chart.ceiling,
      reason:
        why === null
          ? t(failure.value ? 'health.noHistory' : isLoading.value ? 'page.loading' : 'health.noPoints')
          : reasonOf(row, why),
    }
  }),
)
</script>

<template>
  <section
    class="vitals"
    :class="{ some: charted.length < members.length, many: tiles.length > 4 }"
    :aria-label="t('health.title')"
  >
    <div
      v-for="{ row, lines, ceiling, isEmpty, figure, note, reason, to, formatValue } of tiles"
      :key="row.id"
      class="tile"
    >
      <RouterLink :to="to" :title="figure === null ? reason : note">
        <span class="title">{{ titleOf(row) }}</span>
        <b v-if="figure !== null">{{ figure }}</b><span v-else>{{ t('health.unknown') }}</span>
        <span class="note">{{ note }}</span>
      </RouterLink>
      <p v-if="isEmpty" class="none">{{ reason }}</p>
      <template v-else>
        <TimeChart
          bare
          :label="titleOf(row)"
          :series="lines"
          :from-ms="range.fromMs"
          :to-ms="range.toMs"
          :locale="locale"
          :moment-ms="time.viewMs"
          :ceiling-at-least="ceiling"
          :marks="marks"
          :metric="row.metric"
          :cuts-peaks="row.percentile !== undefined"
          :format-value="formatValue"
          :no-value-text="t('page.noValue')"
          @seek="time.goTo"
          @click="router.push(to)"
        />
        <TimeAxis class="axis" :range="range" :ticks-max="TICKS_MAX" :locale="locale" />
      </template>
    </div>
    <p v-if="charted.length < members.length" class="which none">
      {{ t('many.charted', { count: members.length, names: charted.map(({ name }) => name).join(', ') }) }}
    </p>
  </section>
</template>

<style scoped>
.vitals {
  display: grid;
  flex: none;
  grid-auto-columns: minmax(112px, 1fr);
  grid-auto-flow: column;
  height: clamp(116px, 16vh, 180px);
  margin: 0 var(--space-4) var(--space-3);
  overflow: auto hidden;
  background: var(--surface-2);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
}
.some {
  position: relative;
  padding-bottom: 20px;
}
.which {
  position: absolute;
  inset: auto var(--space-3) 2px;
  white-space: nowrap;
}
.tile {
  display: grid;
  grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
  min-height: 0;
  padding: var(--space-2) var(--space-3) 2px;
}
.axis {
  grid-row: 3;
}
.tile + .tile {
  border-left: 1px solid var(--line);
}
a {
  display: grid;
  grid-template: auto 24px / auto minmax(0, 1fr);
  column-gap: var(--space-2);
  align-items: baseline;
  color: var(--text-3);
  text-decoration: none;
  white-space: nowrap;
}
a:hover .title {
  text-decoration: underline;
}
b {
  font-size: var(--figure-m);
  font-weight: var(--weight-medium);
  line-height: 24px;
  color: var(--text-1);
}
.title,
.note,
.none {
  overflow: hidden;
  font-size: var(--text-s);
  text-overflow: ellipsis;
}
.title {
  grid-column: 1 / -1;
  font-weight: var(--weight-medium);
  color: var(--text-2);
}
.note {
  text-align: right;
}
.none {
  color: var(--text-3);
}
@media (min-height: 1000px) {
  .many {
    grid-auto-flow: row;
    grid-template: repeat(2, minmax(0, 1fr)) / repeat(3, minmax(112px, 1fr));
    height: 33vh;
  }
  .many .tile:nth-child(4) {
    border-left: 0;
  }
  .many .tile:nth-child(n + 4) {
    border-top: 1px solid var(--line);
  }
}
@media (max-height: 520px) {
  .vitals {
    display: none;
  }
}
</style>
