<script setup lang="ts">
/** A text input; multi-line with `rows`. Use `mono` for addresses, keys and PEM text. */
import { useTemplateRef } from 'vue'
import { useField } from './field-context'

const model = defineModel<string>({ required: true })
withDefaults(
  defineProps<{
    label?: string
    type?: 'text' | 'password' | 'search'
    placeholder?: string
    mono?: boolean
    rows?: number
    autocomplete?: string
    maxlength?: number
  }>(),
  { type: 'text', autocomplete: 'off' },
)
defineEmits<{ enter: [] }>()
const field = useField()
const element = useTemplateRef<HTMLInputElement | HTMLTextAreaElement>('element')
defineExpose({ focus: () => element.value?.focus() })
</script>

<template>
  <textarea
    v-if="rows"
    :id="field?.id"
    ref="element"
    v-model="model"
    class="q-control"
    :class="{ mono }"
    :rows="rows"
    :placeholder="placeholder"
    :aria-label="label"
    :aria-describedby="field?.describedBy.value"
    :aria-invalid="field?.invalid.value || undefined"
    :required="field?.required.value"
    spellcheck="false"
    :maxlength="maxlength"
  />
  <input
    v-else
    :id="field?.id"
    ref="element"
    v-model="model"
    class="q-control"
    :class="{ mono }"
    :type="type"
    :placeholder="placeholder"
    :aria-label="label"
    :aria-describedby="field?.describedBy.value"
    :aria-invalid="field?.invalid.value || undefined"
    :aria-required="field?.required.value || undefined"
    spellcheck="false"
    :autocomplete="autocomplete"
    :maxlength="maxlength"
    @keydown.enter="$emit('enter')"
  />
</template>
