<script setup lang="ts">
/** Leaderless clusters: the lag of each pair of members, and the updates that would be lost with a disk. */
import { computed } from 'vue'
import { isUnknown } from '#core/observation'
import type { LeaderlessDerivation } from '#core/observe'
import { useClusterMoment, useDerivation, useFormat, useTime } from '../../composables'
import { peaksOf } from '../../composables/charts/points'
import TimeChart from '../../components/charts/TimeChart.vue'
import { useMarks } from '../../composables/charts/useMarks'
import { useSeries } from '../../composables/charts/useSeries'
import { drawingNodes } from '../../composables/drawing/drawing'
import { useStable } from '../../composables/moments/useStable'
import { DataTable, FormattedNumber, Notice, Panel, type Column } from '../../ui'
import { locale, tr } from '../../ui/i18n'
import { CEILING_MIN, lagText, type PairCharts } from './model'
import PairMatrix from './PairMatrix.vue'

const props = defineProps<{ clusterId: string; charts: PairCharts }>()
const format = useFormat()
const time = useTime()
const derivation = useDerivation(() => props.clusterId)
const { moment } = useClusterMoment(() => props.clusterId)
const range = computed(() => props.charts.range)
const { series } = useSeries(
  props.clusterId,
  computed(() => ['updates-on-one-disk' as const]),
  range,
)
const { marks } = useMarks(props.clusterId, range)

const leaderless = computed(() => derivation.value?.store)
const nodes = useStable(() =>
  drawingNodes(derivation.value?.topology.nodes.filter(({ voter }) => voter) ?? [], new Map()),
)
const nameOf = (id: string): string => nodes.value.find((node) => node.id === id)?.name ?? id
const lines = computed(() =>
  nodes.value.flatMap(({ id, name }) =>
    (series.value ?? [])
      .filter(({ key }) => key.nodeId === id)
      .map((each) => ({ id, label: tr`only on ${name}`, ...props.charts.styleOf(id), points: peaksOf(each) })),
  ),
)
const peak = computed(
  () =>
    lines.value
      .flatMap(({ id, points }) =>
        points.filter(({ x, y }) => y > 0 && x <= time.atMs).map((point) => ({ id, ...point })),
      )
      .sort((one, other) => other.y - one.y)[0],
)
const columns = computed((): Column<LeaderlessDerivation['onOneDisk'][number]>[] => [
  { id: 'diskOf', text: tr.context('pairs')`Member`, isHeader: true, value: (row) => nameOf(row.nodeId) },
  { id: 'updates', text: tr`Updates`, align: 'end' },
  { id: 'oldest', text: tr`Oldest`, align: 'end' },
])
</script>

<template>
  <div v-if="leaderless" class="view">
    <Panel
      :heading="tr`Replication between members`"
      :note="tr`updates written at each member (row) that another (column) has not yet acknowledged`"
      flush
    >
      <template #tools><slot /></template>
      <PairMatrix
        :nodes="nodes"
        :pairs="leaderless.pairs"
        :observations="moment?.observations ?? []"
        :charts="charts"
      />
    </Panel>
    <div class="below">
      <Panel :heading="tr`Data at risk on disk loss`" :note="tr`acknowledged updates stored on only one disk`">
        <div class="column">
          <div class="chart">
            <TimeChart
              :label="tr`acknowledged updates stored on only one disk`"
              :series="lines"
              :from-ms="range.fromMs"
              :to-ms="range.toMs"
              :locale="locale"
              :moment-ms="time.viewMs"
              :marks="marks"
              :ceiling-at-least="CEILING_MIN.entries"
              :format-value="(value) => lagText(value, 'entries', locale)"
              :no-value-text="tr`not measured`"
              @seek="time.goTo"
            />
          </div>
          <p v-if="peak" class="faint">
            {{
              tr`Peak in this time range: ${format.number(peak.y)} stored only on ${nameOf(peak.id)}, at ${format.when(peak.x)}.`
            }}
          </p>
        </div>
      </Panel>
      <Panel :heading="tr`On one disk only`" flush>
        <DataTable
          :label="tr`On one disk only`"
          :rows="leaderless.onOneDisk"
          :columns="columns"
          :row-key="(row) => row.nodeId"
        >
          <template #cell-updates="{ row }">
            <FormattedNumber :value="row.updates" />
          </template>
          <template #cell-oldest="{ row: { updates, oldestForMs } }">
            <FormattedNumber
              v-if="updates !== 0"
              :value="isUnknown(oldestForMs) ? oldestForMs : format.span(oldestForMs)"
            />
          </template>
        </DataTable>
        <div class="q-stack q-inset q-muted">
          <p>
            {{
              leaderless.write > 1
                ? tr`A write is acknowledged only once it is stored on ${leaderless.write} disks.`
                : tr`A write is acknowledged once it is stored on one disk. If that disk fails before the write is replicated, the write will be lost.`
            }}
          </p>
          <Notice
            v-if="leaderless.heldUp"
            severity="warning"
            :title="tr`Garbage collection is waiting for ${leaderless.heldUp.by.map(nameOf).join(', ')}.`"
            >{{
              tr`Updates are retained until every member has them: ${format.number(leaderless.heldUp.updates)} so far.`
            }}</Notice
          >
        </div>
      </Panel>
    </div>
  </div>
</template>

<style scoped src="./view.css" />
