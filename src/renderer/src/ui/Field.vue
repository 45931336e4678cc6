<script setup lang="ts">
/** A form field: label, slotted control, hint and error. The control gets its id from the field's context. */
import { computed, provide, useId } from 'vue'
import { FIELD } from './field-context'
import { tr } from './i18n'

const props = defineProps<{
  label: string
  hint?: string
  error?: string | null
  required?: boolean
  inline?: boolean
}>()
const id = useId()
const describedBy = computed(
  () => [props.hint && `${id}-hint`, props.error && `${id}-error`].filter(Boolean).join(' ') || undefined,
)
provide(FIELD, {
  id,
  describedBy,
  invalid: computed(() => Boolean(props.error)),
  required: computed(() => Boolean(props.required)),
})
</script>

<template>
  <div class="field" :class="{ inline, noted: hint || error }">
    <div class="head">
      <label :for="id">{{ label }}</label>
      <span v-if="required" class="required">{{ tr`required` }}</span>
    </div>
    <div class="control"><slot /></div>
    <p v-if="hint" :id="`${id}-hint`" class="hint">{{ hint }}</p>
    <p v-if="error" :id="`${id}-error`" class="error" role="alert">{{ error }}</p>
  </div>
</template>

<style scoped>
.field {
  display: grid;
  gap: var(--space-1);
  min-width: 0;
}
.field.inline {
  grid-template-columns: minmax(0, 1fr) auto;
  align-items: center;
  column-gap: var(--space-4);
}
.inline .hint,
.inline .error {
  grid-column: 1;
}
.inline .control {
  grid-column: 2;
  grid-row: 1;
}
.inline.noted .control {
  grid-row: 1 / span 2;
}
.head {
  display: flex;
  align-items: baseline;
  gap: var(--space-2);
}
label {
  font-weight: var(--weight-medium);
}
.required,
.hint {
  color: var(--text-3);
  font-size: var(--text-s);
}
.error {
  color: var(--state-lost);
  font-size: var(--text-s);
}
</style>
