<script setup lang="ts">
/**
 * Live-updating age of a timestamp. `nowMs` pins it to another moment (the time bar). The tooltip shows the exact time.
 */
import { computed } from 'vue'
import { useNow } from './clock'
import { interpolate, spanText, useUiMessages } from './messages'
import { dateFormat } from './intl'

const props = defineProps<{ atMs: number; nowMs?: number | null; plain?: boolean }>()
const uiMessages = useUiMessages()
const clockMs = useNow()
const ageMs = computed(() => Math.max(0, (props.nowMs ?? clockMs.value) - props.atMs))
const span = computed(() => spanText(Math.floor(ageMs.value / 1000) * 1000, uiMessages.value.units))
const text = computed(() =>
  ageMs.value < 1000
    ? uiMessages.value.now
    : props.plain
      ? span.value
      : interpolate(uiMessages.value.ago, { age: span.value }),
)
const exact = computed(() =>
  dateFormat(uiMessages.value.locale, { dateStyle: 'medium', timeStyle: 'medium' }).format(props.atMs),
)
</script>

<template>
  <time class="age" :datetime="new Date(atMs).toISOString()" :title="exact">{{ text }}</time>
</template>

<style scoped>
.age {
  white-space: nowrap;
  font-variant-numeric: tabular-nums;
}
</style>
