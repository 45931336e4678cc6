<script setup lang="ts">
/**
 * Confirms an irreversible action. With `typeName` the user must type that name first; `held` disables confirmation.
 */
import { computed, ref, watch } from 'vue'
import {
  AlertDialogContent,
  AlertDialogDescription,
  AlertDialogOverlay,
  AlertDialogPortal,
  AlertDialogRoot,
  AlertDialogTitle,
} from 'reka-ui'
import { confirmsName } from '#core/base'
import Button from './Button.vue'
import Field from './Field.vue'
import { tr } from './i18n'
import TextInput from './TextInput.vue'

const open = defineModel<boolean>('open', { required: true })
const props = defineProps<{
  title: string
  description: string
  confirm: string
  typeName?: string
  held?: boolean
  busy?: boolean
  error?: string | null
}>()
const emit = defineEmits<{ confirm: []; cancel: [] }>()
const typed = ref('')
watch(open, () => (typed.value = ''))
const allowed = computed(
  () => !props.held && (props.typeName === undefined || confirmsName(typed.value.trim(), props.typeName)),
)
const confirmed = (): void => {
  if (allowed.value && !props.busy) emit('confirm')
}
const cancelled = (): void => {
  open.value = false
  emit('cancel')
}
</script>

<template>
  <AlertDialogRoot v-model:open="open">
    <AlertDialogPortal>
      <AlertDialogOverlay class="q-scrim" />
      <AlertDialogContent class="q-dialog danger">
        <div class="q-dialog-head"><AlertDialogTitle as="h2">{{ title }}</AlertDialogTitle></div>
        <AlertDialogDescription class="q-dialog-text">{{ description }}</AlertDialogDescription>
        <div class="q-dialog-body">
          <slot />
          <Field v-if="typeName !== undefined" :label="tr`Type “${typeName}” to confirm`" :error="error">
            <TextInput v-model="typed" mono @enter="confirmed" />
          </Field>
          <p v-else-if="error" class="error" role="alert">{{ error }}</p>
        </div>
        <div class="q-dialog-foot">
          <Button @press="cancelled">{{ tr`Cancel` }}</Button>
          <Button variant="danger" :disabled="!allowed" :busy="busy" @press="confirmed">{{ confirm }}</Button>
        </div>
      </AlertDialogContent>
    </AlertDialogPortal>
  </AlertDialogRoot>
</template>

<style scoped>
.error {
  color: var(--state-lost);
}
</style>
