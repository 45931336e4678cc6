<script setup lang="ts">
/** Unlocks the saved passwords, or sets their passphrase. */
import { computed, ref } from 'vue'
import { PASSPHRASE_CHARACTERS_MIN } from '#contract/secrets'
import { useConsole, useSystem } from '../../composables'
import { Button, Field, Notice, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'
import FormDialog from '../editing/FormDialog.vue'

const emit = defineEmits<{ done: []; close: [] }>()
const client = useConsole()
const wasLocked = useSystem().status?.passphrase === 'locked'
const isNew = ref(!wasLocked)
const passphrase = ref('')
const repeated = ref('')
const isSubmitted = ref(false)
const differs = computed(() => isNew.value && repeated.value !== passphrase.value)
function send() {
  isSubmitted.value = isNew.value
  if (differs.value) return null
  return client.call(isNew.value ? 'secrets.setPassphrase' : 'secrets.unlock', { passphrase: passphrase.value })
}
</script>

<template>
  <FormDialog
    :key="String(isNew)"
    :title="isNew ? tr`Set a passphrase` : tr`Unlock`"
    :description="
      isNew
        ? tr`Quorate encrypts all saved passwords with this passphrase, and asks for it once at each start.`
        : tr`Saved passwords are locked. Clusters and receivers that need a password will not work until you unlock the passwords.`
    "
    :action="isNew ? tr`Save` : tr`Unlock`"
    :danger="isNew && wasLocked"
    :disabled="passphrase === ''"
    :send="send"
    @done="emit('done')"
    @close="emit('close')"
  >
    <Notice v-if="isNew && wasLocked" severity="warning">{{
      tr`Setting a new passphrase will discard the saved passwords. You will be asked to enter them again.`
    }}</Notice>
    <Field :label="tr`Passphrase`" :hint="isNew ? tr`At least ${PASSPHRASE_CHARACTERS_MIN} characters.` : undefined">
      <TextInput v-model="passphrase" type="password" autocomplete="new-password" :maxlength="1024" />
    </Field>
    <Field
      v-if="isNew"
      :label="tr`Repeat the passphrase`"
      :error="isSubmitted && differs ? tr`The passphrases do not match.` : null"
    >
      <TextInput v-model="repeated" type="password" autocomplete="new-password" :maxlength="1024" />
    </Field>
    <template #buttons>
      <Button v-if="!isNew" @press="isNew = true">{{ tr`Forgot the passphrase?` }}</Button>
    </template>
  </FormDialog>
</template>
