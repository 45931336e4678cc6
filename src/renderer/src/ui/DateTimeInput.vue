<script setup lang="ts">
/**
 * A local date and a 24-hour time; the native control would follow the system's clock format. The model is
 * `2030-01-31T17:00`, or empty while the text is no such time.
 */
import { ref, watch } from 'vue'
import TextInput from './TextInput.vue'

const model = defineModel<string>({ required: true })
const typed = ref('')

function parse(text: string): string {
  const time = text
    .trim()
    .replace(/ +/, 'T')
    .replace(/T(\d):/, 'T0$1:')
  const atMs = Date.parse(`${time}Z`)
  return !Number.isNaN(atMs) && new Date(atMs).toISOString().slice(0, 16) === time ? time : ''
}
function edit(text: string): void {
  typed.value = text
  model.value = parse(text)
}
watch(
  model,
  (time) => {
    if (time !== parse(typed.value)) typed.value = time.replace('T', ' ')
  },
  { immediate: true },
)
</script>

<template>
  <TextInput
    :model-value="typed"
    placeholder="YYYY-MM-DD HH:MM"
    :aria-invalid="(typed !== '' && model === '') || undefined"
    @update:model-value="edit"
  />
</template>
