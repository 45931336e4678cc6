<script setup lang="ts">
/** A number input with unit and limits; arrow keys step it. An empty field retains the last value. */
import { computed, ref, watch } from 'vue'
import { NumberFieldDecrement, NumberFieldIncrement, NumberFieldInput, NumberFieldRoot } from 'reka-ui'
import { Minus, Plus } from 'lucide-vue-next'
import { parseDuration, UNIT_MS, type DurationUnit } from '#core/base'
import { useField } from './field-context'
import { locale, tr } from './i18n'
import { spanText } from './span'

const model = defineModel<number>({ required: true })
const props = defineProps<{
  label?: string
  min?: number
  max?: number
  step?: number
  unit?: string
  /** The value is a duration in this unit, and may be typed in any: "1m 30s". */
  timeUnit?: DurationUnit | undefined
  disabled?: boolean
  ungrouped?: boolean
}>()
const UNGROUPED = { useGrouping: false }
const field = useField()
const shown = computed({
  get: () => model.value,
  set: (value: number | undefined) => {
    if (value !== undefined && !Number.isNaN(value)) model.value = value
  },
})

const error = ref<string | null>(null)
watch(model, () => (error.value = null))
const COMMIT_KEYS = ['Enter', 'ArrowUp', 'ArrowDown', 'PageUp', 'PageDown']

/** Takes a duration with units before the number field sees the event, since that would read only its digits. */
function commitDuration(event: Event): void {
  const { timeUnit, min = 0, max = Infinity } = props
  const input = event.target
  if (timeUnit === undefined || !(input instanceof HTMLInputElement)) return
  if (event instanceof KeyboardEvent && (event.isComposing || !COMMIT_KEYS.includes(event.key))) return
  error.value = null
  // The number field would clamp it, although it was probably meant in another unit.
  const isOutOfRange = input.value.trim() !== '' && (Number(input.value) < min || Number(input.value) > max)
  if (!isOutOfRange && /^[\d.,\s]*$/.test(input.value)) return
  event.stopPropagation()
  const ms = parseDuration(input.value, { bare: timeUnit, minMs: 0 })
  const value = ms.ok ? ms.value / UNIT_MS[timeUnit] : Number.NaN
  if (value >= min && value <= max) {
    input.value = String(value)
    input.dispatchEvent(new Event('input'))
    model.value = value
    return
  }
  event.preventDefault()
  const span = (count: number): string => spanText(count * UNIT_MS[timeUnit])
  error.value = ms.ok
    ? tr`Enter a value from ${span(min)} to ${span(max)}.`
    : tr`Enter a duration, such as 90 s or 5 min.`
}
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
    :locale="locale"
    :step-snapping="false"
    :format-options="ungrouped ? UNGROUPED : undefined"
    @beforeinput.capture="timeUnit && $event.stopPropagation()"
    @keydown.capture="commitDuration"
    @change.capture="commitDuration"
    @blur.capture="commitDuration"
  >
    <NumberFieldInput
      class="input"
      :aria-label="label"
      :aria-describedby="field?.describedBy.value"
      :aria-invalid="error !== null || field?.invalid.value || undefined"
    />
    <span v-if="unit" class="unit">{{ unit }}</span>
    <NumberFieldDecrement class="step" :aria-label="tr`Decrease`"
      ><Minus :size="12" aria-hidden="true"
    /></NumberFieldDecrement>
    <NumberFieldIncrement class="step" :aria-label="tr`Increase`"
      ><Plus :size="12" aria-hidden="true"
    /></NumberFieldIncrement>
    <span v-if="error" class="error" role="alert">{{ error }}</span>
  </NumberFieldRoot>
</template>

<style scoped>
.number {
  position: relative;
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
.error {
  position: absolute;
  top: calc(100% + 2px);
  right: 0;
  z-index: 1;
  padding: 0 var(--space-1);
  border-radius: var(--radius-s);
  background: var(--surface-1);
  color: var(--state-lost);
  font-size: var(--text-s);
  white-space: nowrap;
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
