<script setup lang="ts">
/** The track of the time bar: a slider over recorded time, with elections as ticks. */
import { computed, ref, useTemplateRef } from 'vue'
import { axisText } from '../../composables/charts/axis'
import { useElementSize } from '../../ui/drawing/element-size'
import { locale, tr } from '../../ui/i18n'
import { labelStepMs, labelTimes, momentAt, fractionOf, type TimeTick, type TimeWindow } from './time-scale'

const props = defineProps<{
  window: TimeWindow
  atMs: number
  live: boolean
  recordedFromMs: number
  ticks: readonly TimeTick[]
  gaps: readonly TimeWindow[]
  selection: TimeWindow | null
  label: string
  text: string
  clock: (atMs: number) => string
}>()
const emit = defineEmits<{ seek: [atMs: number]; live: []; step: [byMs: number] }>()
const LIVE_SHARE = 0.995
const LABELS_MAX = 9
const LABEL_WIDTH_PX = 76
const STEP_MS = 1_000
const PAGE_MS = 30_000
const track = useTemplateRef<HTMLElement>('track')
const size = useElementSize(track)
const labelsMax = computed(() => Math.max(1, Math.min(LABELS_MAX, Math.floor(size.value.width / LABEL_WIDTH_PX))))
const percent = (atMs: number): string => `${(fractionOf(props.window, atMs) * 100).toFixed(3)}%`
const shownTicks = computed(() =>
  props.ticks.filter((tick) => tick.atMs >= props.window.fromMs && tick.atMs <= props.window.toMs),
)
const shownGaps = computed(() =>
  props.gaps
    .map(({ fromMs, toMs }) => ({ fromMs: Math.max(fromMs, props.recordedFromMs), toMs }))
    .filter(({ fromMs, toMs }) => toMs - fromMs > STEP_MS),
)
const labels = computed(() =>
  labelTimes(props.window, labelsMax.value, -new Date(props.window.toMs).getTimezoneOffset() * 60_000).filter(
    (at) => fractionOf(props.window, at) > 0.02 && fractionOf(props.window, at) < 0.96,
  ),
)
const short = (atMs: number): string => axisText(atMs, labelStepMs(props.window, labelsMax.value), locale.value)
const dragging = ref(false)

function seek(event: PointerEvent): void {
  const box = track.value?.getBoundingClientRect()
  if (!box) return
  const share = (event.clientX - box.left) / box.width
  if (share >= LIVE_SHARE) emit('live')
  else emit('seek', Math.max(momentAt(props.window, share), props.recordedFromMs))
}
function press(event: PointerEvent): void {
  if (event.button !== 0) return
  dragging.value = true
  track.value?.setPointerCapture(event.pointerId)
  seek(event)
}
function onKey(event: KeyboardEvent): void {
  const steps: Readonly<Record<string, number>> = {
    ArrowLeft: -STEP_MS,
    ArrowDown: -STEP_MS,
    ArrowRight: STEP_MS,
    ArrowUp: STEP_MS,
    PageDown: -PAGE_MS,
    PageUp: PAGE_MS,
  }
  const by = steps[event.key]
  if (by !== undefined) emit('step', by * (event.shiftKey ? PAGE_MS / STEP_MS : 1))
  else if (event.key === 'Home') emit('seek', Math.max(props.window.fromMs, props.recordedFromMs))
  else if (event.key === 'End') emit('live')
  else return
  event.preventDefault()
}
</script>

<template>
  <div
    ref="track"
    class="track"
    :class="{ 'is-live': live, dragging }"
    role="slider"
    tabindex="0"
    :aria-label="label"
    :aria-valuetext="text"
    aria-orientation="horizontal"
    :aria-valuemin="Math.round(window.fromMs / 1000)"
    :aria-valuemax="Math.round(window.toMs / 1000)"
    :aria-valuenow="Math.round(Math.min(atMs, window.toMs) / 1000)"
    @pointerdown="press"
    @pointermove="dragging && seek($event)"
    @pointerup="dragging = false"
    @pointercancel="dragging = false"
    @keydown="onKey"
  >
    <span v-for="at in labels" :key="at" class="label" :style="{ left: percent(at) }" aria-hidden="true">{{
      short(at)
    }}</span>
    <span class="line" />
    <span class="recorded" :style="{ left: percent(recordedFromMs), right: '0' }" />
    <span
      class="past"
      :style="{ left: percent(recordedFromMs), width: `calc(${percent(atMs)} - ${percent(recordedFromMs)})` }"
    />
    <span
      v-for="{ fromMs, toMs } in shownGaps"
      :key="toMs"
      class="gap"
      :style="{ left: percent(fromMs), width: `calc(${percent(toMs)} - ${percent(fromMs)})` }"
      :title="tr`Not observed from ${clock(fromMs)} to ${clock(toMs)}`"
    />
    <span
      v-for="tick in shownTicks"
      :key="`${tick.atMs}${tick.text}`"
      class="tick"
      :style="{ left: percent(tick.atMs) }"
      :title="`${clock(tick.atMs)} ${tick.text}`"
      aria-hidden="true"
    />
    <span
      v-if="selection && selection.toMs > window.fromMs && selection.fromMs < window.toMs"
      class="selection"
      :style="{ left: percent(selection.fromMs), right: `calc(100% - ${percent(selection.toMs)})` }"
    />
    <span class="knob" :style="{ left: live ? '100%' : percent(atMs) }" />
  </div>
</template>

<style scoped>
.track {
  position: relative;
  height: 34px;
  touch-action: none;
  cursor: default;
}
.line,
.recorded,
.past {
  position: absolute;
  left: 0;
  right: 0;
  top: 12px;
  height: 3px;
  border-radius: 2px;
}
.line {
  background: var(--line);
}
.recorded {
  background: var(--line-strong);
}
.past {
  right: auto;
  background: var(--text-3);
}
.is-live .past {
  background: var(--state-ok);
  opacity: 0.55;
}
.gap {
  position: absolute;
  top: 10px;
  min-width: 2px;
  height: 7px;
  background: repeating-linear-gradient(135deg, var(--line-strong) 0 1px, var(--surface-0) 1px 4px);
}
.selection {
  position: absolute;
  top: 6px;
  height: 15px;
  border-inline: 1px solid var(--accent);
  background: color-mix(in srgb, var(--accent) 15%, transparent);
}
.label {
  position: absolute;
  bottom: -1px;
  transform: translateX(-50%);
  color: var(--text-3);
  font-size: 0.6875rem;
  line-height: 14px;
  white-space: nowrap;
  pointer-events: none;
}
.tick {
  position: absolute;
  top: 7px;
  width: 3px;
  height: 13px;
  margin-left: -1.5px;
  border-radius: 1px;
  background: var(--accent);
}
.knob {
  position: absolute;
  z-index: 1;
  top: 6px;
  width: 15px;
  height: 15px;
  margin-left: -7.5px;
  border: 3px solid var(--past);
  border-radius: 50%;
  background: var(--surface-2);
}
.is-live .knob {
  border-color: var(--state-ok);
}
.dragging .knob {
  transform: scale(1.15);
}
.track:focus-visible {
  outline-offset: 2px;
}
</style>
