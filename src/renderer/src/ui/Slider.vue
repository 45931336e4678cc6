<script setup lang="ts">
/** A slider. `text` is what screen readers announce for the value. */
import { computed } from 'vue'
import { SliderRange, SliderRoot, SliderThumb, SliderTrack } from 'reka-ui'

const model = defineModel<number>({ required: true })
withDefaults(
  defineProps<{ label: string; min?: number; max?: number; step?: number; disabled?: boolean; text?: string }>(),
  { min: 0, max: 100, step: 1 },
)
const values = computed({
  get: () => [model.value],
  set: ([value]: number[]) => {
    if (value !== undefined) model.value = value
  },
})
</script>

<template>
  <SliderRoot v-model="values" class="slider" :min="min" :max="max" :step="step" :disabled="disabled">
    <SliderTrack class="track"><SliderRange class="range" /></SliderTrack>
    <SliderThumb class="thumb" :aria-label="label" :aria-valuetext="text" />
  </SliderRoot>
</template>

<style scoped>
.slider {
  position: relative;
  display: flex;
  align-items: center;
  width: 100%;
  height: 20px;
  touch-action: none;
  user-select: none;
}
.track {
  position: relative;
  flex: 1;
  height: 4px;
  border-radius: var(--radius-round);
  background: var(--surface-pressed);
}
.range {
  position: absolute;
  height: 100%;
  border-radius: inherit;
  background: var(--accent);
}
.thumb {
  display: block;
  width: 14px;
  height: 14px;
  border-radius: 50%;
  border: 2px solid var(--accent);
  background: var(--surface-2);
}
.thumb:focus-visible {
  border-radius: 50%;
  outline-offset: 2px;
}
.slider[data-disabled] {
  opacity: 0.5;
}
</style>
