<script setup lang="ts">
/**
 * An epoch (term, ballot or view) as its number with one of eight hues. `word` is the label if it is not a term;
 * `shown` replaces the number if the epoch has another notation.
 */
import { computed } from 'vue'
import { epochColour } from './epoch'
import { tr } from './i18n'

const props = defineProps<{ value: bigint | number; word?: string; shown?: string; bare?: boolean }>()
const text = computed(() => props.word ?? tr`Term ${props.value}`)
</script>

<template>
  <span class="epoch" :style="{ '--hue': epochColour(value) }" :title="bare ? text : undefined">
    <span class="bar" aria-hidden="true" /><span v-if="bare" class="visually-hidden">{{ text }}</span
    ><span :aria-hidden="bare || undefined">{{ bare ? (shown ?? value) : text }}</span>
  </span>
</template>

<style scoped>
.epoch {
  display: inline-flex;
  align-items: center;
  gap: 5px;
  height: 18px;
  padding: 0 6px 0 0;
  border: 1px solid var(--line);
  border-radius: var(--radius-s);
  color: var(--hue);
  font-size: var(--text-s);
  font-weight: var(--weight-strong);
  line-height: 1;
  vertical-align: middle;
  white-space: nowrap;
  overflow: hidden;
}
.bar {
  width: 4px;
  height: 100%;
  background: var(--hue);
}
</style>
