<script setup lang="ts">
/** The Prometheus scrape endpoint of this console: its port, its token, and a scrape job to copy. */
import { computed, ref } from 'vue'
import { PORT_MAX, PORT_MIN } from '#contract/fields'
import { METRICS_HOSTS, METRICS_DEFAULT_PORT, scrapeConfiguration } from '#contract/metrics'
import type { Settings } from '#contract/system'
import { useConsole, useFailureFormatter, useRequest, useSystem, useToasts } from '../../composables'
import { Button, ConfirmDialog, CopyButton, FailureNotice, Field, NumberInput, Panel, Select, Switch } from '../../ui'
import { tr } from '../../ui/i18n'

const HIDDEN_TOKEN = '••••••••'
const client = useConsole()
const system = useSystem()
const toasts = useToasts()
const describeFailure = useFailureFormatter()
const access = useRequest((signal, renews: boolean) =>
  client.call(renews ? 'metrics.renewToken' : 'metrics.access', {}, { signal }),
)
void access.run(false)

const listenerSettings = computed(() => system.settings.metrics)
const isServed = computed(() => system.status?.transport === 'loopback')
async function set(metrics: Settings['metrics']): Promise<void> {
  const result = await system.change({ metrics })
  if (result.ok) await access.run(false)
  else toasts.fail(tr`Could not save the setting`, result.error)
}
const isOpen = computed({
  get: () => listenerSettings.value !== null,
  set: (opens) => void set(opens ? { host: METRICS_HOSTS[0], port: METRICS_DEFAULT_PORT } : null),
})
const host = computed({
  get: () => listenerSettings.value?.host ?? METRICS_HOSTS[0],
  set: (next) => void (listenerSettings.value && set({ ...listenerSettings.value, host: next })),
})
const port = computed({
  get: () => listenerSettings.value?.port ?? METRICS_DEFAULT_PORT,
  set: (next) => void (listenerSettings.value && set({ ...listenerSettings.value, port: next })),
})
/** The scrape address. `quorate serve` exposes the metrics on the same port as the web UI. */
const address = computed(
  () => access.value.value && (access.value.value.address ?? (isServed.value ? location.host : null)),
)
const page = computed(() => (access.value.value?.address === null ? location : undefined))
const failure = computed(() => access.failure.value ?? access.value.value?.failure)
const isRenewing = ref(false)
async function renew(): Promise<void> {
  await access.run(true)
  isRenewing.value = false
}
</script>

<template>
  <Panel :heading="tr`Metrics for Prometheus`">
    <div class="fields">
      <Field
        inline
        :label="tr`Open a port for metrics`"
        :hint="
          isServed
            ? tr`Metrics are already served on the same port as this page. Open a separate port if you need one that stays the same across restarts, or that other machines can reach.`
            : tr`Prometheus can then scrape the state of all clusters. Its token is read-only.`
        "
        ><Switch v-model="isOpen"
      /></Field>
      <template v-if="listenerSettings">
        <Field inline :label="tr`Port`"
          ><NumberInput v-model="port" ungrouped class="narrow" :min="PORT_MIN" :max="PORT_MAX"
        /></Field>
        <Field
          inline
          :label="tr`Reachable from`"
          :hint="
            host === METRICS_HOSTS[0]
              ? ''
              : tr`The port has no TLS. Anyone who can observe the network can read the token and the metrics.`
          "
        >
          <Select
            v-model="host"
            class="narrow"
            :options="
              METRICS_HOSTS.map((value, at) => ({ value, text: at === 0 ? tr`This machine` : tr`All networks` }))
            "
          />
        </Field>
      </template>
      <FailureNotice v-if="failure" :words="describeFailure(failure)" :title="tr`Could not open the metrics port`" />
      <template v-if="address">
        <pre class="mono">{{ scrapeConfiguration(address, HIDDEN_TOKEN, page) }}</pre>
        <div class="q-row">
          <CopyButton
            :text="scrapeConfiguration(address, access.value.value?.token ?? '', page)"
            :label="tr`Copy with the token`"
          />
          <Button size="s" @press="isRenewing = true">{{ tr`Rotate the token` }}</Button>
        </div>
      </template>
    </div>
    <ConfirmDialog
      v-model:open="isRenewing"
      :title="tr`Rotate the metrics token?`"
      :description="tr`The old token will stop working immediately. Update Prometheus with the new one.`"
      :confirm="tr`Rotate the token`"
      :busy="access.busy.value"
      @confirm="renew"
    />
  </Panel>
</template>

<style scoped>
.fields {
  display: grid;
  gap: var(--space-4);
}
.narrow {
  width: 150px;
}
pre {
  margin: 0;
  padding: var(--space-3);
  white-space: pre-wrap;
  overflow-wrap: anywhere;
  background: var(--surface-2);
  border-radius: var(--radius-s);
}
</style>
