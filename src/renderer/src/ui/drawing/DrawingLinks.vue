<script setup lang="ts">
/** Links as directed halves: the half next to a member is its outgoing direction, so a one-way fault is a half-line. */
import { computed, ref } from 'vue'
import { halfLine, type Point } from './layout'
import { MESSAGE_SHAPE, type DrawingLink, type DrawingNode, type Glyph } from './glyphs'
import { LINE_PX, placeLabels } from './labels'

const props = defineProps<{
  links: readonly DrawingLink[]
  nodes: readonly DrawingNode[]
  /** The hovered or focused member, whose RTTs are shown instead of the leader's. */
  lookedAt: string | null
  points: ReadonlyMap<string, Point>
  /** Labels are placed on the side of a link facing away from this point. */
  centre: Point
  nodeRadius: number
  showRtt: boolean
  selected: { readonly from: string; readonly to: string } | null
}>()
const emit = defineEmits<{ select: [from: string, to: string]; menu: [from: string, to: string] }>()

const FOLLOWERS_WEIGHT_PX = 1.2
/** Label positions, best first, as shares of the sender's half of the link. */
const SHARES = [1, 0.75, 1.25, 0.5, 1.5] as const
const hovered = ref<string | null>(null)
const idsOf = (...glyphs: Glyph[]): ReadonlySet<string> =>
  new Set(props.nodes.filter(({ glyph }) => glyphs.includes(glyph)).map(({ id }) => id))

const halves = computed(() => {
  const [leaders, downIds] = [idsOf('leader', 'primary'), idsOf('down', 'stopped', 'paused')]
  const senders = new Map(props.nodes.flatMap(({ id, fedBy }) => (fedBy === undefined ? [] : [[id, fedBy]])))
  const feeds = (from: string, to: string): boolean => (senders.size > 0 ? senders.get(to) === from : leaders.has(from))
  // Without a leader, each RTT is shown once.
  const isLeaderless = senders.size === 0 && idsOf('primary').size !== 1 && idsOf('primary', 'replica').size > 1
  return props.links
    .flatMap((link) => {
      const [from, to] = [props.points.get(link.from), props.points.get(link.to)]
      if (!from || !to) return []
      const { start, end } = halfLine(from, to, props.nodeRadius + 6, props.centre)
      const isReplicationLink = feeds(link.from, link.to) || feeds(link.to, link.from)
      return [
        {
          link,
          from,
          to,
          isLed: isReplicationLink,
          key: `${link.from}>${link.to}`,
          ends: { x1: start.x, y1: start.y, x2: end.x, y2: end.y },
          isAside: senders.size > 0 && !isReplicationLink && !link.faulted,
          // The arrow is drawn on the receiver's half.
          arrow:
            senders.get(link.from) === link.to
              ? `translate(${start.x} ${start.y}) rotate(${(Math.atan2(from.y - to.y, from.x - to.x) * 180) / Math.PI}) scale(1.7) translate(-4 0)`
              : null,
          // Highlight the member that is down, not its links.
          state: downIds.has(link.from) || downIds.has(link.to) ? 'gone' : link.state,
          weight: isReplicationLink || link.faulted ? Math.round(link.weight) : FOLLOWERS_WEIGHT_PX,
          isSelected: props.selected?.from === link.from && props.selected.to === link.to,
          isTold:
            props.lookedAt === null
              ? isLeaderless
                ? link.from < link.to
                : feeds(link.from, link.to)
              : link.from === props.lookedAt,
        },
      ]
      // Cuts are drawn last, so that no line covers their marks.
    })
    .sort((one, other) => Number(one.state === 'down') - Number(other.state === 'down'))
})
const texts = computed(() => {
  const candidates = halves.value.flatMap(({ link, key, from, to, state, isSelected, isTold: isLabelled }) => {
    const rank = key === hovered.value || isSelected ? 2 : Number(isLabelled)
    const lines = [
      link.unstableText ?? null,
      state === 'up' ? (link.lagText ?? null) : null,
      props.showRtt && rank > 0 && state === 'up' ? link.rttText : null,
    ].filter((text) => text !== null)
    return lines.length === 0 || state === 'gone' ? [] : [{ key, from, to, lines, rank, shares: SHARES }]
  })
  return placeLabels(
    candidates.sort((one, other) => other.rank - one.rank),
    [...props.points.values()],
    props.nodeRadius + 6,
    props.centre,
  )
})
</script>

