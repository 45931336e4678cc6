<script setup lang="ts">
/** Registers an instance of a service. */
import { computed, reactive, ref } from 'vue'
import { CHECK_DEFAULTS, parseInstance, type InstanceDraft } from '#contract/discovery'
import { splitAddresses } from '#core/base'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useConsole } from '../../composables'
import { Field, NumberInput, Segmented, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { REGISTER_KIND_LABELS } from './labels'

const KINDS = ['tcp', 'http', 'ttl', 'none'] as const
const SECONDS = { min: 1, max: 3_600 }
const COUNT = { min: 1, max: 100 }

const emit = defineEmits<{ close: [] }>()
const client = useConsole()
const kind = ref<(typeof KINDS)[number]>('tcp')
const kinds = computed(() => KINDS.map((value) => ({ value, text: labelIn(REGISTER_KIND_LABELS, value) })))
const form = reactive({ name: '', address: '', tags: '', url: '', ttl: 30 })
const { intervalMs, timeoutMs, rise, fall } = CHECK_DEFAULTS
const timing = reactive<Record<'interval' | 'timeout' | 'rise' | 'fall', number>>({
  interval: intervalMs / 1_000,
  timeout: timeoutMs / 1_000,
  rise,
  fall,
})
const defaultUrl = computed(() => `http://${form.address.trim() || '127.0.0.1:8081'}/health`)

function checkOf(): Partial<InstanceDraft> {
  if (kind.value === 'ttl') return { ttlMs: form.ttl * 1_000 }
  if (kind.value === 'none') return { check: 'none' }
  const { interval, timeout, ...thresholds } = timing
  const check = kind.value === 'tcp' ? 'tcp' : form.url.trim() || defaultUrl.value
  return { check, intervalMs: interval * 1_000, timeoutMs: timeout * 1_000, ...thresholds }
}

function send() {
  const instance = parseInstance({
    name: form.name.trim(),
    address: form.address.trim(),
    tags: splitAddresses(form.tags),
    ...checkOf(),
  })
  return instance.ok ? client.call('services.register', instance.value) : instance
}
</script>

<template>
  <FormDialog
    :title="tr`Register an instance`"
    :description="
      tr`A service’s healthy instances can be looked up by name and used as route targets, like the members of a cluster.`
    "
    :action="tr`Register`"
    :send="send"
    @close="emit('close')"
  >
    <div class="q-columns">
      <Field :label="tr`Service`" :hint="tr`Letters a-z, digits and hyphens`" required>
        <TextInput v-model="form.name" mono placeholder="web" />
      </Field>
      <Field :label="tr`Address`" :hint="tr`The address that clients connect to`" required>
        <TextInput v-model="form.address" mono placeholder="127.0.0.1:8081" />
      </Field>
    </div>
    <Field :label="tr`Tags`"><TextInput v-model="form.tags" mono placeholder="v2" /></Field>
    <Segmented v-model="kind" :label="tr`Check`" :options="kinds" />
    <Field
      v-if="kind === 'http'"
      :label="tr`Health check URL`"
      :hint="tr`The check passes if the HTTP status is from 200 to 299.`"
    >
      <TextInput v-model="form.url" mono :placeholder="defaultUrl" />
    </Field>
    <Field
      v-if="kind === 'ttl'"
      :label="tr`TTL in seconds`"
      :hint="tr`The maximum time between the instance’s heartbeats.`"
    >
      <NumberInput v-model="form.ttl" v-bind="SECONDS" />
    </Field>
    <div v-if="kind === 'tcp' || kind === 'http'" class="q-columns">
      <Field :label="tr`Interval in seconds`"><NumberInput v-model="timing.interval" v-bind="SECONDS" /></Field>
      <Field :label="tr`Timeout in seconds`"><NumberInput v-model="timing.timeout" v-bind="SECONDS" /></Field>
      <Field :label="tr.context('services')`Successes until healthy`"
        ><NumberInput v-model="timing.rise" v-bind="COUNT"
      /></Field>
      <Field :label="tr.context('services')`Failures until unhealthy`"
        ><NumberInput v-model="timing.fall" v-bind="COUNT"
      /></Field>
    </div>
  </FormDialog>
</template>
