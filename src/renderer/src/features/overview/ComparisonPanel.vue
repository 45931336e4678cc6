<script setup lang="ts">
/** One figure across clusters: the highest few in colour, and the highest of the others in grey. */
import { computed, defineAsyncComponent, ref } from 'vue'
import type { Span } from '#contract/availability'
import { PEAK_FIGURES, peakText, type PeakFigure, type PeakUnit } from '#contract/peaks'
import { fullNameOf } from '#contract/sites'
import { useClusters, useFormat, useTime } from '../../composables'
import { pointAt, readingOf, type ChartSeries } from '../../composables/charts/points'
import { pointsOf, stepAt } from '../../composables/charts/steps'
import { DataTable, LoadingState, Segmented, Select, type Column } from '../../ui'
import { findLabel, labelIn, locale, tr, translate } from '../../ui/i18n'
import { COMPARISON_UNIT_LABELS, OVERVIEW_COMPARE_LABELS, OVERVIEW_FIGURE_LABELS } from './labels'
import { CEILING_MIN, envelopeOf, periodOfPeak, type Compared } from './peaks'

const figure = defineModel<PeakFigure>('figure', { required: true })
const unit = defineModel<PeakUnit | undefined>('unit', { required: true })
const props = defineProps<{
  /** The highest first, all in `unit`. */
  compared: readonly Compared[]
  colours: ReadonlyMap<string, number>
  units: readonly PeakUnit[]
  /** How many clusters lack the figure in this unit. */
  leftOut: number
  isLoading: boolean
}>()
defineEmits<{ inspect: [clusterId: string, period: Span] }>()
const TimeChart = defineAsyncComponent(() => import('../../components/charts/TimeChart.vue'))
const [clusters, format, time] = [useClusters(), useFormat(), useTime()]
const view = ref<'chart' | 'table'>('chart')
const label = computed(() => tr`${labelIn(OVERVIEW_FIGURE_LABELS, figure.value)} across clusters`)

const highest = computed(() =>
  props.compared.flatMap((each) => {
    const [cluster, colour] = [clusters.byId(each.clusterId), props.colours.get(each.clusterId)]
    return cluster && colour ? { ...each, name: fullNameOf(cluster), colour } : []
  }),
)
const grey = computed((): ChartSeries | undefined => {
  const others = props.compared.filter(({ clusterId }) => !props.colours.has(clusterId))
  return (
    others[0] && {
      id: '',
      label: others.length === 1 ? tr`1 other` : tr`highest of ${others.length} others`,
      colour: 'plain',
      points: pointsOf(others[0], envelopeOf(others, others[0])),
      isEstimateAt: () => others.some(({ peak }) => peak.isEstimate),
    }
  )
})
const series = computed((): ChartSeries[] => [
  ...highest.value.map(({ clusterId, name, colour, ...line }) => ({
    id: clusterId,
    label: name,
    colour,
    points: pointsOf(line, line.points),
    isEstimateAt: () => line.peak.isEstimate === true,
  })),
  ...(grey.value ? [grey.value] : []),
])
// The axis has no room for the word "entries".
const formatValue = (value: number, isEstimate?: boolean): string =>
  unit.value === 'entries' || !unit.value
    ? format.value.number(value)
    : translate(peakText({ value, unit: unit.value, ...(isEstimate && { isEstimate }) }))

const steps = computed(() => {
  const [first] = props.compared
  return first?.points.map((_, at) => stepAt(first, at)).reverse() ?? []
})
const columns = computed((): Column<Span>[] => [
  { id: 'time', text: tr`Time`, isHeader: true, value: ({ fromMs }) => format.value.when(fromMs) },
  ...series.value.map((line): Column<Span> => {
    const { id, label: text, points } = line
    const sortBy = ({ fromMs }: Span): number | undefined => pointAt(points, fromMs)?.y
    const value = ({ fromMs }: Span): string | null => readingOf(line, pointAt(points, fromMs), formatValue)
    return { id: `of-${id}`, text, align: 'end', sortBy, value }
  }),
])
const isSelected = ({ fromMs, toMs }: Span): boolean =>
  time.selection !== null && fromMs < time.selection.toMs && toMs > time.selection.fromMs
