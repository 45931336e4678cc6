<script setup lang="ts">
/** The lag between each pair of members: rows are writers, columns are receivers. */
import { computed, ref } from 'vue'
import { isUnknown, unknown, memberMetricOf, type NodeObservation } from '#core/observation'
import type { PairLag } from '#core/observe'
import { useFormat } from '../../composables'
import { FormattedNumber } from '../../ui'
import type { DrawingNode } from '../../ui/drawing/glyphs'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import { tr } from '../../ui/i18n'
import { CHARTS_MAX, type PairCharts } from './model'
import PairChart from './PairChart.vue'
import PairLagValue from './PairLagValue.vue'

const props = defineProps<{
  nodes: readonly DrawingNode[]
  pairs: readonly PairLag[]
  observations: readonly NodeObservation[]
  charts: PairCharts
}>()
const format = useFormat()
/** In a large cluster, only one row has charts. */
const isLarge = computed(() => props.pairs.length > CHARTS_MAX)
const chartedAt = ref(0)

function detailOf(pair: PairLag): string {
  if (!pair.isHeard)
    return isUnknown(pair.entries) || pair.entries === 0n ? '' : tr`${format.value.number(pair.entries)} unacknowledged`
  return isUnknown(pair.seconds) || pair.seconds === 0 || props.charts.unit === 'seconds'
    ? ''
    : tr`oldest ${format.value.duration(pair.seconds * 1000)}`
}
const rows = computed(() =>
  props.nodes.map((from) => {
    const observation = from.stale ? undefined : props.observations.find(({ nodeId }) => nodeId === from.id)
    return {
      from,
      requests: observation ? memberMetricOf(observation, 'requests-per-second') : unknown('unreachable'),
      cells: props.nodes.map((to) => ({
        to,
        pair: props.pairs.find((each) => each.from === from.id && each.to === to.id),
      })),
    }
  }),
)
</script>

<template>
  <table :class="{ large: isLarge }">
    <thead>
      <tr>
        <th scope="col">{{ tr`written at` }}</th>
        <th v-for="node of nodes" :key="node.id" scope="col">{{ tr`in flight to ${node.name}` }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="({ from, requests, cells }, at) of rows" :key="from.id" :class="{ stale: from.stale }">
        <th scope="row">
          <span class="name"
            ><svg width="16" height="16" viewBox="-30 -30 60 60" aria-hidden="true">
              <GlyphShape :glyph="from.glyph" :stale="from.stale" /></svg
            >{{ from.name }}</span
          >
          <small>{{ [from.roleText, from.domain].filter(Boolean).join(', ') }}</small>
          <label v-if="isLarge" class="name faint"
            ><input v-model="chartedAt" type="radio" name="charted" :value="at" />{{ tr`Charts`
            }}<span class="visually-hidden">{{ from.name }}</span></label
          >
        </th>
        <td v-for="{ to, pair } of cells" :key="to.id" :class="{ own: !pair }">
          <div v-if="pair" class="cell">
            <p>
              <PairLagValue :lag="pair" :is-heard="pair.isHeard" :unit="charts.unit" /> <small>{{
                detailOf(pair)
              }}</small>
            </p>
            <PairChart
              v-if="!isLarge || at === chartedAt"
              :charts="charts"
              :from="from.id"
              :to="to.id"
              :label="tr`Lag from ${from.name} to ${to.name}`"
            />
          </div>
          <p v-else><FormattedNumber :value="requests" /> <small>{{ tr`local requests per second` }}</small></p>
        </td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
table {
  width: 100%;
  table-layout: fixed;
}
th,
td {
  padding: var(--space-2) var(--space-3);
  text-align: start;
}
th:first-child {
  width: 112px;
}
tbody tr {
  border-top: 1px solid var(--line);
}
td {
  border-left: 1px solid var(--line);
}
small {
  display: block;
  min-height: 1lh;
}
.name {
  display: flex;
  align-items: center;
  gap: 6px;
}
input {
  margin: 0;
}
.own {
  background: var(--surface-1);
}
.stale {
  color: var(--text-3);
}
.cell {
  display: grid;
  grid-template-columns: 124px minmax(0, 1fr);
  align-items: center;
  min-height: 64px;
}
.large .cell {
  grid-template-columns: minmax(0, 1fr);
  min-height: 0;
}
</style>
