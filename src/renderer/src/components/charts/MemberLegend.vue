<script setup lang="ts">
/** The colour of each member. Pressing one highlights its lines. */
import { tr } from '../../ui/i18n'

defineProps<{ members: readonly { id: string; name: string; colour: number; dashed: boolean }[] }>()
const highlighted = defineModel<string | null>({ required: true })
</script>

<template>
  <div class="member-legend" role="group" :aria-label="tr`Series`">
    <button
      v-for="{ id, name, colour, dashed } of members"
      :key="id"
      type="button"
      :aria-label="tr`Highlight ${name}`"
      :aria-pressed="highlighted === id"
      @click="highlighted = highlighted === id ? null : id"
    >
      <i :style="{ borderTop: `2px ${dashed ? 'dashed' : 'solid'} var(--series-${colour})` }" />{{ name }}
    </button>
  </div>
</template>

<style scoped>
.member-legend {
  display: flex;
  flex-wrap: wrap;
  justify-content: end;
  margin-left: auto;
}
button {
  display: flex;
  align-items: center;
  gap: 6px;
  height: var(--control-s);
  padding: 0 6px;
  border: 0;
  border-radius: var(--radius-s);
  background: none;
  color: var(--text-2);
  font-size: var(--text-s);
}
button:hover,
[aria-pressed='true'] {
  background: var(--surface-selected);
}
i {
  width: 14px;
}
</style>
