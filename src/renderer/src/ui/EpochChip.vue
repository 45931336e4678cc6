<script setup lang="ts">
/**
 * An epoch (term, ballot, view): its number on one of eight hues. `word` names the kind where it is not a term; `shown`
 * stands for the number where it is written otherwise.
 */
import { computed } from 'vue'
import { epochColour } from './epoch'
import { fill, useUiWords } from './words'

const props = defineProps<{ value: bigint | number; word?: string; shown?: string; bare?: boolean }>()
const words = useUiWords()
const text = computed(() => fill(props.word ?? words.value.epoch, { term: String(props.value) }))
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
