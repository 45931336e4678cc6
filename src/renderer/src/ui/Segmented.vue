<script setup lang="ts" generic="Value extends string | number">
/** A segmented control: selects one of a few options, all visible. */
import type { Component } from 'vue'
import { RadioGroupItem, RadioGroupRoot } from 'reka-ui'

const model = defineModel<Value>({ required: true })
defineProps<{
  label: string
  options: readonly {
    readonly value: Value
    readonly text: string
    readonly icon?: Component
    readonly keys?: string
  }[]
  disabled?: boolean
}>()
const chosen = (value: unknown): void => {
  model.value = value as Value
}
</script>

<template>
  <RadioGroupRoot
    :model-value="model"
    class="segmented"
    :aria-label="label"
    orientation="horizontal"
    :disabled="disabled"
    @update:model-value="chosen"
  >
    <RadioGroupItem
      v-for="option in options"
      :key="option.value"
      :value="option.value"
      class="option"
      :title="option.keys && `${option.text} (${option.keys})`"
      :aria-keyshortcuts="option.keys"
    >
      <component :is="option.icon" v-if="option.icon" :size="13" aria-hidden="true" />{{ option.text }}
    </RadioGroupItem>
  </RadioGroupRoot>
</template>

<style scoped>
.segmented {
  display: inline-flex;
  padding: 2px;
  gap: 2px;
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-m);
  background: var(--surface-1);
}
.option {
  display: inline-flex;
  align-items: center;
  justify-content: center;
  gap: 5px;
  height: 22px;
  padding: 0 10px;
  border: 1px solid transparent;
  border-radius: var(--radius-s);
  background: transparent;
  color: var(--text-2);
  white-space: nowrap;
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.option:hover:not(:disabled) {
  color: var(--text-1);
}
.option[data-state='checked'] {
  background: var(--surface-2);
  color: var(--text-1);
  border-color: var(--line-control);
}
.option:disabled {
  color: var(--text-3);
}
.option:disabled[data-state='checked'] {
  background: var(--surface-pressed);
  border-color: var(--line);
}
</style>
