<script setup lang="ts">
/** Skeleton placeholder, shown only if loading takes noticeably long. */
import { tr } from './i18n'

withDefaults(defineProps<{ text?: string; rows?: number }>(), { rows: 4 })
const WIDTHS = [92, 74, 84, 61, 78, 68]
</script>

<template>
  <div class="loading" role="status" :aria-label="text ?? tr`Loading`">
    <div v-for="row in rows" :key="row" class="bar" :style="{ width: `${WIDTHS[(row - 1) % WIDTHS.length]}%` }" />
    <p v-if="text" class="faint">{{ text }}</p>
  </div>
</template>

<style scoped>
.loading {
  display: grid;
  gap: var(--space-3);
  padding: var(--space-4);
  animation: late 260ms steps(1, start) both;
}
.bar {
  height: 10px;
  border-radius: var(--radius-s);
  background: var(--surface-pressed);
}
@keyframes late {
  from {
    opacity: 0;
  }
  to {
    opacity: 1;
  }
}
</style>
