<script setup lang="ts">
/** Rows that share a time axis and a crosshair. An expanded row shows a chart, a collapsed row only its values. */
import { computed, onMounted, toRef, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { ChevronDown, ChevronRight } from 'lucide-vue-next'
import { isUnknown } from '../../../../core/observation'
import type { TopologyNode } from '../../../../core/observe'
import { useFormat, useTime } from '../../composables'
import type { ChartMark, ChartSeries } from '../../composables/charts/points'
import type { TimeRange } from '../../composables/charts/range'
import TimeAxis from '../../components/charts/TimeAxis.vue'
import TimeChart from '../../components/charts/TimeChart.vue'
import { CERTIFICATE_ROW, DATABASE_ROW, type MetricRow } from '../../composables/metrics/rows'
import {
  NO_EXPIRY_MS,
  useMemberMetrics,
  useMetricFormatter,
  type Cell,
} from '../../composables/metrics/useMemberMetrics'
import { Tooltip } from '../../ui'

const props = defineProps<{
  clusterId: string
  rows: readonly MetricRow[]
  wanted: TimeRange
  marks: readonly ChartMark[]
  columns: readonly TopologyNode[]
  open: readonly string[]
  /** The row that the page was opened for; null if none. */
  asked: string | null
  /** The member whose line is highlighted; null if none. */
  lifted: string | null
  isWhole: boolean
  /** The forecast that is added to the database size row. */
  outlook?: { readonly text: string; readonly quota: number | null; readonly lines: readonly ChartSeries[] }
}>()
const emit = defineEmits<{ toggle: [rowId: string] }>()
const { t, locale } = useI18n()
const format = useFormat()
const time = useTime()
const { titleOf, hintOf, textOf, reasonOf } = useMetricFormatter(props.clusterId)
const { range, crosshair, failure, isLoading, cellsOf, whyNone, chartsOf } = useMemberMetrics(
  props.clusterId,
  toRef(props, 'rows'),
  toRef(props, 'wanted'),
)

const charts = computed(() =>
  chartsOf(() => (props.isWhole ? t('health.whole') : null)).map((chart) => {
    const lines = chart.lines.map((line): ChartSeries =>
      props.lifted === null || props.isWhole
        ? line
        : { ...line, colour: line.id === props.lifted ? 'strong' : 'faint' },
    )
    const outlook = chart.row === DATABASE_ROW ? props.outlook : undefined
    return {
      ...chart,
      lines: [...lines, ...(outlook?.lines ?? [])],
      ceiling: outlook?.quota ?? chart.ceiling,
      isDrawn: props.open.includes(chart.row.id) && !chart.isEmpty,
    }
  }),
)
/** Incidents are labelled once, in the first chart of the recent past. */
const labelledRow = computed(() => (props.outlook ? undefined : charts.value.find(({ isDrawn }) => isDrawn)?.row))
const labelledMarks = computed(() => props.marks.map((mark) => (mark.tone ? { label: mark.text, ...mark } : mark)))

const columnsOf = (row: MetricRow): readonly Cell[] =>
  cellsOf(row).filter(({ nodeId }) => props.columns.some(({ id }) => id === nodeId))
const isUnreachable = (nodeId: string): boolean =>
  props.columns.some(({ id, stale, reachability }) => id === nodeId && (stale || reachability !== 'ok'))
const ageOf = (atMs: number): string => t('health.old', { span: format.value.duration(time.atMs - atMs) })
/** Returns the age of a column's last known values; empty if its values are current. */
function ageOfColumn(nodeId: string): string {
  const times =
    props.outlook || !isUnreachable(nodeId)
      ? []
      : props.rows.flatMap((row) => cellsOf(row).find((cell) => cell.nodeId === nodeId)?.last?.x ?? [])
  return times.length === 0 ? '' : ageOf(Math.max(...times))
}
/** Returns the text shown in place of a chart. */
function noteOf(row: MetricRow): string {
  const why = whyNone(row)
  if (why !== null) return reasonOf(row, why)
  if (props.open.includes(row.id))
    return t(failure.value ? 'health.noHistory' : isLoading.value ? 'page.loading' : 'health.noPoints')
  if (row === DATABASE_ROW && props.outlook) return props.outlook.text
  const leftMs =
    row === CERTIFICATE_ROW
      ? Math.min(...cellsOf(row).map(({ value }) => (isUnknown(value) ? Infinity : value)))
      : Infinity
  if (leftMs > NO_EXPIRY_MS) return hintOf(row)
  return t('health.firstEnd', {
    day: new Date((crosshair.value ?? time.atMs) + leftMs).toLocaleDateString(locale.value, { dateStyle: 'medium' }),
  })
}
const root = useTemplateRef<HTMLElement>('root')
onMounted(() => root.value?.querySelector<HTMLElement>('.asked button')?.focus())
</script>

<template>
  <div ref="root" class="group" role="rowgroup">
    <slot :shown="range" />
    <div
      v-for="{ row, lines, ceiling, isDrawn } of charts"
      :key="row.id"
      class="row"
      :class="{ drawn: isDrawn, asked: row.id === asked }"
      role="row"
    >
      <div role="rowheader">
        <button type="button" :aria-expanded="open.includes(row.id)" @click="emit('toggle', row.id)">
          <component :is="open.includes(row.id) ? ChevronDown : ChevronRight" :size="14" aria-hidden="true" />{{
            titleOf(row)
          }}
        </button>
        <p v-if="isDrawn" class="hint" :title="hintOf(row)">
          {{ row === DATABASE_ROW && outlook ? outlook.text : hintOf(row) }}
        </p>
      </div>
      <div class="middle" role="cell">
        <TimeChart
          v-if="isDrawn"
          bare
          :label="titleOf(row)"
          :series="lines"
          :from-ms="range.fromMs"
          :to-ms="range.toMs"
          :locale="locale"
          :moment-ms="time.viewMs"
          :ceiling-at-least="ceiling"
          :marks="row === labelledRow ? labelledMarks : marks"
          :metric="row.metric"
          :cuts-peaks="row.percentile !== undefined"
          :format-value="(value) => textOf(row, value)"
          :no-value-text="t('page.noValue')"
          @seek="time.goTo"
        />
        <p v-else class="note">{{ noteOf(row) }}</p>
      </div>
      <div
        v-for="{ nodeId, value, last, tone } of columnsOf(row)"
        :key="nodeId"
        class="value"
        :class="[tone, { silent: isUnreachable(nodeId), lifted: nodeId === lifted }]"
        role="cell"
      >
        <template v-if="!isUnknown(value)"
          ><span v-if="tone === 'risk'" role="img" :aria-label="t('health.legend.risk')">▴</span
          >{{ textOf(row, value) }}</template
        >
        <Tooltip v-else :text="`${reasonOf(row, value.unknown)} ${last ? ageOf(last.x) : ''}`">
          <span class="unknown" tabindex="0">{{ last ? textOf(row, last.y) : t('health.unknown') }}</span>
        </Tooltip>
      </div>
    </div>
    <div class="row" role="row">
      <div role="cell" />
      <div role="cell"><TimeAxis :range="range" :ticks-max="6" :locale="locale" /></div>
      <div v-for="{ id } of columns" :key="id" class="value unknown" role="cell">{{ ageOfColumn(id) }}</div>
    </div>
  </div>
</template>

<style scoped>
.group {
  display: contents;
}
.row {
  display: grid;
  grid-template-columns: var(--columns);
  border-top: 1px solid var(--line);
}
.drawn {
  flex: 1 0 auto;
  min-height: 64px;
}
.asked {
  box-shadow: inset 2px 0 var(--accent);
}
button {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  width: 100%;
  min-height: var(--control-s);
  padding: 0 0 0 var(--space-2);
  font-weight: var(--weight-medium);
  text-align: left;
  background: none;
  border: 0;
  outline-offset: -2px;
  cursor: pointer;
}
button:hover {
  background: var(--surface-hover);
}
button svg {
  flex: none;
  color: var(--text-3);
}
.hint,
.note,
.unknown {
  font-size: var(--text-s);
  font-weight: var(--weight-normal);
  color: var(--text-3);
}
.hint {
  display: -webkit-box;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 3;
  overflow: hidden;
  padding: 0 var(--space-2) 0 26px;
  line-height: 1.3;
}
.note {
  padding: 3px var(--space-1);
}
.middle {
  min-width: 0;
  border-right: 1px solid var(--line);
}
.value {
  display: flex;
  align-items: center;
  justify-content: end;
  padding-right: var(--space-2);
  white-space: nowrap;
}
.leader,
.risk {
  font-weight: var(--weight-strong);
}
.risk {
  color: var(--state-risk);
}
.silent {
  background-image: var(--hatch);
}
.lifted {
  background-color: var(--surface-selected);
}
</style>
