<script setup lang="ts">
/**
 * Swimlanes of roles and epochs: role as pattern, epoch as hue and number, elections as marks, unreachable periods as
 * gaps.
 */
import { computed, ref, useId, useTemplateRef } from 'vue'
import { ROLE_LABELS } from '#contract/field-labels'
import { axisText, clockText, tickStepMs, timeTicks } from '../../composables/charts/axis'
import { contains } from '../../composables/charts/range'
import { usePeriodSelection } from '../../composables/charts/usePeriodSelection'
import { useElementSize } from '../../ui/drawing/element-size'
import { EPOCH_HUES, epochColour } from '../../ui/epoch'
import { isUnknown, type Epoch, type Measured, type ReplicationRoute } from '#core/observation'
import { epochNumber, formatEpoch } from '../../composables/epoch/epoch'
import { useMessageFormatter } from '../../composables/message/useMessageFormatter'
import {
  epochText,
  spanKindOf,
  nextChange,
  spanAt,
  type Lane,
  type LaneSpan,
  type TimeRange,
} from '../../composables/consensus/lanes'
import { namesWidthPx } from '../../composables/format/names'
import { PLACE_LABELS } from '../../composables/labels/members'
import { labelIn, locale, tr } from '../../ui/i18n'
import { CONSENSUS_KIND_LABELS, consensusMarkLabels } from './labels'

const props = defineProps<{
  lanes: readonly Lane[]
  range: TimeRange
  momentMs: number | null
  pending: boolean
  /** Before this time the lanes repeat those of another timeline, and are dimmed. */
  forkMs?: number | undefined
  /** Another timeline is stacked below and shows the axis for both. */
  stacked?: boolean
  /** The time is that of a simulation, so no period can be selected. */
  ownTime?: boolean
  /** The part of a long range that the lanes cover. Outside it, only `elections` are known. */
  replayed?: TimeRange
  elections?: readonly { readonly atMs: number; readonly nodeId: string | null; readonly text: string }[]
  /** Primary-backup and chain replication have their own role names. */
  route?: ReplicationRoute | undefined
}>()
const emit = defineEmits<{ seek: [atMs: number] }>()
const formatMessage = useMessageFormatter()

const LANE = 40
const AXIS = 22
const root = useTemplateRef<HTMLElement>('root')
const size = useElementSize(root)
const NARROW_PX = 560
/** Width of the member names left of the lanes. */
const nameColumnPx = computed(() =>
  size.value.width < NARROW_PX ? 52 : Math.max(96, namesWidthPx(props.lanes.map(({ name }) => name)) + 12),
)
const id = useId()
const cursorMs = ref<number | null>(null)
const laneAt = ref(0)
const selection = usePeriodSelection((atMs) => emit('seek', atMs), !props.ownTime)

const width = computed(() => Math.max(120, size.value.width - nameColumnPx.value - 8))
const height = computed(() => props.lanes.length * LANE + AXIS)
const spanMs = computed(() => Math.max(1, props.range.toMs - props.range.fromMs))
const xOf = (atMs: number): number => nameColumnPx.value + ((atMs - props.range.fromMs) / spanMs.value) * width.value
const isReplayed = (atMs: number): boolean => contains(props.replayed ?? props.range, atMs)
const otherElections = computed(() =>
  (props.elections ?? []).filter(({ atMs }) => contains(props.range, atMs) && !isReplayed(atMs)),
)
const selected = computed(() => {
  const period = selection.shown.value
  if (!period || period.toMs <= props.range.fromMs || period.fromMs >= props.range.toMs) return null
  const x = xOf(within(period.fromMs))
  return { x, width: Math.max(1, xOf(within(period.toMs)) - x) }
})
const ticks = computed(() => {
  const max = Math.max(2, width.value / 84)
  const step = tickStepMs(spanMs.value, max)
  return timeTicks(props.range.fromMs, props.range.toMs, max, new Date(props.range.toMs).getTimezoneOffset())
    .map((atMs) => ({ atMs, x: xOf(atMs), text: axisText(atMs, step, locale.value) }))
    .filter((tick) => tick.x < nameColumnPx.value + width.value - 16)
})

