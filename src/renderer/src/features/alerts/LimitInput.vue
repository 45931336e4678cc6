<script setup lang="ts">
/** Edits the threshold of a rule in a suitable unit. */
import { computed } from 'vue'
import { NumberInput } from '../../ui'
import { findLabel } from '../../ui/i18n'
import { RULE_UNIT_LABELS } from './labels'
import { scaleOf, type Limit } from './limit-unit'

const props = defineProps<{ limit: Limit; label: string; disabled: boolean }>()
const emit = defineEmits<{ set: [value: number] }>()
/** The unit is stable while the user types or steps, so that the number does not jump. */
const scale = computed<ReturnType<typeof scaleOf>>((before) =>
  before !== undefined && Number.isInteger(props.limit.value / before.size) ? before : scaleOf(props.limit),
)
const timeUnit = computed(() => (['min', 's', 'ms'] as const).find((unit) => unit === scale.value.name))
</script>

<template>
  <NumberInput
    :model-value="Math.round((limit.value / scale.size) * 1000) / 1000"
    :label="label"
    :min="0"
    :max="limit.unit === 'share' ? 100 : undefined"
    :unit="findLabel(RULE_UNIT_LABELS, scale.name) ?? scale.name"
    :time-unit="timeUnit"
    :disabled="disabled"
    @update:model-value="emit('set', Number(($event * scale.size).toPrecision(15)))"
  />
</template>
