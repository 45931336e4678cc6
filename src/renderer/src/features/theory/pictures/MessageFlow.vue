<script setup lang="ts">
/**
 * A sequence diagram of the latest write: one lane per member, time running to the right, and one colour per message
 * type.
 */
import { computed, useTemplateRef } from 'vue'
import { kindText } from '#renderer/composables/drawing/drawing'
import { formatVirtualTime } from '#renderer/composables/simulation/event-messages'
import { useElementSize } from '#renderer/ui/drawing/element-size'
import { tr } from '#renderer/ui/i18n'
import { valueText, verbOf } from '../model'
import type { PictureProps } from './props'
import { messageFlowOf } from './message-flow'

const props = defineProps<PictureProps>()
const [LEFT_PX, RIGHT_PX, HUES] = [44, 12, 7]
const elementSize = useElementSize(useTemplateRef<SVGSVGElement>('root'))
const operation = computed(() => {
  const writes = props.replay?.operations.filter(({ f }) => f !== 'read') ?? []
  return writes.findLast(({ invokedAt }) => (invokedAt ?? 0) <= props.nowMs) ?? writes[0]
})
const flow = computed(() => props.replay && operation.value && messageFlowOf(props.replay, operation.value))
const lanes = computed(() => [
  ...new Set([
    ...(props.replay?.frame.nodes.map(({ id }) => id) ?? []),
    ...(flow.value?.messages.flatMap(({ from, to }) => [from, to]) ?? []),
  ]),
])
const x = (atMs: number): number => {
  const { fromMs = 0, untilMs = 1 } = flow.value ?? {}
  return LEFT_PX + ((atMs - fromMs) / Math.max(1, untilMs - fromMs)) * (elementSize.value.width - LEFT_PX - RIGHT_PX)
}
const y = (lane: string): number => ((lanes.value.indexOf(lane) + 0.5) / lanes.value.length) * elementSize.value.height
const hueOf = (of: string): string =>
  `var(--series-${1 + ((flow.value?.kinds.findIndex(({ kind }) => kind === of) ?? 0) % HUES)})`
</script>

<template>
  <figure>
    <figcaption v-if="operation && flow" class="faint">
      {{
        tr`The messages that carry ${String(operation.process)}’s “${`${verbOf(operation)} ${valueText(operation.key)}`}”, from ${formatVirtualTime(flow.fromMs)} to ${formatVirtualTime(flow.untilMs)}`
      }}
    </figcaption>
    <svg ref="root" aria-hidden="true">
      <g v-for="lane of lanes" :key="lane">
        <text x="0" :y="y(lane) + 4">{{ lane }}</text>
        <line class="lane" :x1="LEFT_PX" x2="100%" :y1="y(lane)" :y2="y(lane)" />
      </g>
      <g
        v-for="{ id, from, to, message, sentMs, arrivesMs, lost } of flow?.messages"
        :key="id"
        :class="{ later: sentMs > nowMs, lost }"
        :style="{ color: hueOf(message) }"
      >
        <line :x1="x(sentMs)" :y1="y(from)" :x2="x(arrivesMs)" :y2="y(to)" />
        <circle v-if="!lost" :cx="x(arrivesMs)" :cy="y(to)" r="3" />
      </g>
    </svg>
    <ol>
      <li v-for="{ kind, count } of flow?.kinds" :key="kind">
        <i :style="{ background: hueOf(kind) }" />{{ kindText(kind) }} × {{ count }}
      </li>
    </ol>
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
  fill: var(--text-1);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
line {
  stroke: currentcolor;
  stroke-width: 1.4;
}
circle {
  fill: currentcolor;
}
.lane {
  stroke: var(--line-strong);
  stroke-width: 1;
}
.later {
  opacity: 0.18;
}
.lost line {
  stroke-dasharray: 3 3;
}
ol {
  display: flex;
  flex-wrap: wrap;
  gap: 0 var(--space-3);
  color: var(--text-2);
  font-size: var(--text-s);
}
i {
  display: inline-block;
  width: 12px;
  height: 3px;
  margin-right: var(--space-1);
  vertical-align: middle;
}
</style>