/** Narrower spans are not drawn. A leader term is at least `LEADING_MIN_PX` wide, so that short ones stay visible. */
const VISIBLE_MIN_PX = 0.5
const LEADING_MIN_PX = 2
interface Bar {
  readonly key: string
  readonly x: number
  readonly width: number
  readonly kind: ReturnType<typeof spanKindOf>
  readonly hue: string
  readonly hueIndex: number
  readonly text: string | null
}
function barOf(span: LaneSpan, index: number, before: LaneSpan | undefined): Bar | null {
  const kind = spanKindOf(span)
  const wide = (span.end - span.start) * width.value
  if (wide < VISIBLE_MIN_PX && kind !== 'leading' && kind !== 'candidate') return null
  const shown = Math.max(wide, kind === 'leading' || kind === 'candidate' ? LEADING_MIN_PX : 0)
  const epoch = epochText(span.fence)
  const isNew = !before || epochText(before.fence) !== epoch || spanKindOf(before) !== kind
  const label = epoch !== null && isNew && shown > epoch.length * 7 + 12 ? epoch : null
  return {
    key: `${span.fromMs}-${index}`,
    x: nameColumnPx.value + span.start * width.value,
    width: shown,
    kind,
    text: label,
    hue: isUnknown(span.fence) ? 'var(--state-unknown)' : epochColour(epochNumber(span.fence)),
    hueIndex: isUnknown(span.fence) ? 0 : Number(epochNumber(span.fence) % BigInt(EPOCH_HUES)) + 1,
  }
}
const drawn = computed(() =>
  props.lanes.map((lane) => ({
    ...lane,
    bars: lane.spans.map((span, index) => barOf(span, index, lane.spans[index - 1])).filter((bar) => bar !== null),
  })),
)

/** Formats an epoch with its kind: term 7, ballot 7.n2, view 3. */
function epochLabel(measuredEpoch: Measured<Epoch>): string {
  return isUnknown(measuredEpoch)
    ? '–'
    : `${formatMessage({ key: `fence.${measuredEpoch.kind}`, parameters: {} })} ${formatEpoch(measuredEpoch)}`
}
function describe(lane: Lane, atMs: number): string {
  const span = spanAt(lane, atMs)
  if (!span) return isReplayed(atMs) ? tr`${lane.name}: no data` : tr`${lane.name}: zoom in to see its role`
  const epoch = epochText(span.fence)
  const kind = spanKindOf(span)
  const hasRouteRole = props.route !== undefined && kind !== 'candidate' && span.role !== 'witness'
  const role =
    kind === 'stopped' || kind === 'unreachable' || kind === 'unknown' || isUnknown(span.role)
      ? labelIn(CONSENSUS_KIND_LABELS, kind)
      : hasRouteRole
        ? labelIn(PLACE_LABELS[props.route], kind)
        : labelIn(ROLE_LABELS, span.role)
  return epoch === null ? `${lane.name}: ${role}` : tr`${lane.name}: ${role}, ${epochLabel(span.fence)}`
}
const readings = computed(() =>
  cursorMs.value === null ? [] : props.lanes.map((lane) => describe(lane, cursorMs.value ?? 0)),
)
const valueText = computed(() => {
  const at = cursorMs.value ?? props.momentMs ?? props.range.toMs
  const lane = props.lanes[laneAt.value]
  return `${clockText(at, locale.value, spanMs.value)}. ${lane ? describe(lane, at) : ''}`
})
const isNearCursor = ({ atMs }: { readonly atMs: number }): boolean =>
  Math.abs(atMs - (cursorMs.value ?? Infinity)) < (spanMs.value / width.value) * 5
const nearCursor = computed(() =>
  props.lanes.flatMap((lane) => lane.marks.filter(isNearCursor).map((mark) => ({ ...mark, name: lane.name }))),
)

const within = (atMs: number): number => Math.round(Math.min(props.range.toMs, Math.max(props.range.fromMs, atMs)))
/** Beside the lanes, it lies outside the range. */
function timeOf({ clientX }: MouseEvent): number {
  const x = clientX - (root.value?.getBoundingClientRect().left ?? 0) - nameColumnPx.value
  return Math.round(props.range.fromMs + (x / width.value) * spanMs.value)
}
function onMove(event: PointerEvent): void {
  const atMs = timeOf(event)
  cursorMs.value = contains(props.range, atMs) ? atMs : null
  selection.drag(event, within(atMs))
}
function leave(): void {
  selection.end()
  cursorMs.value = null
}
function onKey(event: KeyboardEvent): void {
  const at = cursorMs.value ?? props.momentMs ?? props.range.toMs
  const direction = event.key === 'ArrowLeft' ? -1 : event.key === 'ArrowRight' ? 1 : null
  const moveTo = (atMs: number): void => selection.move(event, at, (cursorMs.value = within(atMs)))
  if (direction !== null)
    moveTo(event.shiftKey ? at + (direction * spanMs.value) / 100 : (nextChange(props.lanes, at, direction) ?? at))
  else if (event.key === 'ArrowDown') laneAt.value = Math.min(props.lanes.length - 1, laneAt.value + 1)
  else if (event.key === 'ArrowUp') laneAt.value = Math.max(0, laneAt.value - 1)
  else if (event.key === 'Home') moveTo(props.range.fromMs)
  else if (event.key === 'End') moveTo(props.range.toMs)
  else if (event.key === 'Enter') emit('seek', at)
  else if (event.key === 'Escape') {
    cursorMs.value = null
    selection.clear()
  } else return
  event.preventDefault()
  event.stopPropagation()
}
</script>