<template>
  <g class="links">
    <g
      v-for="{
        link,
        key,
        from,
        to,
        ends,
        state,
        weight,
        isLed: isReplicationLink,
        isAside,
        isSelected,
        arrow,
      } of halves"
      :key="key"
      class="half"
      :class="[
        state,
        {
          led: isReplicationLink,
          aside: isAside,
          faulted: link.faulted,
          unstable: link.unstableText,
          selected: isSelected,
        },
      ]"
      :data-link="key"
      @click.stop="emit('select', link.from, link.to)"
      @contextmenu="emit('menu', link.from, link.to)"
      @pointerenter="hovered = key"
      @pointerleave="hovered = null"
    >
      <title v-if="key === hovered">{{ link.description }}</title>
      <line class="reach" v-bind="ends" />
      <line class="wire" v-bind="ends" :stroke-width="weight" />
      <path v-if="arrow" class="arrow" :d="MESSAGE_SHAPE" :transform="arrow" />
      <g v-if="state === 'down'" class="break" :transform="`translate(${(from.x + to.x) / 2} ${(from.y + to.y) / 2})`">
        <circle r="8" /><path d="M-3.5 -3.5L3.5 3.5M-3.5 3.5L3.5 -3.5" />
      </g>
    </g>
    <text
      v-for="text of texts"
      :key="text.key"
      class="label"
      :data-label="text.key"
      text-anchor="middle"
      :y="text.top - 3"
    >
      <tspan v-for="(line, index) of text.lines" :key="index" :x="text.left + text.width / 2" :dy="LINE_PX">{{
        line
      }}</tspan>
    </text>
  </g>
</template>

<style scoped>
.reach {
  stroke: transparent;
  stroke-width: 16;
  pointer-events: stroke;
}
.wire {
  stroke: var(--line-control);
  stroke-linecap: butt;
  pointer-events: none;
}
.led .wire {
  stroke: var(--text-3);
}
.arrow {
  fill: var(--text-3);
}
.aside .wire {
  stroke: var(--line-strong);
}
.aside.up:not(:hover, .selected) .wire {
  opacity: 0.55;
}
.gone .wire {
  stroke: var(--line-strong);
  stroke-dasharray: 2 6;
  stroke-width: 1;
}
.half {
  cursor: pointer;
}
.half:hover .wire {
  stroke: var(--text-1);
}
.unknown .wire {
  stroke: var(--state-unknown);
  stroke-dasharray: 1 5;
}
.down .wire {
  stroke: var(--state-lost);
  stroke-dasharray: 5 6;
  stroke-width: 1.5;
}
.faulted.up .wire {
  stroke: var(--state-risk);
  stroke-dasharray: 9 3;
}
.unstable.up .wire {
  stroke: var(--state-risk);
  stroke-dasharray: 10 3 2 3;
}
.selected .wire {
  stroke: var(--focus);
}
.selected .reach {
  stroke: color-mix(in srgb, var(--focus) 16%, transparent);
}
.break circle {
  fill: var(--surface-2);
  stroke: var(--state-lost);
  stroke-width: 1.6;
}
.break path {
  stroke: var(--state-lost);
  stroke-width: 2;
  stroke-linecap: round;
}
.label {
  font-size: 11px;
  fill: var(--text-2);
  paint-order: stroke;
  stroke: var(--surface-1);
  stroke-width: 4px;
  stroke-linejoin: round;
  pointer-events: none;
}
</style>
