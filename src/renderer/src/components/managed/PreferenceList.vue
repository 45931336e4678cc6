<script setup lang="ts">
/** Selects preferred leaders: click members in order of preference, and again to deselect. */
import { computed } from 'vue'
import { tr } from '../../ui/i18n'

const chosen = defineModel<readonly string[]>({ required: true })
const props = defineProps<{
  members: readonly string[]
  /** Maximum number of selected members. */ max: number
  disabled?: boolean
}>()

/** Includes preferred names that are not members yet, so that they can be seen and deselected. */
const names = computed(() => [...props.members, ...chosen.value.filter((name) => !props.members.includes(name))])
const priorityOf = (name: string): number => chosen.value.indexOf(name) + 1
const isFull = computed(() => chosen.value.length >= props.max)

function press(name: string): void {
  chosen.value = priorityOf(name) > 0 ? chosen.value.filter((each) => each !== name) : [...chosen.value, name]
}
const labelOf = (name: string): string => (priorityOf(name) > 0 ? tr`${name}, priority ${priorityOf(name)}` : name)
</script>

<template>
  <div class="preference" role="group" :aria-label="tr`Preferred leaders`">
    <button
      v-for="name of names"
      :key="name"
      type="button"
      class="member"
      :aria-pressed="priorityOf(name) > 0"
      :aria-label="labelOf(name)"
      :disabled="disabled || (isFull && priorityOf(name) === 0)"
      @click="press(name)"
    >
      <span v-if="priorityOf(name) > 0" class="place" aria-hidden="true">{{ priorityOf(name) }}</span>
      {{ name }}
    </button>
  </div>
</template>

<style scoped>
.preference {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1);
}
.member {
  display: inline-flex;
  align-items: center;
  gap: 6px;
  min-width: 44px;
  height: var(--control-m);
  padding: 0 10px;
  justify-content: center;
  border: 1px solid var(--line-control);
  border-radius: var(--radius-m);
  background: transparent;
  color: var(--text-2);
  font-variant-numeric: tabular-nums;
}
.member:hover:not(:disabled) {
  background: var(--surface-hover);
  color: var(--text-1);
}
.member[aria-pressed='true'] {
  background: var(--surface-2);
  color: var(--text-1);
  border-color: var(--accent);
  font-weight: var(--weight-medium);
}
.member:disabled {
  opacity: 0.5;
}
.place {
  display: grid;
  place-items: center;
  min-width: 16px;
  height: 16px;
  border-radius: var(--radius-round);
  background: var(--accent);
  color: var(--on-accent);
  font-size: 11px;
  line-height: 1;
}
</style>