<template>
  <div ref="root" class="timeline" :class="{ pending, stacked }">
    <svg
      class="lanes"
      :height="height"
      width="100%"
      role="slider"
      tabindex="0"
      :aria-label="
        tr`Epoch timeline. Use the left and right arrow keys to move between changes, up and down to move between members, and Enter to go to that moment.`
      "
      :aria-valuemin="range.fromMs"
      :aria-valuemax="range.toMs"
      :aria-valuenow="cursorMs ?? momentMs ?? range.toMs"
      :aria-valuetext="valueText"
      @pointerdown="selection.press($event, within(timeOf($event)))"
      @pointermove="onMove"
      @pointerup="selection.end"
      @pointerleave="leave"
      @click="selection.click(cursorMs)"
      @keydown="onKey"
      @keyup="$event.shiftKey || selection.end()"
      @blur="leave"
    >
      <defs>
        <pattern
          v-for="hue of EPOCH_HUES"
          :id="`${id}-${hue}`"
          :key="hue"
          width="6"
          height="6"
          patternUnits="userSpaceOnUse"
          patternTransform="rotate(45)"
        >
          <rect width="3" height="6" :style="{ fill: `var(--epoch-${hue})` }" />
        </pattern>
      </defs>
      <g class="axis">
        <g v-for="tick of ticks" :key="tick.atMs">
          <line :x1="tick.x" :x2="tick.x" y1="0" :y2="height - AXIS" />
          <text v-if="!stacked" :x="tick.x" :y="height - 6" text-anchor="middle">{{ tick.text }}</text>
        </g>
      </g>
      <g
        v-for="(lane, index) of drawn"
        :key="lane.nodeId"
        class="lane"
        :class="{ current: index === laneAt }"
        :transform="`translate(0 ${index * LANE})`"
      >
        <text class="name" x="0" :y="LANE / 2 + 4">{{ lane.name }}</text>
        <line class="base" :x1="nameColumnPx" :x2="nameColumnPx + width" :y1="LANE / 2" :y2="LANE / 2" />
        <g v-for="bar of lane.bars" :key="bar.key" :class="bar.kind" :style="{ '--hue': bar.hue }">
          <rect
            v-if="bar.kind === 'leading'"
            :x="bar.x"
            :width="bar.width"
            y="7"
            :height="LANE - 14"
            rx="2"
            class="solid"
          />
          <rect
            v-else-if="bar.kind === 'candidate'"
            :x="bar.x"
            :width="bar.width"
            y="7"
            :height="LANE - 14"
            class="hatched"
            :fill="bar.hueIndex ? `url(#${id}-${bar.hueIndex})` : 'none'"
          />
          <rect
            v-else-if="bar.kind === 'following'"
            :x="bar.x"
            :width="bar.width"
            :y="LANE / 2 - 4"
            height="8"
            class="thin"
          />
          <line
            v-else-if="bar.kind === 'learning'"
            :x1="bar.x"
            :x2="bar.x + bar.width"
            :y1="LANE / 2"
            :y2="LANE / 2"
            class="dashes"
          />
          <line
            v-else-if="bar.kind === 'unreachable' || bar.kind === 'stopped'"
            :x1="bar.x"
            :x2="bar.x + bar.width"
            :y1="LANE / 2"
            :y2="LANE / 2"
            :class="bar.kind === 'stopped' ? 'stopped' : 'silent'"
          />
          <line v-else :x1="bar.x" :x2="bar.x + bar.width" :y1="LANE / 2" :y2="LANE / 2" class="dots" />
          <text
            v-if="bar.text"
            class="term"
            :class="{ inside: bar.kind === 'leading' }"
            :x="bar.x + 5"
            :y="bar.kind === 'leading' ? LANE / 2 + 4 : LANE / 2 - 7"
          >
            {{ bar.text }}
          </text>
        </g>
        <g
          v-for="mark of lane.marks"
          :key="`${mark.kind}${mark.atMs}`"
          class="mark"
          :class="mark.kind"
          :transform="`translate(${xOf(mark.atMs)} 0)`"
        >
          <path v-if="mark.kind === 'leader-elected'" d="M0 7L-4.5 0H4.5Z" />
          <path v-else-if="mark.kind === 'election-started'" d="M0 0L4 4L0 8L-4 4Z" />
          <path v-else d="M-3.5 33L3.5 40M-3.5 40L3.5 33" />
        </g>
        <g
          v-for="{ atMs } of otherElections.filter(({ nodeId }) => nodeId === lane.nodeId)"
          :key="atMs"
          class="mark leader-elected"
          :transform="`translate(${xOf(atMs)} 0)`"
        >
          <path d="M0 7L-4.5 0H4.5Z" />
        </g>
      </g>
      <rect v-if="selected" class="selected" v-bind="selected" :height="height - AXIS" />
      <g v-if="forkMs !== undefined" class="fork">
        <rect :x="nameColumnPx" :width="xOf(forkMs) - nameColumnPx" :height="height - AXIS" />
        <path :d="`M${xOf(forkMs)} 0V${height - AXIS}`" />
      </g>
      <line
        v-if="momentMs !== null && momentMs >= range.fromMs && momentMs <= range.toMs"
        class="moment"
        :x1="xOf(momentMs)"
        :x2="xOf(momentMs)"
        y1="0"
        :y2="height - AXIS"
      />
      <line
        v-if="cursorMs !== null"
        class="cursor"
        :x1="xOf(cursorMs)"
        :x2="xOf(cursorMs)"
        y1="0"
        :y2="height - AXIS"
      />
    </svg>
    <p class="readout" aria-hidden="true" :style="{ paddingLeft: `${nameColumnPx}px` }">
      <template v-if="cursorMs !== null">
        <b>{{ clockText(cursorMs, locale, spanMs) }}</b
        ><span v-for="reading of readings" :key="reading">{{ reading }}</span>
        <em v-for="mark of nearCursor" :key="`${mark.kind}${mark.atMs}${mark.nodeId}`">{{
          labelIn(consensusMarkLabels({ name: mark.name, epoch: epochLabel(mark.fence) }), mark.kind)
        }}</em>
        <em v-for="{ atMs, text } of otherElections.filter(isNearCursor)" :key="atMs">{{ text }}</em>
      </template>
      <span v-else-if="!stacked" class="hint">{{ tr`Click to go to a time, or drag to select a period.` }}</span>
    </p>
  </div>
