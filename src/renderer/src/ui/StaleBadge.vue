<script setup lang="ts">
/** What is beside it is old: it was true when last heard, and nothing newer is known. */
import { computed } from 'vue'
import { History } from 'lucide-vue-next'
import { useNow } from './ticking'
import { fill, spanText, useUiWords } from './words'

const props = defineProps<{ atMs: number; nowMs?: number | null }>()
const words = useUiWords()
const ticking = useNow()
const text = computed(() => {
  const age = spanText(
    Math.floor(Math.max(0, (props.nowMs ?? ticking.value) - props.atMs) / 1000) * 1000,
    words.value.units,
  )
  return fill(words.value.staleFor, { age: fill(words.value.ago, { age }) })
})
</script>

<template>
  <span class="stale"><History :size="12" aria-hidden="true" />{{ text }}</span>
</template>

<style scoped>
.stale {
  display: inline-flex;
  align-items: center;
  gap: 4px;
  padding: 1px 6px;
  border: 1px dashed var(--state-unknown);
  border-radius: var(--radius-s);
  color: var(--state-unknown);
  font-size: var(--text-s);
  white-space: nowrap;
}
</style>
