<script setup lang="ts">
/**
 * Slots as a ring with one lane per group. The centre shows the slot and owner of the key `sought`, or of the slot
 * under the pointer.
 */
import { computed, ref, useId } from 'vue'
import { isGroupUnavailable, isMoveFinished } from '#core/observe'
import { slotOf, SLOTS, slotsIn } from '#core/observation/slots'
import { useFormat } from '../../composables/format/format'
import {
  arcsOf,
  laneOf,
  lanesOf,
  pathOf,
  pointAt,
  RING,
  slotAt,
  type RingGroup,
  type RingMove,
} from '../../composables/shards/ring'
import { labelIn, tr } from '../../ui/i18n'
import { RING_LEGEND_LABELS } from './labels'

const props = withDefaults(
  defineProps<{ groups: readonly RingGroup[]; moves?: readonly RingMove[]; sought?: string }>(),
  { moves: () => [], sought: '' },
)
/** The group whose lane is highlighted. */
const lit = defineModel<number | null>('lit', { default: null })
const TICKS = Array.from({ length: 32 }, (_, at) => (at * SLOTS) / 32)
const LEGEND = ['owns', 'moves', 'comes', 'stopped'] as const
const format = useFormat()
const hatching = useId()
const hoveredSlot = ref<number | null>(null)
const owners = computed(
  () => new Map(props.groups.flatMap((group) => slotsIn(group.slots).map((slot) => [slot, group] as const))),
)
const searchedSlot = computed(() => (props.sought === '' ? null : slotOf(props.sought)))
const slot = computed(() => searchedSlot.value ?? hoveredSlot.value)
const owner = computed(() => owners.value.get(slot.value ?? -1))
const lanes = computed(() => lanesOf(props.groups, lit.value ?? owner.value?.id ?? null))
const arcs = computed(() => arcsOf(lanes.value, props.groups, props.moves))
const stopped = computed(() => new Set<number | null>(props.groups.filter(isGroupUnavailable).map(({ id }) => id)))
const note = computed(() => {
  const move = props.moves.find(
    (each) => !isMoveFinished(each) && each.to !== owner.value?.id && slotsIn(each.slots).includes(slot.value ?? -1),
  )
  if (owner.value && isGroupUnavailable(owner.value))
    return tr`Unavailable for reads and writes until the group has a leader again.`
  return move === undefined
    ? ''
    : move.state === 'waiting'
      ? tr`The slot will migrate to group ${move.to}.`
      : tr`The slot is migrating to group ${move.to}.`
})
const pin = computed(() => {
  const lane = owner.value && laneOf(lanes.value, owner.value.id)
  if (lane === undefined || slot.value === null) return null
  return {
    at: pointAt(slot.value + 0.5, (lane.outer + lane.inner) / 2),
    from: pointAt(slot.value + 0.5, RING.outer - RING.depthMax - 20),
  }
})
const summary = computed(() =>
  props.groups.map(({ id, slots }) => tr`Group ${id} owns ${slotsIn(slots).length} slots.`).join(' '),
)

function point(event: PointerEvent): void {
  const { left, top, width } = (event.currentTarget as Element).getBoundingClientRect()
  const [x = 0, y = 0] = [event.clientX - left, event.clientY - top].map(
    (offset) => ((2 * offset) / width - 1) * RING.half,
  )
  const radius = Math.hypot(x, y)
  hoveredSlot.value = radius <= RING.outer && radius >= (lanes.value.at(-1)?.inner ?? 0) ? slotAt(x, y) : null
  lit.value = owners.value.get(hoveredSlot.value ?? -1)?.id ?? null
}
function leave(): void {
  hoveredSlot.value = lit.value = null
}
</script>

