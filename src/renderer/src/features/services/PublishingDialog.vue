<script setup lang="ts">
/** Turns DNS, the HTTP checks and the publication to Consul on and off. An empty field means off. */
import { reactive } from 'vue'
import {
  CONSUL_NODE,
  parseListenAddress,
  type discoveryContract,
  type DiscoveryStatus,
  type Publisher,
} from '#contract/discovery'
import type { InputOf } from '#contract/define'
import { ok } from '#core/base'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useConsole } from '../../composables'
import { Field, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { SERVICE_PUBLISHER_LABELS, servicePublishingLabels } from './labels'
import { addressOf } from './publishing'

const props = defineProps<{ status: DiscoveryStatus }>()
const emit = defineEmits<{ close: [] }>()
const client = useConsole()
const before = {
  dns: addressOf(props.status, 'dns') ?? '',
  checks: addressOf(props.status, 'checks') ?? '',
  consul: addressOf(props.status, 'consul') ?? '',
  node: props.status.consul?.node ?? CONSUL_NODE,
  token: '',
}
const form = reactive({ ...before })
const EXAMPLES = { dns: '127.0.0.1:8600', checks: '127.0.0.1:8601', consul: 'http://127.0.0.1:8500' }
const isDeclared = (publisher: Publisher): boolean => props.status.declared.includes(publisher)

function send() {
  const changes: InputOf<(typeof discoveryContract)['discovery.configure']> = {}
  for (const key of ['dns', 'checks'] as const) {
    const text = form[key].trim()
    const parsed = text === '' ? ok(null) : parseListenAddress(text)
    if (!parsed.ok) return parsed
    if (text !== before[key]) changes[key] = parsed.value
  }
  const [url, node, token] = [form.consul.trim(), form.node.trim() || CONSUL_NODE, form.token.trim()]
  if (url !== before.consul || node !== before.node || token !== '')
    changes.consul = url === '' ? null : { url, node, ...(token !== '' && { token }) }
  return client.call('discovery.configure', changes)
}
</script>

<template>
  <FormDialog
    :title="tr`Publish the names`"
    :description="
      tr`Leave a field empty to turn that feature off. DNS and the HTTP checks respond without authentication.`
    "
    :action="tr`Save`"
    :send="send"
    @close="emit('close')"
  >
    <Field
      v-for="(example, key) of EXAMPLES"
      :key="key"
      :label="labelIn(SERVICE_PUBLISHER_LABELS, key)"
      :hint="
        isDeclared(key)
          ? tr`Set by the configuration file or a server flag.`
          : labelIn(servicePublishingLabels(example), key)
      "
    >
      <TextInput v-model="form[key]" mono :placeholder="tr`Off`" :disabled="isDeclared(key)" />
    </Field>
    <template v-if="form.consul.trim() !== '' && !isDeclared('consul')">
      <Field :label="tr`External node in Consul`"><TextInput v-model="form.node" mono /></Field>
      <Field :label="tr`ACL token`" :hint="tr`Enter the token again whenever you change the address or the node.`">
        <TextInput v-model="form.token" type="password" />
      </Field>
    </template>
  </FormDialog>
</template>
