<script setup lang="ts">
/** A setting that is typed: saved when the field is left or with Enter, and only if it can be right. */
import { ref, watch } from 'vue'
import { Field, TextInput } from '../../ui'

const props = defineProps<{ label: string; hint: string; rule: string; pattern: RegExp }>()
const saved = defineModel<string>({ required: true })
const text = ref(saved.value)
const isWrong = ref(false)
watch(saved, (now) => (text.value = now))
function save(): void {
  isWrong.value = !props.pattern.test(text.value.trim())
  if (!isWrong.value) saved.value = text.value.trim()
}
</script>

<template>
  <Field :label="label" :hint="hint" :error="isWrong ? rule : ''"
    ><TextInput v-model="text" mono @change="save"
  /></Field>
</template>
