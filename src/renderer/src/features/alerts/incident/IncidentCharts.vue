<script setup lang="ts">
/** Writes, traffic and lag from before an incident until after it. What was not recorded takes no space. */
import { computed, defineAsyncComponent } from 'vue'
import { untilRecovery, type Incident } from '#contract/incidents'
import MemberLegend from '#renderer/components/charts/MemberLegend.vue'
import { useClusters, useTime } from '#renderer/composables'
import { useMarks } from '#renderer/composables/charts/useMarks'
import { LAG_ROW, leadingRows, recentRows, unitOf } from '#renderer/composables/metrics/rows'
import { useEngineRows } from '#renderer/composables/metrics/useEngineRows'
import { useMemberMetrics, useMetricFormatter } from '#renderer/composables/metrics/useMemberMetrics'
import { useStable } from '#renderer/composables/moments/useStable'
import { useTerms } from '#renderer/composables/state/useTerms'
import { Panel } from '#renderer/ui'
import { locale, tr } from '#renderer/ui/i18n'

const props = defineProps<{ clusterId: string; incident: Incident }>()
const TimeChart = defineAsyncComponent(() => import('#renderer/components/charts/TimeChart.vue'))
const LIMITS = { leadMsMin: 20_000, marginMsMin: 120_000, marginShare: 0.25, linesMax: 9 } as const
const [time, { own }] = [useTime(), useTerms(() => props.clusterId)]
const { titleOf, textOf } = useMetricFormatter(props.clusterId)

const attachedAtMs = useClusters().byId(props.clusterId)?.createdAtMs ?? 0
const zoomsAtOpening = time.zoomCount
/** The charts frame the incident until the user chooses a range. */
const around = useStable(() => {
  if (time.zoomCount > zoomsAtOpening) return time.range
  const { sinceMs, untilMs } = untilRecovery(props.incident)
  const endMs = untilMs ?? time.endMs
  const marginMs = Math.max(LIMITS.marginMsMin, (endMs - sinceMs) * LIMITS.marginShare)
  return {
    fromMs: Math.min(sinceMs - LIMITS.leadMsMin, Math.max(attachedAtMs, sinceMs - marginMs)),
    toMs: Math.min(time.endMs, endMs + marginMs),
  }
})
const declared = useEngineRows(props.clusterId, () => 'p99')
const rows = computed(() => [
  ...(declared.value ?? []).filter(({ metric }) => metric === own.value.writeMetric),
  ...leadingRows(declared.value ?? recentRows('p99'), own.value).slice(0, 1),
  LAG_ROW,
])
const { range, charted, highlighted, chartsOf } = useMemberMetrics(props.clusterId, rows, around, {
  linesMax: () => LIMITS.linesMax,
})
const { marks } = useMarks(props.clusterId, range)
const charts = computed(() => chartsOf(null).filter(({ isEmpty }) => !isEmpty))
</script>

<template>
  <Panel v-if="charts.length > 0" :heading="tr`Traffic and lag`">
    <template #tools><MemberLegend v-model="highlighted" :members="charted" /></template>
    <div class="q-columns">
      <div v-for="{ row, lines, ceiling } of charts" :key="row.id" class="tile">
        <h3>{{ titleOf(row) }}</h3>
        <TimeChart
          :label="titleOf(row)"
          :series="lines"
          :ceiling-at-least="ceiling"
          :cuts-peaks="row.metric === own.writeMetric"
          :unit="unitOf(row)"
          :format-value="(value: number) => textOf(row, value)"
          no-legend
          :from-ms="range.fromMs"
          :to-ms="range.toMs"
          :locale="locale"
          :moment-ms="time.viewMs"
          :marks="marks"
          :no-value-text="tr`not measured`"
          @seek="time.goTo"
        />
      </div>
    </div>
  </Panel>
</template>

<style scoped>
.tile {
  display: grid;
  grid-template: auto 104px / minmax(0, 1fr);
}
</style>