</template>

<style scoped>
.timeline {
  min-width: 0;
}
.pending .lane {
  opacity: 0.6;
}
.lanes {
  display: block;
  width: 100%;
  overflow: visible;
  cursor: crosshair;
  touch-action: pan-y;
  user-select: none;
  font-variant-numeric: tabular-nums;
}
.selected {
  fill: color-mix(in srgb, var(--accent) 10%, transparent);
  stroke: var(--accent);
}
.axis line {
  stroke: var(--line);
}
.axis text {
  font-size: 11px;
  fill: var(--text-3);
}
.name {
  font-size: 13px;
  font-weight: var(--weight-medium);
  fill: var(--text-1);
}
.lanes:focus-visible .current .name {
  text-decoration: underline;
}
.base {
  stroke: var(--line);
}
.solid {
  fill: var(--hue);
}
.hatched {
  stroke: var(--hue);
  stroke-width: 1;
}
.thin {
  fill: color-mix(in srgb, var(--hue) 42%, var(--surface-2));
}
.dashes {
  stroke: var(--hue);
  stroke-width: 5;
  stroke-dasharray: 8 4;
}
.silent {
  stroke: var(--state-lost);
  stroke-width: 1.5;
  stroke-dasharray: 2 5;
}
.stopped {
  stroke: var(--text-3);
}
.dots {
  stroke: var(--state-unknown);
  stroke-width: 1.5;
  stroke-dasharray: 1 6;
}
.term {
  font-size: 11px;
  font-weight: var(--weight-strong);
  fill: var(--hue);
  pointer-events: none;
}
.candidate .term {
  paint-order: stroke;
  stroke: var(--surface-2);
  stroke-width: 4px;
}
.term.inside {
  fill: var(--surface-2);
}
.mark path {
  fill: var(--text-1);
  stroke: none;
}
.election-started path {
  fill: var(--surface-2);
  stroke: var(--state-risk);
  stroke-width: 1.5;
}
.leader-lost path {
  stroke: var(--state-lost);
  stroke-width: 2;
  fill: none;
}
.fork rect {
  fill: var(--surface-2);
  opacity: 0.6;
}
.fork path {
  stroke: var(--text-1);
  stroke-width: 1.5;
  stroke-dasharray: 5 3;
}
.stacked .readout {
  min-height: 22px;
  margin-top: -22px;
}
.moment {
  stroke: var(--past);
  stroke-width: 1.5;
}
.cursor {
  stroke: var(--text-2);
  stroke-dasharray: 3 3;
  pointer-events: none;
}
.readout {
  display: flex;
  flex-wrap: wrap;
  gap: 0 var(--space-4);
  min-height: 2.9em;
  padding-top: var(--space-1);
  font-size: var(--text-s);
  color: var(--text-2);
}
.readout em {
  font-style: normal;
  font-weight: var(--weight-medium);
  color: var(--text-1);
}
.hint {
  color: var(--text-3);
}
</style>
