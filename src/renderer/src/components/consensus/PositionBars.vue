<script setup lang="ts">
/** Log positions of each member on a common scale: first, applied, committed, persisted and last. */
import { computed } from 'vue'
import { isUnknown, positionLabel, type Measured, type Position } from '#core/observation'
import type { TopologyNode } from '#core/observe'
import { faultTextOf } from '../../composables/drawing/drawing'
import { namesWidthPx } from '../../composables/format/names'
import { logEndOf, type PositionBar, type PositionScale } from '../../composables/consensus/positions'
import { labelIn, locale, tr } from '../../ui/i18n'
import { CONSENSUS_POSITION_LABELS, POSITION_UNIT_LABELS } from './labels'

const props = defineProps<{ scale: PositionScale; hasPrimary?: boolean; nodes?: readonly TopologyNode[] | undefined }>()
const number = computed(() => new Intl.NumberFormat(locale.value))
const formatNumber = (value: bigint): string => number.value.format(value)
const formatOffset = (value: bigint): string =>
  props.scale.notation === undefined ? formatNumber(value) : positionLabel({ value, notation: props.scale.notation })
const formatPosition = (position: Measured<Position>): string =>
  isUnknown(position) ? '–' : position.streams ? positionLabel(position) : formatOffset(position.value)
const percent = (share: number | null): string => `${(share ?? 0) * 100}%`
const FIELDS = ['firstAvailable', 'applied', 'committed', 'persisted', 'last'] as const

function describe(bar: PositionBar): string {
  const parts = FIELDS.map(
    (field) => `${labelIn(CONSENSUS_POSITION_LABELS, field)} ${formatPosition(bar.positions[field])}`,
  )
  return `${bar.name}: ${parts.join(', ')}`
}
const faults = computed(() => new Map(props.nodes?.map((node) => [node.id, faultTextOf(node)])))
function missingText(bar: PositionBar): string {
  const fault = faults.value.get(bar.nodeId)
  if (fault !== undefined) return fault
  if (bar.foreignLineage) return tr`on a different log`
  if (bar.missing === null) return tr`not reported`
  return bar.missing === 0n
    ? tr`up to date`
    : tr`${`${formatNumber(bar.missing)}${props.scale.unit === 'bytes' ? ' B' : ''}`} behind`
}
</script>

<template>
  <div
    class="positions"
    :style="{ '--names': `${Math.max(96, namesWidthPx(scale.bars.map(({ name }) => name)) + 12)}px` }"
  >
    <ul class="legend" aria-hidden="true">
      <li><i class="applied" />{{ tr`applied` }}</li>
      <li><i class="committed" />{{ tr`committed` }}</li>
      <li><i class="uncommitted" />{{ tr`uncommitted` }}</li>
      <li><i class="durable" />{{ tr`persisted` }}</li>
      <li v-if="!hasPrimary"><i class="compacted" />{{ tr`compacted` }}</li>
    </ul>
    <div
      v-for="bar of scale.bars"
      :key="bar.nodeId"
      class="row"
      role="img"
      :aria-label="`${describe(bar)}. ${missingText(bar)}`"
      :title="describe(bar)"
    >
      <span class="name">{{ bar.name }}</span>
      <span class="track">
        <template v-if="bar.last !== null">
          <span
            v-if="bar.first !== null && bar.first > 0"
            class="compacted"
            :style="{ left: '0%', width: percent(bar.first) }"
          />
          <span
            class="applied"
            :style="{
              left: percent(bar.first),
              width: percent(Math.max(0, (bar.applied ?? bar.first ?? 0) - (bar.first ?? 0))),
            }"
          />
          <span
            class="committed"
            :style="{
              left: percent(bar.applied ?? bar.first),
              width: percent(Math.max(0, (bar.committed ?? 0) - (bar.applied ?? bar.first ?? 0))),
            }"
          />
          <span
            class="uncommitted"
            :style="{
              left: percent(bar.committed ?? bar.applied ?? bar.first),
              width: percent(Math.max(0, bar.last - (bar.committed ?? bar.applied ?? bar.first ?? 0))),
            }"
          />
          <span v-if="bar.persisted !== null" class="durable" :style="{ left: percent(bar.persisted) }" />
          <span
            v-if="bar.missing !== 0n"
            class="absent"
            :style="{ left: percent(bar.last), width: percent(1 - bar.last) }"
          />
        </template>
        <span v-else class="unheard" />
      </span>
      <span class="figures"
        ><b>{{ formatPosition(logEndOf(bar.positions)) }}</b
        ><small :class="{ faulty: faults.get(bar.nodeId) }">{{ missingText(bar) }}</small></span
      >
    </div>
    <p class="scale" aria-hidden="true">
      <span>{{ formatOffset(scale.from) }}</span><span>{{ labelIn(POSITION_UNIT_LABELS, scale.unit) }}</span
      ><span>{{ formatOffset(scale.to) }}</span>
    </p>
  </div>
</template>

<style scoped>
.positions {
  font-variant-numeric: tabular-nums;
}
.legend {
  display: flex;
  flex-wrap: wrap;
  gap: 2px var(--space-4);
  padding: 0 0 var(--space-2) var(--names);
  font-size: var(--text-s);
  color: var(--text-2);
}
.legend i {
  display: inline-block;
  width: 16px;
  height: 9px;
  margin-right: 5px;
}
.legend i.durable {
  width: 3px;
  height: 12px;
  vertical-align: -2px;
}
.row {
  display: grid;
  grid-template-columns: var(--names) minmax(80px, 1fr) 150px;
  align-items: center;
  min-height: 32px;
}
.name {
  overflow: hidden;
  padding-right: var(--space-2);
  font-weight: var(--weight-medium);
  text-overflow: ellipsis;
  white-space: nowrap;
}
.track {
  position: relative;
  height: 16px;
  background: var(--surface-0);
  border-radius: var(--radius-s);
}
.track span {
  position: absolute;
  top: 0;
  bottom: 0;
}
.applied {
  background: var(--accent);
}
.committed {
  background: color-mix(in srgb, var(--accent) 45%, var(--surface-2));
}
.uncommitted {
  background: repeating-linear-gradient(-45deg, var(--accent) 0 2px, transparent 2px 6px);
  box-shadow: inset 0 0 0 1px var(--accent);
}
.compacted {
  background: repeating-linear-gradient(90deg, var(--line-strong) 0 1px, transparent 1px 4px);
}
.absent {
  border-bottom: 2px dotted var(--state-risk);
}
.track .durable {
  width: 3px;
  top: -3px;
  bottom: -3px;
  margin-left: -2px;
}
.durable {
  background: var(--text-1);
}
.track .unheard {
  inset: 7px 0 auto;
  height: 2px;
  background: repeating-linear-gradient(90deg, var(--state-unknown) 0 2px, transparent 2px 8px);
}
.figures {
  display: flex;
  flex-direction: column;
  padding-left: var(--space-3);
  text-align: right;
  line-height: 1.2;
}
.figures b {
  font-weight: var(--weight-medium);
}
.scale {
  display: flex;
  justify-content: space-between;
  padding: 2px 150px 0 var(--names);
  font-size: var(--text-s);
  color: var(--text-3);
}
@media (max-width: 640px) {
  .row {
    grid-template-columns: 56px 1fr 110px;
  }
  .scale {
    padding: 2px 110px 0 56px;
  }
  .legend {
    padding-left: 0;
  }
}
.figures .faulty {
  color: var(--state-risk);
}
</style>