</script>

<template>
  <section class="comparison" :aria-label="tr`Compare`" :aria-busy="isLoading">
    <header class="q-row">
      <h2>{{ tr`Compare` }}</h2>
      <Select
        v-model="figure"
        :label="tr`Figure to compare`"
        :options="PEAK_FIGURES.map((value) => ({ value, text: labelIn(OVERVIEW_FIGURE_LABELS, value) }))"
      />
      <Segmented
        v-if="unit && units.length > 1"
        v-model="unit"
        :label="tr`Unit`"
        :options="units.map((value) => ({ value, text: findLabel(COMPARISON_UNIT_LABELS, value) ?? value }))"
      />
      <small v-if="compared.length > 0 && leftOut > 0">{{
        leftOut === 1 ? tr`1 cluster lacks this figure` : tr`${leftOut} clusters lack this figure`
      }}</small>
      <ul class="legend">
        <li v-for="each of highest" :key="each.clusterId">
          <button
            type="button"
            :title="tr`Open the peak of ${each.name} in Health`"
            @click="$emit('inspect', each.clusterId, periodOfPeak(each))"
          >
            <i :style="{ background: `var(--series-${each.colour})` }" />{{ each.name }}
            <b>{{ translate(peakText(each.peak)) }}</b>
          </button>
        </li>
        <li v-if="grey"><i />{{ grey.label }}</li>
      </ul>
      <Segmented
        v-model="view"
        :label="tr`Show the comparison as`"
        :options="
          (['chart', 'table'] as const).map((value) => ({ value, text: labelIn(OVERVIEW_COMPARE_LABELS, value) }))
        "
      />
    </header>
    <div class="body" :class="view">
      <template v-if="!unit">
        <LoadingState v-if="isLoading" />
        <p v-else class="faint">{{ tr`No cluster has this figure in the time bar’s range.` }}</p>
      </template>
      <TimeChart
        v-else-if="view === 'chart'"
        v-bind="time.range"
        no-legend
        :label="label"
        :series="series"
        :locale="locale"
        :unit="unit"
        :ceiling-at-least="CEILING_MIN[unit]"
        :format-value="formatValue"
        :no-value-text="tr`not measured`"
        :moment-ms="time.viewMs"
        @seek="time.goTo"
      />
      <DataTable
        v-else
        openable
        :label="label"
        :rows="steps"
        :columns="columns"
        :row-key="({ fromMs }) => String(fromMs)"
        :tone="(step) => (isSelected(step) ? 'selected' : null)"
        @open="time.selection = $event"
      />
    </div>
  </section>
</template>

<style scoped>
.comparison {
  flex: none;
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
header {
  padding: var(--space-2) var(--space-3);
  border-bottom: 1px solid var(--line);
}
header > * {
  width: auto;
}
h2 {
  font-size: inherit;
}
.body {
  height: clamp(150px, 24vh, 280px);
}
.chart {
  padding: var(--space-2) var(--space-2) var(--space-1) 0;
}
.body > p {
  display: grid;
  height: 100%;
  place-items: center;
}
.legend {
  display: flex;
  flex: 1;
  flex-wrap: wrap;
  justify-content: end;
  gap: 0 var(--space-3);
  color: var(--text-2);
  font-size: var(--text-s);
}
.legend :is(li, button) {
  display: flex;
  align-items: center;
  gap: 5px;
  min-height: 24px;
  padding: 0;
  border: 0;
  background: none;
  color: inherit;
  font: inherit;
}
.legend button:hover {
  text-decoration: underline;
  cursor: pointer;
}
.legend b {
  color: var(--text-1);
  font-weight: var(--weight-strong);
}
i {
  flex: none;
  width: 9px;
  height: 9px;
  border-radius: 2px;
  background: var(--text-3);
}
</style>
