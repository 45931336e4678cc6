<script setup lang="ts">
/** A progress bar; indeterminate without a value. */
import { computed } from 'vue'

const props = withDefaults(defineProps<{ label: string; value?: number | null; max?: number }>(), {
  value: null,
  max: 1,
})
const share = computed(() => (props.value === null ? null : Math.min(1, Math.max(0, props.value / props.max))))
</script>

<template>
  <div
    class="progress"
    role="progressbar"
    :aria-label="label"
    :aria-valuenow="value ?? undefined"
    aria-valuemin="0"
    :aria-valuemax="max"
  >
    <div
      class="bar"
      :class="{ open: share === null }"
      :style="share === null ? undefined : { width: `${share * 100}%` }"
    />
  </div>
</template>

<style scoped>
.progress {
  height: 4px;
  border-radius: var(--radius-round);
  background: var(--surface-pressed);
  overflow: hidden;
}
.bar {
  height: 100%;
  background: var(--accent);
  border-radius: inherit;
  transition: width 160ms;
}
.bar.open {
  width: 35%;
  animation: slide 1.4s ease-in-out infinite;
}
@keyframes slide {
  from {
    transform: translateX(-110%);
  }
  to {
    transform: translateX(300%);
  }
}
@media (prefers-reduced-motion: reduce) {
  .bar.open {
    width: 100%;
    opacity: 0.45;
  }
}
</style>
