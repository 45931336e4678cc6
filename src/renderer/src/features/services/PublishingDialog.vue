<script setup lang="ts">
/** Turns DNS, the HTTP checks and the publication to Consul on and off. An empty field means off. */
import { reactive } from 'vue'
import { useI18n } from 'vue-i18n'
import {
  CONSUL_NODE,
  parseListenAddress,
  type discoveryContract,
  type DiscoveryStatus,
  type Publisher,
} from '#contract/discovery'
import type { InputOf } from '#contract/define'
import { ok } from '#core/base'
import { useConsole, useFailureFormatter, useRequest } from '../../composables'
import { Button, Dialog, FailureNotice, Field, TextInput } from '../../ui'
import { addressOf } from './publishing'

const props = defineProps<{ status: DiscoveryStatus }>()
const emit = defineEmits<{ close: [] }>()
const { t } = useI18n()
const [client, formatFailure] = [useConsole(), useFailureFormatter()]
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

const { run, busy, failure } = useRequest(async () => {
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
})
async function submit(): Promise<void> {
  if ((await run())?.ok) emit('close')
}
</script>

<template>
  <Dialog
    :open="true"
    :title="t('services.publishing.title')"
    :description="t('services.publishing.text')"
    @update:open="emit('close')"
  >
    <form id="publishing" novalidate @submit.prevent="submit">
      <Field
        v-for="(example, key) of EXAMPLES"
        :key="key"
        :label="t(`services.publishers.${key}`)"
        :hint="isDeclared(key) ? t('services.publishing.declared') : t(`services.publishing.${key}`, { example })"
      >
        <TextInput v-model="form[key]" mono :placeholder="t('services.off')" :disabled="isDeclared(key)" />
      </Field>
      <template v-if="form.consul.trim() !== '' && !isDeclared('consul')">
        <Field :label="t('services.publishing.node')"><TextInput v-model="form.node" mono /></Field>
        <Field :label="t('services.publishing.token')" :hint="t('services.publishing.tokenHint')">
          <TextInput v-model="form.token" type="password" />
        </Field>
      </template>
      <FailureNotice v-if="failure" :words="formatFailure(failure)" />
    </form>
    <template #foot>
      <Button @press="emit('close')">{{ t('ui.cancel') }}</Button>
      <Button variant="primary" type="submit" form="publishing" :busy="busy">{{
        t('services.publishing.save')
      }}</Button>
    </template>
  </Dialog>
</template>

<style scoped>
form {
  display: grid;
  gap: var(--space-3);
}
</style>
