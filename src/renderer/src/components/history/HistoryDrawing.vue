<script setup lang="ts">
/** Draws a history of client requests. Requests after index `step` are hidden. */
import { computed, useId } from 'vue'
import { layOutHistory, SIZES, type DrawnRequest, type HistoryDimensions } from '../../composables/history/layout'
import { labelIn, tr } from '../../ui/i18n'
import { PROBE_OUTCOME_LABELS } from './labels'

const props = defineProps<{ requests: readonly DrawnRequest[]; step: number | null; room?: HistoryDimensions }>()
const tip = useId()
const nameOf = (client: DrawnRequest['client']): string => (typeof client === 'string' ? client : tr`client ${client}`)
const labelOf = ({ f, key, values, isWrong }: DrawnRequest): string =>
  `${isWrong ? '✗ ' : ''}${f} ${key} ${f === 'put' ? '=' : '→'} ${values.join(', ') || tr.context('probe')`nothing`}`
const noteOf = ({ by, outcome, fromMs }: DrawnRequest): string =>
  [outcome === 'ok' ? by.join(' ') : labelIn(PROBE_OUTCOME_LABELS, outcome), tr`${(fromMs / 1_000).toFixed(3)} s`]
    .filter(Boolean)
    .join(' · ')
const drawn = computed(() => layOutHistory(props.requests, labelOf, props.room))
const last = computed(() => props.step ?? props.requests.length)
</script>

<template>
  <div class="evidence" tabindex="0" role="group" :aria-label="tr`Requests, one lane per client`">
    <svg
      :viewBox="`0 0 ${drawn.widthPx} ${drawn.heightPx}`"
      :style="{ minWidth: `${drawn.widthPx * 0.78}px`, maxWidth: `${drawn.widthPx * (room ? 1 : 1.2)}px` }"
      aria-hidden="true"
    >
      <marker :id="tip" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="6" markerHeight="6" orient="auto">
        <path d="M0,0 8,4 0,8" />
      </marker>
      <g v-for="{ client, y } of drawn.lanes" :key="client">
        <text class="client" x="4" :y="y">{{ nameOf(client) }}</text>
        <line :x1="SIZES.marginPx" :x2="drawn.widthPx" :y1="y" :y2="y" />
      </g>
      <g
        v-for="{ request, label, left, right, x, y } of drawn.boxes.slice(0, last + 1)"
        :key="left"
        class="box"
        :class="[request.f, { wrong: request.isWrong, open: request.outcome !== 'ok' }]"
      >
        <rect :x="left" :y="y - SIZES.boxPx / 2" :width="right - left" :height="SIZES.boxPx" rx="4" />
        <text class="label" :x="x" :y="y">{{ label }}</text>
        <text class="note" :x="x" :y="y + 25">{{ noteOf(request) }}</text>
      </g>
      <path
        v-for="{ path } of drawn.arrows.filter((each) => each.step <= last)"
        :key="path"
        class="arrow"
        :d="path"
        :marker-end="`url(#${tip})`"
      />
    </svg>
    <ol class="visually-hidden">
      <li v-for="(request, at) of requests" :key="at">
        {{ nameOf(request.client) }}: {{ labelOf(request) }} ({{ noteOf(request) }})
      </li>
    </ol>
  </div>
</template>

<style scoped>
.evidence {
  position: relative;
  display: flex;
  overflow: auto;
}
svg {
  width: 100%;
  margin: auto;
  fill: var(--text-2);
  font-size: 12px;
}
text {
  dominant-baseline: central;
}
line {
  stroke: var(--line-strong);
}
.client {
  fill: var(--text-1);
  font-weight: var(--weight-strong);
}
.arrow {
  fill: none;
  stroke: var(--text-2);
  stroke-width: 1.3;
}
.box {
  text-anchor: middle;
}
rect {
  fill: var(--surface-2);
  stroke: var(--line-control);
}
.put rect {
  stroke: var(--accent);
  stroke-width: 1.6;
}
.open rect {
  stroke-dasharray: 4 3;
}
.wrong rect {
  fill: var(--danger);
  stroke: var(--danger);
}
.label {
  fill: var(--text-1);
}
.wrong .label {
  fill: var(--on-danger);
  font-weight: var(--weight-strong);
}
.note {
  font-size: 11px;
  paint-order: stroke;
  stroke: var(--surface-2);
  stroke-width: 3;
}
</style>
