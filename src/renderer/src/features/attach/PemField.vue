<script setup lang="ts">
/** Input for PEM text, pasted or loaded from a file, or for the path of a file that the console reads. */
import { ref } from 'vue'
import { openTextFile } from '../../bridge'
import { useToasts } from '../../composables'
import { Button, Field, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

const model = defineModel<string>({ required: true })
const props = defineProps<{ label: string; hint: string; error?: string | null }>()
const toasts = useToasts()
const fileName = ref<string | null>(null)
const PEM_CHARACTERS_MAX = 256 * 1024

async function choose(): Promise<void> {
  const result = await openTextFile(props.label, ['.pem', '.crt', '.cer', '.key', '.txt'])
  if (!result.ok) return toasts.fail(tr`Could not read the file`, result.error)
  if (result.value === null) return
  model.value = result.value.text
  fileName.value = result.value.name
}
</script>

<template>
  <div class="pem">
    <Field :label="label" :hint="fileName ? tr`Loaded ${fileName}.` : hint" :error="error">
      <TextInput v-model="model" mono :rows="2" :maxlength="PEM_CHARACTERS_MAX" placeholder="-----BEGIN" />
    </Field>
    <Button class="choose" size="s" @press="choose">{{ tr`Choose a file` }}</Button>
  </div>
</template>

<style scoped>
.pem {
  position: relative;
}
.choose {
  position: absolute;
  top: -3px;
  right: 0;
}
</style>
