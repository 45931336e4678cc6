<script setup lang="ts">
/** Enables or disables the canary write of a cluster. */
import { reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { CANARY_TIMEOUT_MS } from '#contract/canary'
import type { ClusterInfo } from '#contract/clusters'
import type { EngineDescription } from '#contract/engines'
import { useConsole, useFailureFormatter, useRequest } from '../../composables'
import { Button, ConfirmDialog, Dialog, FailureNotice, Field, TextInput } from '../../ui'

const props = defineProps<{ cluster: ClusterInfo; engine: EngineDescription }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const client = useConsole()
const formatFailure = useFailureFormatter()
const clusterId = props.cluster.id
const form = reactive({ user: '', password: '' })
const { run: read, value: status } = useRequest(() => client.call('canary.status', { clusterId }))
void read().then(() => {
  if (!props.engine.tokenVariable) form.user ||= status.value?.user ?? ''
})

const { run, busy, failure } = useRequest((signal, isOn: boolean) => {
  const user = form.user.trim() || (form.password === '' ? undefined : props.engine.defaultUser)
  const auth = user === undefined ? null : { user, password: form.password }
  return isOn
    ? client.call('canary.start', { clusterId, auth }, { signal, timeoutMs: CANARY_TIMEOUT_MS })
    : client.call('canary.stop', { clusterId })
})
const isErasing = ref(false)
async function finish(isOn: boolean): Promise<void> {
  isErasing.value = false
  if ((await run(isOn))?.ok) emit('close')
}
</script>

<template>
  <Dialog
    :open="true"
    :title="t('canary.title', { name: cluster.name })"
    :description="t('canary.text', { target: engine.canaryTarget })"
    @update:open="emit('close')"
  >
    <div class="fields">
      <p v-if="status?.isOn" role="status">
        {{ t('canary.isOn') }} {{ status.isInMemory ? t('canary.inMemory') : '' }}
      </p>
      <Field v-if="!engine.tokenVariable" :label="t('canary.user')" :hint="t('canary.userHint')"
        ><TextInput v-model="form.user" autocomplete="off" :maxlength="256" @enter="finish(true)"
      /></Field>
      <Field
        :label="t(engine.tokenVariable ? 'canary.token' : 'canary.password')"
        :hint="engine.tokenVariable && t('canary.tokenHint')"
        ><TextInput v-model="form.password" type="password" autocomplete="off" @enter="finish(true)"
      /></Field>
      <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    </div>
    <ConfirmDialog
      v-model:open="isErasing"
      :title="t('canary.erase')"
      :description="t('resources.erase.text')"
      :confirm="t('canary.off')"
      @confirm="finish(false)"
    />
    <template #foot>
      <Button @press="emit('close')">{{ t('ui.cancel') }}</Button>
      <Button v-if="status?.isOn" @press="status.user ? (isErasing = true) : finish(false)">{{
        t('canary.off')
      }}</Button>
      <Button variant="primary" :busy="busy" @press="finish(true)">{{
        t(status?.isOn ? 'canary.again' : 'canary.on')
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
