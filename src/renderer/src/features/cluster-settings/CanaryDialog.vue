<script setup lang="ts">
/** Enables or disables the canary write of a cluster. */
import { reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { CANARY_TIMEOUT_MS } from '#contract/canary'
import type { ClusterInfo } from '#contract/clusters'
import type { EngineDescription } from '#contract/engines'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useConsole, useRequest } from '../../composables'
import { Button, ConfirmDialog, Field, TextInput } from '../../ui'

const props = defineProps<{ cluster: ClusterInfo; engine: EngineDescription }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const client = useConsole()
const clusterId = props.cluster.id
const form = reactive({ user: '', password: '' })
const { run: read, value: status } = useRequest(() => client.call('canary.status', { clusterId }))
void read().then(() => {
  if (!props.engine.tokenVariable) form.user ||= status.value?.user ?? ''
})

function start(signal: AbortSignal) {
  const user = form.user.trim() || (form.password === '' ? undefined : props.engine.defaultUser)
  const auth = user === undefined ? null : { user, password: form.password }
  return client.call('canary.start', { clusterId, auth }, { signal, timeoutMs: CANARY_TIMEOUT_MS })
}
const isErasing = ref(false)
function stop() {
  isErasing.value = false
  return client.call('canary.stop', { clusterId })
}
</script>

<template>
  <FormDialog
    :title="t('canary.title', { name: cluster.name })"
    :description="t('canary.text', { target: engine.canaryTarget })"
    :action="t(status?.isOn ? 'canary.again' : 'canary.on')"
    :send="start"
    @close="emit('close')"
  >
    <slot />
    <p v-if="status?.isOn" role="status">{{ t('canary.isOn') }} {{ status.isInMemory ? t('canary.inMemory') : '' }}</p>
    <Field v-if="!engine.tokenVariable" :label="t('canary.user')" :hint="t('canary.userHint')"
      ><TextInput v-model="form.user" autocomplete="off" :maxlength="256"
    /></Field>
    <Field
      :label="t(engine.tokenVariable ? 'canary.token' : 'canary.password')"
      :hint="engine.tokenVariable && t('canary.tokenHint')"
      ><TextInput v-model="form.password" type="password" autocomplete="off"
    /></Field>
    <template #buttons="{ run }">
      <Button v-if="status?.isOn" @press="status.user ? (isErasing = true) : run(stop)">{{ t('canary.off') }}</Button>
      <ConfirmDialog
        v-model:open="isErasing"
        :title="t('canary.erase')"
        :description="t('resources.erase.text')"
        :confirm="t('canary.off')"
        @confirm="run(stop)"
      />
    </template>
  </FormDialog>
</template>
