<script setup lang="ts">
/** Draws the members of a configuration as a chain or a star, with the lag of each link above its chart. */
import { computed } from 'vue'
import { isUnknown, unknown, memberMetricOf, type ClusterMoment, type ReplicationRoute } from '#core/observation'
import type { ClusterDerivation } from '#core/observe'
import { useFormat } from '../../composables'
import { drawingNodes } from '../../composables/drawing/drawing'
import { FormattedNumber } from '../../ui'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import { tr } from '../../ui/i18n'
import type { PairCharts } from './model'
import PairChart from './PairChart.vue'
import PairLagValue from './PairLagValue.vue'
import { gridPlacementOf, type Hop } from './route'

const props = defineProps<{
  route: ReplicationRoute
  hops: readonly Hop[]
  derivation: ClusterDerivation
  moment: ClusterMoment | null
  charts: PairCharts
  pacerId: string | undefined
}>()
const highlightedId = defineModel<string | null>('lit', { required: true })
const format = useFormat()
const nodes = computed(() => drawingNodes(props.derivation.topology.nodes, new Map()))
const members = computed(() =>
  props.hops.flatMap((hop, at) =>
    nodes.value
      .filter(({ id }) => id === hop.id)
      .map((node) => ({
        ...hop,
        node,
        seat: gridPlacementOf(props.route, at, props.hops.length),
        sender: nodes.value.find(({ id }) => id === node.fedBy),
        lag: props.derivation.lag.find(({ nodeId }) => nodeId === hop.id),
        where: [...new Set([props.moment?.expected.find(({ id }) => id === hop.id)?.host, node.domain])]
          .filter(Boolean)
          .join(', '),
      })),
  ),
)
const others = computed(() => nodes.value.filter(({ id }) => !props.hops.some((hop) => hop.id === id)))
const columns = computed(() =>
  props.route === 'star'
    ? '96px 1fr 96px 1fr 96px'
    : `auto 88px ${'minmax(112px, 1fr) 88px '.repeat(props.hops.length - 1)}auto`,
)
const requests = computed(() => {
  const observation = props.moment?.observations.find(({ nodeId }) => nodeId === props.hops[0]?.id)
  return observation ? memberMetricOf(observation, 'requests-per-second') : unknown('unreachable')
})
const committed = computed(() => {
  const position =
    props.derivation.positions.find(({ nodeId }) => nodeId === props.hops.at(-1)?.id)?.committed ??
    unknown('unreachable')
  return isUnknown(position) ? position : position.value
})
</script>

<template>
  <div class="route" :class="route" :style="{ gridTemplateColumns: columns }">
    <p v-if="route === 'line'" class="end">
      <b>{{ tr.context('route')`Requests` }}</b><i class="arrow" /><FormattedNumber
        :value="requests"
        :unit="`/${tr`s`}`"
      />
    </p>
    <template v-for="{ id, node, seat, sender, lag, where, flushMs, rttMs } of members" :key="id">
      <div
        v-if="sender"
        class="link"
        :class="{ left: seat.pointsLeft, broken: rttMs === null }"
        :style="{ gridArea: seat.link }"
      >
        <b><PairLagValue :lag="lag" :is-heard="rttMs !== null" :unit="charts.unit" in-words /></b>
        <i class="arrow" /><i class="arrow back" />
        <span class="faint">{{ rttMs === null ? tr`RTT not measured` : tr`RTT ${format.milliseconds(rttMs)}` }}</span>
        <PairChart :charts="charts" :from="sender.id" :to="id" :label="tr`Lag from ${sender.name} to ${node.name}`" />
      </div>
      <div
        class="member"
        :class="{ lit: highlightedId === id, hub: !sender && route === 'star' && hops.length > 3 }"
        :style="{ gridArea: seat.member }"
        @pointerenter="highlightedId = id"
        @pointerleave="highlightedId = null"
      >
        <svg width="60" height="60" viewBox="-30 -30 60 60" aria-hidden="true">
          <GlyphShape :glyph="node.glyph" :radius="23" :stale="node.stale" />
        </svg>
        <h3>{{ node.name }}</h3>
        <span :class="{ down: node.glyph === 'down' }">{{ node.roleText }}</span>
        <span v-if="where" class="faint">{{ where }}</span>
        <b v-if="flushMs !== null" :class="{ slow: id === pacerId }">{{ tr`disk ${format.milliseconds(flushMs)}` }}</b>
      </div>
    </template>
    <p v-if="route === 'line'" class="end">
      <b>{{ tr`Committed` }}</b><i class="arrow" /><FormattedNumber :value="committed" />
    </p>
  </div>
  <ul v-if="others.length > 0" class="others" :aria-label="tr`Outside the configuration`">
    <li class="faint" aria-hidden="true">{{ tr`Outside the configuration` }}</li>
    <li v-for="node of others" :key="node.id">
      <svg width="16" height="16" viewBox="-30 -30 60 60" aria-hidden="true">
        <GlyphShape :glyph="node.glyph" :stale="node.stale" /></svg
      ><b>{{ node.name }}</b> {{ node.roleText }}
      <PairLagValue
        v-if="node.fedBy"
        is-heard
        :lag="derivation.lag.find(({ nodeId }) => nodeId === node.id)"
        :unit="charts.unit"
        in-words
      />
    </li>
  </ul>
</template>

<style scoped>
.route {
  display: grid;
  justify-content: safe center;
  gap: var(--space-3) var(--space-1);
  padding: var(--space-4);
  overflow-x: auto;
  font-size: var(--text-s);
  text-align: center;
  font-variant-numeric: tabular-nums;
}
h3 {
  font-size: var(--text-m);
  font-weight: var(--weight-strong);
  color: var(--text-1);
}
.member {
  display: flex;
  flex-direction: column;
  align-items: center;
  border-radius: var(--radius-m);
  overflow-wrap: anywhere;
}
.hub {
  justify-content: center;
  border: 1px solid var(--line-strong);
}
.lit {
  background: var(--surface-hover);
}
.link,
.end {
  min-width: 60px;
}
.link > b,
.end > b {
  display: block;
  line-height: 20px;
}
.arrow {
  position: relative;
  display: block;
  margin: 5px 8px 8px 0;
  color: var(--text-2);
  border-top: 2px solid;
}
.arrow::after {
  content: '';
  position: absolute;
  top: -6px;
  right: -8px;
  width: 10px;
  height: 10px;
  background: currentcolor;
  clip-path: polygon(0 0, 100% 50%, 0 100%);
}
.back {
  color: var(--line-control);
  border-top: 1px dashed;
}
.link:not(.left) .back,
.left .arrow:not(.back) {
  margin-inline: 8px 0;
  scale: -1 1;
}
.end .arrow {
  color: var(--accent);
}
.broken .arrow {
  color: var(--state-lost);
  border-top-style: dotted;
}
.slow {
  color: var(--state-risk);
}
.down {
  color: var(--state-lost);
}
.others {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-4);
  padding: var(--space-2) var(--space-3);
  border-top: 1px solid var(--line);
  font-size: var(--text-s);
}
.others li {
  display: flex;
  align-items: center;
  gap: 6px;
}
</style>
