<script setup lang="ts">
/** A number input with unit and limits; arrow keys step it. An empty field retains the last value. */
import { computed } from 'vue'
import { NumberFieldDecrement, NumberFieldIncrement, NumberFieldInput, NumberFieldRoot } from 'reka-ui'
import { Minus, Plus } from 'lucide-vue-next'
import { useField } from './field-context'
import { useUiMessages } from './messages'

const model = defineModel<number>({ required: true })
defineProps<{
  label?: string
  min?: number
  max?: number
  step?: number
  unit?: string
  disabled?: boolean
  ungrouped?: boolean
}>()
const UNGROUPED = { useGrouping: false }
const field = useField()
const uiMessages = useUiMessages()
const shown = computed({
  get: () => model.value,
  set: (value: number | undefined) => {
    if (value !== undefined && !Number.isNaN(value)) model.value = value
  },
})
</script>

<template>
  <NumberFieldRoot
    :id="field?.id"
    v-model="shown"
    class="number q-control"
    :min="min"
    :max="max"
    :step="step ?? 1"
    :disabled="disabled"
    :locale="uiMessages.locale"
    :step-snapping="false"
    :format-options="ungrouped ? UNGROUPED : undefined"
  >
    <NumberFieldInput
      class="input"
      :aria-label="label"
      :aria-describedby="field?.describedBy.value"
      :aria-invalid="field?.invalid.value || undefined"
    />
    <span v-if="unit" class="unit">{{ unit }}</span>
    <NumberFieldDecrement class="step" :aria-label="uiMessages.less"
      ><Minus :size="12" aria-hidden="true"
    /></NumberFieldDecrement>
    <NumberFieldIncrement class="step" :aria-label="uiMessages.more"
      ><Plus :size="12" aria-hidden="true"
    /></NumberFieldIncrement>
  </NumberFieldRoot>
</template>

<style scoped>
.number {
  padding-right: 2px;
  gap: 2px;
}
.number:focus-within {
  border-color: var(--focus);
  outline: 1px solid var(--focus);
  outline-offset: 0;
}
.input {
  flex: 1;
  width: 100%;
  min-width: 0;
  border: 0;
  padding: 0;
  background: transparent;
  text-align: right;
  font-variant-numeric: tabular-nums;
}
.input:focus-visible {
  outline: none;
}
.unit {
  color: var(--text-3);
  font-size: var(--text-s);
  padding: 0 var(--space-1);
  white-space: nowrap;
}
.step {
  display: grid;
  place-items: center;
  width: 22px;
  height: 22px;
  padding: 0;
  border: 0;
  border-radius: var(--radius-s);
  background: transparent;
  color: var(--text-2);
}
.step:hover:not(:disabled) {
  background: var(--surface-hover);
  color: var(--text-1);
}
.step:disabled {
  color: var(--line-control);
}
</style>
