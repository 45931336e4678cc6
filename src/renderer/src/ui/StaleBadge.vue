<script setup lang="ts">
/** Marks data as stale, and shows how long ago it was last received. */
import { computed } from 'vue'
import { History } from 'lucide-vue-next'
import { useNow } from './clock'
import { tr } from './i18n'
import { spanText } from './span'

const props = defineProps<{ atMs: number; nowMs?: number | null }>()
const clockMs = useNow()
const text = computed(() => {
  const age = spanText(Math.floor(Math.max(0, (props.nowMs ?? clockMs.value) - props.atMs) / 1000) * 1000)
  return tr`Stale: last seen ${tr`${age} ago`}`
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
