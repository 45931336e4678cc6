<script setup lang="ts">
/** Adds the address of a member that the other members do not advertise. */
import { ref } from 'vue'
import { VIA_SSH_TIMEOUT_MS } from '#contract/attaching'
import { Field, TextInput } from '../../ui'
import { useConsole } from '../../composables/connection/console'
import { isSocketFile } from '#contract/engines'
import { isEndpoint } from '../../composables/engines/endpoint'
import { tr } from '../../ui/i18n'
import FormDialog from '../editing/FormDialog.vue'
import FailureAdvice from './FailureAdvice.vue'

const props = defineProps<{ clusterId: string }>()
const emit = defineEmits<{ close: []; added: [] }>()
const client = useConsole()
const text = ref('')
const error = ref<string | null>(null)
function send(signal: AbortSignal) {
  const endpoint = text.value.trim()
  error.value =
    isEndpoint(endpoint) || isSocketFile(endpoint)
      ? null
      : tr`“${endpoint}” is not host:port, with a port from 1 to 65535.`
  if (error.value !== null) return null
  const options = { signal, timeoutMs: VIA_SSH_TIMEOUT_MS }
  return client.call('engines.addEndpoint', { clusterId: props.clusterId, endpoint }, options)
}
</script>

<template>
  <FormDialog
    :title="tr`Add a member’s address`"
    :action="tr`Add`"
    :send="send"
    @done="emit('added')"
    @close="emit('close')"
  >
    <Field
      :label="tr`Address`"
      :hint="
        tr`Use this for a member that the others do not report, or report with a wrong address. The member is polled with the cluster’s credentials.`
      "
      :error="error"
      ><TextInput v-model="text" mono placeholder="host:port" :maxlength="300"
    /></Field>
    <template #failure="{ failure }"><FailureAdvice role="alert" :failure="failure" /></template>
  </FormDialog>
</template>
