<script setup lang="ts">
/** The time bar's controls of the range, with their keys and their entries in search. */
import { computed, defineAsyncComponent } from 'vue'
import { ChevronLeft, ChevronRight, ZoomIn, ZoomOut } from 'lucide-vue-next'
import { UNIT_MS } from '#core/base'
import { useCommands, useFormat, useKeys, useTime } from '../../composables'
import { tickText } from '../../composables/charts/axis'
import { lengthOf, RANGES_MS } from '../../composables/charts/range'
import { IconButton, Select } from '../../ui'
import { locale, tr } from '../../ui/i18n'

const isTyping = defineModel<boolean>('isTyping', { required: true })
const TimeDialog = defineAsyncComponent(() => import('./TimeDialog.vue'))
/** The ends of a range are named to about this share of its length, and from a day on by their dates. */
const PRECISION_SHARE = 1 / 2
const [format, time] = [useFormat(), useTime()]

const buttons = computed(() => [
  {
    id: 'earlier',
    text: tr`Pan to earlier`,
    keys: '[',
    icon: ChevronLeft,
    can: time.canPan(-1),
    run: () => time.pan(-1),
  },
  { id: 'zoomOut', text: tr`Zoom out`, keys: 'Shift+Z', icon: ZoomOut, can: time.canZoomOut, run: time.zoomOut },
  { id: 'zoomIn', text: tr`Zoom in`, keys: 'Z', icon: ZoomIn, can: true, run: time.zoomIn },
  { id: 'later', text: tr`Pan to later`, keys: ']', icon: ChevronRight, can: time.canPan(1), run: () => time.pan(1) },
])
const actions = () =>
  [
    ...buttons.value,
    { id: 'type', text: tr`Type a time…`, keys: 'T', run: () => (isTyping.value = true) },
    ...(time.selection
      ? [{ id: 'clear', text: tr`Clear the selected period`, keys: 'Escape', run: () => (time.selection = null) }]
      : []),
  ].map(({ id, text, keys, run }) => ({ id: `time.${id}`, keys, text, run: (): void => void run() }))
useKeys(() => tr`Time bar`, actions)
useCommands(() => actions().map((action) => ({ ...action, group: tr`Time bar` })))

const shownText = computed(() => {
  if (time.isLive) return format.value.span(time.rangeMs)
  const stepMs = lengthOf(time.range) >= UNIT_MS.d ? UNIT_MS.d : lengthOf(time.range) * PRECISION_SHARE
  const [from, to] = [time.range.fromMs, time.range.toMs].map((atMs) => tickText(atMs, stepMs, locale.value))
  return tr`${from ?? ''} to ${to ?? ''}`
})
const choice = computed<number | 'shown' | 'type'>({
  get: () => (time.isLive && RANGES_MS.includes(time.rangeMs) ? time.rangeMs : 'shown'),
  set(value) {
    if (typeof value === 'number') time.resize(value)
    else if (value === 'type') isTyping.value = true
  },
})
const choices = computed(() => [
  ...(choice.value === 'shown' ? [{ value: 'shown' as const, text: shownText.value }] : []),
  ...RANGES_MS.map((value) => ({ value, text: format.value.span(value) })),
  { value: 'type' as const, text: tr`Type a time…` },
])
</script>

<template>
  <div class="zoom">
    <span v-for="{ id, text, keys, icon, can, run } of buttons" :key="id" :class="[id, { advised: time.selection }]">
      <IconButton size="s" :label="text" :keys="keys" :disabled="!can" @press="run()"
        ><component :is="icon" :size="14"
      /></IconButton>
    </span>
  </div>
  <Select v-model="choice" class="range" size="s" :label="tr`Time range`" :options="choices" />
  <TimeDialog v-if="isTyping" @close="isTyping = false" />
</template>

<style scoped>
.zoom,
.zoom > span {
  display: flex;
}
.zoomIn.advised {
  border-radius: var(--radius-m);
  box-shadow: inset 0 0 0 1px var(--accent);
}
.range {
  flex: none;
  width: 156px;
}
@media (max-width: 1200px) {
  .zoom > :is(.earlier, .later) {
    display: none;
  }
}
@media (max-width: 900px) {
  .range {
    display: none;
  }
}
</style>
