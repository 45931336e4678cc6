<script setup lang="ts">
/** A text setting. It is saved on blur or Enter, and only if it matches the pattern. */
import { ref, watch } from 'vue'
import { Field, TextInput } from '../../ui'

const props = defineProps<{
  label: string
  hint: string
  rule: string
  pattern: Pick<RegExp, 'test'>
  disabled?: boolean
}>()
const saved = defineModel<string>({ required: true })
const text = ref(saved.value)
const isInvalid = ref(false)
watch(saved, (now) => (text.value = now))
function save(): void {
  isInvalid.value = !props.pattern.test(text.value.trim())
  if (!isInvalid.value) saved.value = text.value.trim()
}
</script>

<template>
  <Field :label="label" :hint="hint" :error="isInvalid ? rule : ''"
    ><TextInput v-model="text" mono :disabled="disabled" @change="save"
  /></Field>
</template>
