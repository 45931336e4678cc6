<script setup lang="ts">
/** Sets or removes the operator login or the replication login. */
import { reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Login } from '#contract/engines'
import { useClusters, useConsole, useEngines, useFailureFormatter } from '../../composables'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { Button, ConfirmDialog, Dialog, FailureNotice, Field, TextInput } from '../../ui'

const props = defineProps<{ clusterId: string; login: 'operator' | 'replication'; user: string | null }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const formatFailure = useFailureFormatter()
const client = useConsole()
const kind = useClusters().byId(props.clusterId)?.kind
const { defaultUser, tokenVariable } = useEngines().value.find(({ id }) => id === kind) ?? {}
const { save, busy, failure } = useOperationSettings(props.clusterId)
const form = reactive({ user: props.user ?? defaultUser ?? '', password: '' })
/** The action that awaits confirmation, because it deletes the stored password. */
const erasing = ref<'save' | 'remove' | null>(null)

async function set(value: Login | null): Promise<void> {
  erasing.value = null
  if (value?.user === '') return
  if (await save(client.call('operations.setLogins', { clusterId: props.clusterId, [props.login]: value })))
    emit('close')
}
const typed = (): Login => ({ user: form.user.trim(), password: form.password })
function submit(): void {
  if (props.user !== null && form.password === '') erasing.value = 'save'
  else void set(typed())
}
</script>

<template>
  <Dialog
    :open="true"
    :title="t(`operations.logins.${login}.title`)"
    :description="t(`operations.logins.${login}.hint`)"
    @update:open="emit('close')"
  >
    <div class="fields">
      <Field v-if="!tokenVariable" required :label="t('operations.logins.user')"
        ><TextInput v-model="form.user" :maxlength="256" @enter="submit"
      /></Field>
      <Field
        :label="t(tokenVariable ? 'operations.logins.token' : 'operations.logins.password')"
        :hint="user === null || tokenVariable ? undefined : t('operations.logins.again')"
        ><TextInput v-model="form.password" type="password" @enter="submit"
      /></Field>
      <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    </div>
    <ConfirmDialog
      v-if="erasing"
      open
      :title="t('resources.erase.title')"
      :description="t('resources.erase.text')"
      :confirm="t(`operations.${erasing}`)"
      @confirm="set(erasing === 'save' ? typed() : null)"
      @update:open="erasing = null"
    />
    <template #foot>
      <Button @press="emit('close')">{{ t('ui.cancel') }}</Button>
      <Button v-if="user !== null" :disabled="busy" @press="erasing = 'remove'">{{ t('operations.remove') }}</Button>
      <Button variant="primary" :disabled="form.user.trim() === ''" :busy="busy" @press="submit">{{
        t('operations.save')
      }}</Button>
    </template>
  </Dialog>
</template>

<style scoped>
.fields {
  display: grid;
  gap: var(--space-3);
}
</style>
