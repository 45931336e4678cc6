<script setup lang="ts">
/** Sets or removes the operator login or the replication login. */
import { reactive, ref } from 'vue'
import { useClusters, useConsole, useEngines } from '../../composables'
import { OPERATION_LOGIN_HINTS, OPERATION_LOGIN_TITLES } from '../../composables/labels/operations'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { Button, ConfirmDialog, Field, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import FormDialog from '../editing/FormDialog.vue'
import { OPERATION_ERASING_LABELS } from './labels'

const props = defineProps<{ clusterId: string; login: 'operator' | 'replication'; user: string | null }>()
const emit = defineEmits<{ close: []; saved: [] }>()
const client = useConsole()
const kind = useClusters().byId(props.clusterId)?.kind
const { defaultUser, tokenVariable } = useEngines().value.find(({ id }) => id === kind) ?? {}
const { store } = useOperationSettings(props.clusterId)
const form = reactive({ user: props.user ?? defaultUser ?? '', password: '' })
/** The action that awaits confirmation, because it deletes the stored password. */
const erasing = ref<'save' | 'remove' | null>(null)

async function send() {
  const login = erasing.value === 'remove' ? null : { user: form.user.trim(), password: form.password }
  erasing.value = null
  return store(await client.call('operations.setLogins', { clusterId: props.clusterId, [props.login]: login }))
}
function submit() {
  if (props.user === null || form.password !== '') return send()
  erasing.value = 'save'
  return null
}
</script>

<template>
  <FormDialog
    :title="labelIn(OPERATION_LOGIN_TITLES, login)"
    :description="labelIn(OPERATION_LOGIN_HINTS, login)"
    :action="tr`Save`"
    :disabled="form.user.trim() === ''"
    :send="submit"
    @done="emit('saved')"
    @close="emit('close')"
  >
    <Field v-if="!tokenVariable" required :label="tr`User`"><TextInput v-model="form.user" :maxlength="256" /></Field>
    <Field
      :label="tokenVariable ? tr`Token` : tr`Password`"
      :hint="user === null || tokenVariable ? undefined : tr`The stored password will be replaced, so enter it again.`"
      ><TextInput v-model="form.password" type="password"
    /></Field>
    <template #buttons="{ run }">
      <Button v-if="user !== null" @press="erasing = 'remove'">{{ tr`Remove` }}</Button>
      <ConfirmDialog
        v-if="erasing"
        open
        :title="tr`Delete the stored secret?`"
        :description="tr`Quorate cannot restore the secret. You would have to enter it again.`"
        :confirm="labelIn(OPERATION_ERASING_LABELS, erasing)"
        @confirm="run(send)"
        @update:open="erasing = null"
      />
    </template>
  </FormDialog>
</template>
