<script setup lang="ts">
/** The slowest response of every ten minutes under the timeout. Periods with a false suspicion are marked. */
import { computed } from 'vue'
import { present } from '#core/base'
import { TIMEOUT_BOUNDS_MS } from '#core/foresight'
import { tr } from '#renderer/ui/i18n'
import { formatFigure } from '../figure'
import type { PictureProps } from './props'

const props = defineProps<PictureProps>()
const [LEFT, WIDTH, BASELINE, HEIGHT] = [40, 600, 230, 190]
const periods = computed(() => (props.nowMs > 0 ? present(props.side.noisyDay, 'the side is a noisy day').periods : []))
const step = computed(() => WIDTH / periods.value.length)
const yOf = (ms: number): number => BASELINE - (HEIGHT * ms) / TIMEOUT_BOUNDS_MS.max
const timeoutLine = computed(() =>
  periods.value.map(({ timeoutMs }, index) => `${LEFT + (index + 1) * step.value},${yOf(timeoutMs)}`).join(' '),
)
const legend = computed(
  () =>
    tr`Line: timeout. Bars: slowest response. False suspicions: ${formatFigure(periods.value.reduce((sum, { suspicions }) => sum + suspicions, 0))}`,
)
</script>

<template>
  <div class="noisy-day">
    <svg viewBox="0 0 660 260" role="img" :aria-label="legend">
      <text :x="LEFT" y="18">{{ legend }}</text>
      <text v-for="n of [0, 1, 2]" :key="n" :x="LEFT - 6" :y="yOf(n * 1_000) + 4" text-anchor="end">
        {{ tr`${formatFigure(n)} s` }}
      </text>
      <rect
        v-for="({ slowestMs, suspicions }, index) of periods"
        :key="index"
        :class="{ wrong: suspicions > 0 }"
        :x="LEFT + index * step"
        :y="yOf(slowestMs)"
        :width="step - 1"
        :height="BASELINE - yOf(slowestMs)"
      />
      <polyline :points="timeoutLine" />
      <text v-for="hour of [0, 8, 16, 24]" :key="hour" :x="LEFT + (WIDTH * hour) / 24" y="250" text-anchor="middle">
        {{ hour }}:00
      </text>
    </svg>
  </div>
</template>

<style scoped>
.noisy-day {
  display: flex;
  flex: 1;
  align-items: center;
  justify-content: center;
  padding: var(--space-4);
  background: var(--surface-2);
}
svg {
  width: 100%;
  max-width: 760px;
}
rect {
  fill: var(--line-control);
}
.wrong {
  fill: var(--state-lost);
}
polyline {
  fill: none;
  stroke: var(--text-1);
  stroke-width: 2;
}
text {
  fill: currentcolor;
}
</style>
