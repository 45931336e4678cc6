<script setup lang="ts">
/** The charts as a table, newest first. Opening a row selects its step, or extends the selection to it. */
import { computed } from 'vue'
import type { ActivitySeries } from '#contract/activity'
import { useFormat } from '#renderer/composables'
import { pointAt, readingOf } from '#renderer/composables/charts/points'
import type { TimeRange } from '#renderer/composables/charts/range'
import { stepAt } from '#renderer/composables/charts/steps'
import { DataTable, Panel, type Column } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import type { ActivityCharts } from './useCharts'

const period = defineModel<TimeRange | null>('period', { required: true })
const props = defineProps<{ charts: ActivityCharts; series: ActivitySeries }>()
const format = useFormat()
const rows = computed(() => props.series.writesPerSecond.map((_, at) => stepAt(props.series, at)).reverse())
const columns = computed((): Column<TimeRange>[] => [
  { id: 'time', text: tr`Time`, isHeader: true, value: ({ fromMs }) => format.value.when(fromMs) },
  ...Object.entries(props.charts).flatMap(([chartId, { label, series, formatValue }]) =>
    series.map((line): Column<TimeRange> => {
      const sortBy = ({ fromMs }: TimeRange): number | undefined => pointAt(line.points, fromMs)?.y
      return {
        id: `${chartId}-${line.id}`,
        text: chartId === 'lag' ? `${label} · ${line.label}` : line.label,
        align: 'end',
        sortBy,
        value: ({ fromMs }) => readingOf(line, pointAt(line.points, fromMs), formatValue),
      }
    }),
  ),
])
const isSelected = ({ fromMs, toMs }: TimeRange): boolean =>
  period.value !== null && fromMs < period.value.toMs && toMs > period.value.fromMs
function select(step: TimeRange): void {
  const { fromMs, toMs } = period.value === null || isSelected(step) ? step : period.value
  period.value = { fromMs: Math.min(fromMs, step.fromMs), toMs: Math.max(toMs, step.toMs) }
}
</script>

<template>
  <Panel flush>
    <div class="steps">
      <DataTable
        openable
        :label="tr`Activity over time`"
        :rows="rows"
        :columns="columns"
        :row-key="({ fromMs }) => String(fromMs)"
        :tone="(step) => (isSelected(step) ? 'selected' : null)"
        @open="select"
      />
    </div>
  </Panel>
</template>

<style scoped>
.steps {
  contain: size;
  height: 100%;
  min-height: 320px;
  white-space: nowrap;
}
</style>
