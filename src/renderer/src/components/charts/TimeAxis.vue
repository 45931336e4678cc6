<script setup lang="ts">
/** Shared time axis below charts that have no axis of their own. */
import { computed } from 'vue'
import { tickStepMs, tickText, timeTicks } from '../../composables/charts/axis'
import { fractionOf, type TimeRange } from '../../composables/charts/range'

const props = defineProps<{ range: TimeRange; ticksMax: number; locale: string }>()
const ticks = computed(() => {
  const {
    range,
    range: { fromMs, toMs },
    ticksMax,
    locale,
  } = props
  return timeTicks(fromMs, toMs, ticksMax, new Date(toMs).getTimezoneOffset()).map((atMs) => ({
    atMs,
    share: fractionOf(range, atMs),
    text: tickText(atMs, tickStepMs(toMs - fromMs, ticksMax), locale),
  }))
})
</script>

<template>
  <div class="time-axis" aria-hidden="true">
    <span
      v-for="{ atMs, share, text } of ticks"
      :key="atMs"
      :style="{ left: `clamp(${text.length / 2}ch, ${share * 100}%, 100% - ${text.length / 2}ch)` }"
      >{{ text }}</span
    >
  </div>
</template>

<style scoped>
.time-axis {
  position: relative;
  height: 18px;
  font-size: var(--text-s);
  color: var(--text-3);
}
span {
  position: absolute;
  translate: -50%;
  white-space: nowrap;
}
</style>
