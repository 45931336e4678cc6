<script setup lang="ts">
/** In-flight messages, as arrowheads moving along their link. A lost message fades out partway, with a cross. */
import { computed } from 'vue'
import { hueOfKind, MESSAGE_SHAPE, type DrawingMessage } from './glyphs'
import type { Point } from './layout'

const props = defineProps<{
  messages: readonly DrawingMessage[]
  points: ReadonlyMap<string, Point>
  nodeRadius: number
}>()

/** Sideways offset that separates the two directions of a link. */
const LANE_OFFSET_PX = 5
/** Fraction of the link that a lost message travels. */
const LOST_AT = 0.55

const drawn = computed(() =>
  props.messages.flatMap((message) => {
    const [from, to] = [props.points.get(message.from), props.points.get(message.to)]
    if (!from || !to) return []
    const [dx, dy] = [to.x - from.x, to.y - from.y]
    const length = Math.max(1, Math.hypot(dx, dy))
    const reach = Math.max(0, length - 2 * props.nodeRadius - 8)
    const along =
      props.nodeRadius + 4 + Math.min(1, message.lost ? message.progress * LOST_AT : message.progress) * reach
    const x = from.x + (dx / length) * along - (dy / length) * LANE_OFFSET_PX
    const y = from.y + (dy / length) * along + (dx / length) * LANE_OFFSET_PX
    const opacity = message.lost ? Math.max(0.15, 1 - message.progress) : 1
    return [{ ...message, x, y, turn: (Math.atan2(dy, dx) * 180) / Math.PI, hue: hueOfKind(message.kind), opacity }]
  }),
)
</script>

<template>
  <g class="messages" aria-hidden="true">
    <g
      v-for="one of drawn"
      :key="one.key"
      class="message"
      :class="{ lost: one.lost }"
      :transform="`translate(${one.x.toFixed(1)} ${one.y.toFixed(1)})`"
      :style="{ '--hue': one.hue, opacity: one.opacity }"
    >
      <title>{{ one.kind }}</title>
      <path :transform="`rotate(${one.turn.toFixed(1)})`" :d="MESSAGE_SHAPE" />
      <path v-if="one.lost" class="cross" d="M-4 -4L4 4M-4 4L4 -4" />
    </g>
  </g>
</template>

<style scoped>
.message path {
  fill: var(--hue);
  stroke: var(--surface-1);
  stroke-width: 1;
  paint-order: stroke;
}
.message .cross {
  fill: none;
  stroke: var(--state-lost);
  stroke-width: 1.8;
}
</style>