<template>
  <figure class="ring">
    <div class="square">
      <svg
        :viewBox="`${-RING.half} ${-RING.half} ${2 * RING.half} ${2 * RING.half}`"
        role="img"
        :aria-label="summary"
        @pointermove="point"
        @pointerleave="leave"
      >
        <pattern :id="hatching" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect class="hatch" width="3.6" height="5" />
        </pattern>
        <g
          v-for="lane of lanes"
          :key="lane.group ?? 0"
          :class="{ lit: lane.group !== null && lane.group === lit, lost: stopped.has(lane.group) }"
        >
          <path class="lane" :d="pathOf(lane, 0, SLOTS)" />
          <text class="name" :y="-(lane.outer + lane.inner) / 2">{{ lane.group ?? tr`other` }}</text>
        </g>
        <path
          v-for="({ kind, path }, at) of arcs"
          :key="at"
          :class="kind"
          :d="path"
          :fill="kind === 'stopped' ? `url(#${hatching})` : undefined"
        />
        <g v-for="tick of TICKS" :key="tick">
          <path
            class="tick"
            :d="`M${Object.values(pointAt(tick, RING.outer + 4)).join(' ')}L${Object.values(pointAt(tick, RING.outer + (tick % 128 ? 7 : 11))).join(' ')}`"
          />
          <text v-if="tick % 128 === 0" class="number" v-bind="pointAt(tick, RING.outer + 27)">{{ tick }}</text>
        </g>
        <g v-if="pin" class="pin">
          <line :x1="pin.from.x" :y1="pin.from.y" :x2="pin.at.x" :y2="pin.at.y" />
          <circle :cx="pin.at.x" :cy="pin.at.y" r="6" />
        </g>
      </svg>
      <div class="middle" :aria-live="sought === '' ? 'off' : 'polite'">
        <template v-if="slot !== null">
          <small v-if="sought !== ''">{{ tr`slot ${slot}` }}</small>
          <b class="big">{{ sought === '' ? tr`slot ${slot}` : sought }}</b>
          <b v-if="owner" :class="{ lost: isGroupUnavailable(owner) }">{{ tr`owned by group ${owner.id}` }}</b>
          <small>{{ note }}</small>
        </template>
        <template v-else>
          <b class="big">{{ tr`${format.number(SLOTS)} slots` }}</b>
          <small>{{ groups.length === 1 ? tr`in 1 group` : tr`in ${groups.length} groups` }}</small>
        </template>
      </div>
    </div>
    <figcaption>
      <span v-for="kind of LEGEND" :key="kind"><i :class="kind" />{{ labelIn(RING_LEGEND_LABELS, kind) }}</span>
    </figcaption>
  </figure>
</template>

<style scoped>
.ring {
  display: grid;
  gap: var(--space-2);
  justify-items: center;
}
.square {
  position: relative;
  width: min(100%, var(--ring-size, 600px));
  aspect-ratio: 1;
  container-type: inline-size;
}
svg {
  width: 100%;
  height: 100%;
}
text {
  font-size: 14px;
  text-anchor: middle;
  dominant-baseline: central;
}
.name {
  fill: var(--text-1);
  font-weight: var(--weight-strong);
}
.number {
  fill: var(--text-3);
}
@container (max-width: 440px) {
  .number {
    font-size: 17px;
  }
  .name {
    font-size: 16px;
  }
}
.tick {
  stroke: var(--line-strong);
}
.lane {
  fill: var(--surface-hover);
}
.lost .lane {
  fill: var(--state-lost-soft);
}
.lit .lane {
  fill: color-mix(in srgb, var(--accent) 22%, var(--surface-2));
}
.lit .name {
  fill: var(--accent);
}
.lost .name,
.hatch {
  fill: var(--state-lost);
}
path.owns {
  fill: var(--text-3);
}
path.unknown {
  fill: var(--line-strong);
}
path.moves {
  fill: var(--accent);
}
path.leaves,
path.comes,
path.awaited {
  fill: var(--surface-2);
  stroke: var(--text-2);
  stroke-width: 1.2;
  stroke-dasharray: 3 2;
}
path.leaves {
  fill: var(--line-strong);
}
path.awaited {
  stroke: var(--accent);
}
.pin {
  fill: var(--surface-2);
  stroke: var(--text-1);
  stroke-width: 2;
}
.middle {
  position: absolute;
  inset: 31%;
  display: grid;
  place-content: center;
  gap: 2px;
  text-align: center;
  overflow: hidden;
  pointer-events: none;
}
b {
  font-weight: var(--weight-medium);
}
b.lost {
  color: var(--state-lost);
}
.big {
  max-height: 2.6em;
  overflow: hidden;
  overflow-wrap: anywhere;
  font-size: var(--figure-m);
  font-weight: var(--weight-strong);
  line-height: 1.3;
}
figcaption {
  display: flex;
  flex-wrap: wrap;
  justify-content: center;
  gap: var(--space-1) var(--space-4);
  color: var(--text-2);
  font-size: var(--text-s);
}
figcaption span {
  display: inline-flex;
  align-items: center;
  gap: 6px;
}
i {
  width: 16px;
  height: 10px;
  border-radius: 2px;
}
i.owns {
  background: var(--text-3);
}
i.moves {
  background: var(--accent);
}
i.comes {
  border: 1px dashed var(--text-2);
}
i.stopped {
  background: repeating-linear-gradient(135deg, var(--state-lost) 0 3px, transparent 3px 4.5px);
}
</style>
