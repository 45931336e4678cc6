<script setup lang="ts">
/** Writes, latency and lag with their figures, then the sessions. The slot holds the card that stands beside those. */
import { computed, defineAsyncComponent } from 'vue'
import { Info } from 'lucide-vue-next'
import type { ActivityReport, ActivitySeries } from '#contract/activity'
import type { Wait } from '#core/observation'
import { useTime } from '#renderer/composables'
import type { TimeRange } from '#renderer/composables/charts/range'
import { provideCrosshair } from '#renderer/composables/charts/useCrosshair'
import { useMarks } from '#renderer/composables/charts/useMarks'
import { Panel, Tooltip } from '#renderer/ui'
import { locale, tr } from '#renderer/ui/i18n'
import { waitColour } from './model'
import StepTable from './StepTable.vue'
import { useCharts } from './useCharts'
import { useFigures } from './useFigures'

const period = defineModel<TimeRange | null>('period', { required: true })
const props = defineProps<{
  clusterId: string
  range: TimeRange
  series: ActivitySeries
  report: ActivityReport
  nameOf: (nodeId: string) => string
  asTable: boolean
}>()
const TimeChart = defineAsyncComponent(() => import('#renderer/components/charts/TimeChart.vue'))
const time = useTime()
provideCrosshair()
const charts = useCharts(
  props.clusterId,
  () => props.series,
  props.nameOf,
  () => props.report.latencyMs.basis !== 'measured',
)
const figures = useFigures(() => props.report, props.nameOf)
const { marks } = useMarks(
  props.clusterId,
  computed(() => props.range),
)
const shared = computed(() => ({
  ...props.range,
  locale: locale.value,
  momentMs: time.viewMs,
  marks: marks.value,
  noValueText: tr`not measured`,
  noLegend: true,
  onSeek: time.goTo,
}))
</script>

<template>
  <div class="tiles">
    <section v-for="({ value, note, source }, id) in figures" :key="id" class="tile" :data-figure="id">
      <div class="q-row">
        <Tooltip :text="source"
          ><button type="button">{{ charts[id].label }}<Info :size="12" aria-hidden="true" /></button
        ></Tooltip>
        <ul v-if="id === 'lag' && !asTable" class="legend" aria-hidden="true">
          <li v-for="{ id: nodeId, label, colour } of charts.lag.series" :key="nodeId">
            <i class="line" :style="{ background: `var(--series-${colour})` }" />{{ label }}
          </li>
        </ul>
      </div>
      <p class="figure"><b class="tabular">{{ value ?? '–' }}</b> <small>{{ note }}</small></p>
      <div v-if="!asTable" class="plot">
        <TimeChart v-if="charts[id].series.length > 0" v-bind="{ ...shared, ...charts[id] }" />
        <p v-else class="faint">{{ tr`No data in this time range.` }}</p>
      </div>
    </section>
  </div>
  <div class="main">
    <div class="card"><slot /></div>
    <StepTable v-if="asTable" v-model:period="period" class="wide" :charts="charts" :series="series" />
    <Panel v-else-if="series.active" class="wide" :heading="charts.sessions.label" :note="tr`by what they wait for`">
      <template #tools>
        <ul class="legend" aria-hidden="true">
          <li v-for="{ id, label } of charts.sessions.series" :key="id">
            <i :style="{ background: waitColour(id as Wait) }" />{{ label }}
          </li>
        </ul>
      </template>
      <div class="sessions"><TimeChart v-bind="{ ...shared, ...charts.sessions }" stacked /></div>
    </Panel>
  </div>
</template>

<style scoped>
.tiles {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(230px, 1fr));
  gap: var(--space-3);
}
.tile {
  display: grid;
  grid-row: span 3;
  grid-template: subgrid / minmax(0, 1fr);
  gap: 0;
  padding: var(--space-2) var(--space-3) var(--space-1);
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.tile button {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  padding: 0;
  border: 0;
  background: none;
  color: var(--text-2);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.figure b {
  margin-right: var(--space-1);
  font-size: var(--figure-m);
}
.plot {
  height: 104px;
}
.plot > p {
  display: grid;
  height: 100%;
  place-items: center;
}
.legend {
  display: flex;
  flex-wrap: wrap;
  justify-content: end;
  margin-left: auto;
  gap: 0 var(--space-3);
  color: var(--text-2);
  font-size: var(--text-s);
}
.legend li {
  display: flex;
  align-items: center;
  gap: 5px;
}
i {
  width: 9px;
  height: 9px;
  border-radius: 2px;
}
i.line {
  height: 2px;
}
/* The card comes first, and so stands above the chart where the page is narrow. */
.main {
  display: flex;
  flex-flow: row-reverse wrap;
  gap: var(--space-3);
}
.card {
  display: grid;
  flex: 1 1 340px;
  min-width: 0;
}
.wide {
  flex: 3 1 560px;
}
.sessions {
  display: grid;
  height: 100%;
  min-height: 200px;
}
.sessions > .time-chart {
  max-height: none;
}
</style>
