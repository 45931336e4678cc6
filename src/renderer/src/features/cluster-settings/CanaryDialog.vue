<script setup lang="ts">
/** Enables or disables the canary write of a cluster. */
import { reactive, ref } from 'vue'
import { CANARY_TIMEOUT_MS } from '#contract/canary'
import type { ClusterInfo } from '#contract/clusters'
import type { EngineDescription } from '#contract/engines'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useConsole, useRequest } from '../../composables'
import { Button, ConfirmDialog, Field, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ cluster: ClusterInfo; engine: EngineDescription }>()
const emit = defineEmits<{ close: [] }>()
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
    :title="tr`Canary writes for ${cluster.name}`"
    :description="
      tr`Every 5 s Quorate writes ${engine.canaryTarget ?? ''} on the leader, and the summary shows whether the write was acknowledged. Nothing else is written.`
    "
    :action="status?.isOn ? tr`Use these credentials` : tr`Enable`"
    :send="start"
    @close="emit('close')"
  >
    <slot />
    <p v-if="status?.isOn" role="status">
      {{ tr`The canary is enabled.` }}
      {{ status.isInMemory ? tr`The canary’s credentials are held in memory until Quorate exits.` : '' }}
    </p>
    <Field
      v-if="!engine.tokenVariable"
      :label="tr`User`"
      :hint="
        tr`A dedicated user that can write only the canary’s data. Leave empty if the engine requires no authentication.`
      "
      ><TextInput v-model="form.user" autocomplete="off" :maxlength="256"
    /></Field>
    <Field
      :label="engine.tokenVariable ? tr`Token` : tr`Password`"
      :hint="
        engine.tokenVariable && tr`A dedicated token that can write only the canary’s data. Quorate does not renew it.`
      "
      ><TextInput v-model="form.password" type="password" autocomplete="off"
    /></Field>
    <template #buttons="{ run }">
      <Button v-if="status?.isOn" @press="status.user ? (isErasing = true) : run(stop)">{{ tr`Disable` }}</Button>
      <ConfirmDialog
        v-model:open="isErasing"
        :title="tr`Disable the canary, and delete its credentials?`"
        :description="tr`Quorate cannot restore the secret. You would have to enter it again.`"
        :confirm="tr`Disable`"
        @confirm="run(stop)"
      />
    </template>
  </FormDialog>
</template>
