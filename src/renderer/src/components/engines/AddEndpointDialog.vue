<script setup lang="ts">
/** Adds the address of a member that the other members do not advertise. */
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { VIA_SSH_TIMEOUT_MS } from '#contract/attaching'
import { Button, Dialog, Field, TextInput } from '../../ui'
import { useConsole } from '../../composables/connection/console'
import { useRequest } from '../../composables/connection/useRequest'
import { isSocketFile } from '#contract/engines'
import { isEndpoint } from '../../composables/engines/endpoint'
import FailureAdvice from './FailureAdvice.vue'

const props = defineProps<{ clusterId: string }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const client = useConsole()
const text = ref('')
const error = ref<string | null>(null)
const { run, busy, failure } = useRequest((signal: AbortSignal, endpoint: string) =>
  client.call(
    'engines.addEndpoint',
    { clusterId: props.clusterId, endpoint },
    { signal, timeoutMs: VIA_SSH_TIMEOUT_MS },
  ),
)

async function add(): Promise<void> {
  const endpoint = text.value.trim()
  error.value = isEndpoint(endpoint) || isSocketFile(endpoint) ? null : t('attach.errors.endpoint', { text: endpoint })
  if (error.value === null && (await run(endpoint))?.ok) emit('close')
}
</script>

<template>
  <Dialog :open="true" :title="t('attach.member.add')" @update:open="emit('close')">
    <Field :label="t('attach.member.address')" :hint="t('attach.member.addressHint')" :error="error"
      ><TextInput v-model="text" mono placeholder="host:port" :maxlength="300" @enter="add"
    /></Field>
    <FailureAdvice v-if="failure" role="alert" :failure="failure" />
    <template #foot>
      <Button @press="emit('close')">{{ t('ui.cancel') }}</Button>
      <Button variant="primary" :busy="busy" @press="add">{{ t('attach.member.go') }}</Button>
    </template>
  </Dialog>
</template>
