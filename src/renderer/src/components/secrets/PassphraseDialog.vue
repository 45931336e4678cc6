<script setup lang="ts">
/** Unlocks the saved passwords, or sets their passphrase. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { PASSPHRASE_CHARACTERS_MIN } from '#contract/secrets'
import { useConsole, useSystem } from '../../composables'
import { Button, Field, Notice, TextInput } from '../../ui'
import FormDialog from '../editing/FormDialog.vue'

const emit = defineEmits<{ done: []; close: [] }>()
const { t } = useI18n()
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
    :title="t(isNew ? 'passwords.set' : 'passwords.unlock')"
    :description="t(isNew ? 'passwords.setText' : 'passwords.locked')"
    :action="t(isNew ? 'passwords.save' : 'passwords.unlock')"
    :danger="isNew && wasLocked"
    :disabled="passphrase === ''"
    :send="send"
    @done="emit('done')"
    @close="emit('close')"
  >
    <Notice v-if="isNew && wasLocked" severity="warning">{{ t('passwords.discards') }}</Notice>
    <Field
      :label="t('passwords.passphrase')"
      :hint="isNew ? t('passwords.length', { n: PASSPHRASE_CHARACTERS_MIN }) : undefined"
    >
      <TextInput v-model="passphrase" type="password" autocomplete="new-password" :maxlength="1024" />
    </Field>
    <Field v-if="isNew" :label="t('passwords.repeat')" :error="isSubmitted && differs ? t('passwords.differ') : null">
      <TextInput v-model="repeated" type="password" autocomplete="new-password" :maxlength="1024" />
    </Field>
    <template #buttons>
      <Button v-if="!isNew" @press="isNew = true">{{ t('passwords.forgot') }}</Button>
    </template>
  </FormDialog>
</template>
