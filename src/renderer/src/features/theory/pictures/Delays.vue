<script setup lang="ts">
/** Draws each message as a bar: its send time and its latency, against the bound Δ. */
import { computed, useTemplateRef } from 'vue'
import { useElementSize } from '#renderer/ui/drawing/element-size'
import { tr } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const [LEFT_PX, RIGHT_PX, TOP_PX, BOTTOM_PX] = [64, 20, 12, 22]
const elementSize = useElementSize(useTemplateRef<SVGSVGElement>('root'))
const deltaMs = computed(() => Number(props.settings['deltaMs']))
const endMs = computed(() => props.replay?.endMs ?? 1)
const messages = computed(() => props.replay?.messages)
const all = computed(() =>
  (messages.value ?? [])
    .filter(({ lost }) => !lost)
    .map(({ sentMs, arrivesMs }) => ({ sentMs, tookMs: arrivesMs - sentMs })),
)
/** The top of the scale. A heavy tail would flatten all other bars, so the longest ones are clipped. */
const topMs = computed(() =>
  Math.min(4 * deltaMs.value, Math.max(1.5 * deltaMs.value, ...all.value.map(({ tookMs }) => tookMs))),
)
const x = (atMs: number): number => LEFT_PX + (atMs / endMs.value) * (elementSize.value.width - LEFT_PX - RIGHT_PX)
const y = (ms: number): number =>
  TOP_PX + (1 - Math.min(1, ms / topMs.value)) * (elementSize.value.height - TOP_PX - BOTTOM_PX)
const bars = computed(() =>
  Map.groupBy(all.value, ({ sentMs, tookMs }) =>
    sentMs > props.nowMs ? 'later' : tookMs > deltaMs.value + 1 ? 'over' : 'within',
  ),
)
const counts = computed(() => ({
  over: bars.value.get('over')?.length ?? 0,
  all: all.value.length - (bars.value.get('later')?.length ?? 0),
}))
</script>

<template>
  <figure>
    <figcaption class="faint">
      {{ tr`How long each message took. ${counts.over} of ${counts.all} so far took longer than Δ.` }}
    </figcaption>
    <svg ref="root" aria-hidden="true">
      <path
        v-for="kind of ['later', 'within', 'over'] as const"
        :key="kind"
        :class="kind"
        :d="
          bars
            .get(kind)
            ?.map(({ sentMs, tookMs }) => `M${x(sentMs)} ${y(0)}V${y(tookMs)}`)
            .join('')
        "
      />
      <path class="bound" :d="`M${LEFT_PX} ${y(deltaMs)}H${x(endMs)}`" />
      <text v-for="ms of [0, deltaMs, topMs]" :key="ms" :x="LEFT_PX - 6" :y="y(ms) + 4" text-anchor="end">
        {{ ms === deltaMs ? `Δ = ${ms}` : tr`${formatFigure(Math.round(ms))} ms` }}
      </text>
      <text v-for="atMs of [0, endMs / 2, endMs]" :key="`at ${atMs}`" :x="x(atMs)" :y="y(0) + 16" text-anchor="middle">
        {{ tr`${formatFigure(atMs / 1_000)} s` }}
      </text>
    </svg>
  </figure>
</template>

<style scoped>
figure {
  display: flex;
  flex: 1;
  flex-direction: column;
  min-height: 0;
  padding: var(--space-2) var(--space-3);
}
svg {
  flex: 1 1 0;
  width: 100%;
  min-height: 0;
}
text {
  fill: var(--text-2);
  font-size: 11px;
}
.later {
  stroke: var(--line);
}
.within {
  stroke: var(--accent);
}
.over {
  stroke: var(--state-lost);
  stroke-width: 1.5;
}
.bound {
  stroke: var(--text-1);
  stroke-dasharray: 5 3;
}
</style>
