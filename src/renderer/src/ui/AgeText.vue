<script setup lang="ts">
/**
 * How long ago something was, ticking. `nowMs` holds it at another moment (the time bar). The exact time is in the
 * tooltip.
 */
import { computed } from 'vue'
import { useNow } from './ticking'
import { fill, spanText, useUiWords } from './words'
import { dateFormat } from './intl'

const props = defineProps<{ atMs: number; nowMs?: number | null; plain?: boolean }>()
const words = useUiWords()
const ticking = useNow()
const ageMs = computed(() => Math.max(0, (props.nowMs ?? ticking.value) - props.atMs))
const span = computed(() => spanText(Math.floor(ageMs.value / 1000) * 1000, words.value.units))
const text = computed(() =>
  ageMs.value < 1000 ? words.value.now : props.plain ? span.value : fill(words.value.ago, { age: span.value }),
)
const exact = computed(() =>
  dateFormat(words.value.locale, { dateStyle: 'medium', timeStyle: 'medium' }).format(props.atMs),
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
