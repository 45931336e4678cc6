<script setup lang="ts">
/**
 * The write rate of one run over time, scaled to its own peak. Faults are grey bands, and periods without writes are
 * red.
 */
import { computed } from 'vue'
import { BANDS, BUCKET_MS, COMPARED_MS, METERED_FROM_MS, type ComparisonMetrics } from '#managed/sim'

const props = defineProps<{ figures: ComparisonMetrics; hasFaults: boolean }>()
const points = computed(() => {
  const most = Math.max(1, ...props.figures.buckets)
  return props.figures.buckets
    .map((count, i) => `${METERED_FROM_MS + (i + 0.5) * BUCKET_MS},${37 - (33 * count) / most}`)
    .join(' ')
})
</script>

<template>
  <svg :viewBox="`0 0 ${COMPARED_MS} 40`" preserveAspectRatio="none" aria-hidden="true">
    <rect
      v-for="band of hasFaults ? BANDS : []"
      :key="band.name"
      :x="band.atMs"
      :width="band.untilMs - band.atMs"
      height="40"
      fill="var(--surface-pressed)"
    />
    <polyline :points="points" fill="none" stroke="var(--text-2)" vector-effect="non-scaling-stroke" />
    <rect
      v-for="pause of figures.pauses"
      :key="pause.atMs"
      :x="pause.atMs"
      y="36"
      :width="pause.untilMs - pause.atMs"
      height="4"
      fill="var(--state-lost)"
    />
  </svg>
</template>

<style scoped>
svg {
  display: block;
  width: 100%;
  height: 34px;
}
</style>
