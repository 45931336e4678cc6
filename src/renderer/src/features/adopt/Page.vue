<script setup lang="ts">
/** Adopts a cluster that another console left on its hosts. */
import { ref } from 'vue'
import { useRouter } from 'vue-router'
import { CREATE_TIMEOUT_MS } from '#contract/managed'
import { useConsole, useFailureFormatter, useHosts, useRequest, useToasts } from '../../composables'
import { HOST_STATE_LABELS } from '../../composables/labels/hosts'
import { Button, FailureNotice, Field, Panel, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'

const describeFailure = useFailureFormatter()
const router = useRouter()
const client = useConsole()
const hosts = useHosts()
const toasts = useToasts()
const host = ref('')
const name = ref('')
const sshConfig = ref('')
const { run, busy, failure } = useRequest((signal: AbortSignal) =>
  client.call(
    'sandbox.attach',
    {
      host: host.value.trim(),
      ...(name.value.trim() !== '' && { name: name.value.trim() }),
      ...(sshConfig.value.trim() !== '' && { sshConfig: sshConfig.value.trim() }),
    },
    { signal, timeoutMs: CREATE_TIMEOUT_MS },
  ),
)

async function submit(): Promise<void> {
  const result = busy.value ? null : await run()
  if (!result?.ok) return
  toasts.show(tr`${result.value.name} was adopted`)
  await router.push({ name: 'topology', params: { clusterId: result.value.id } })
}
</script>

<template>
  <form class="page" novalidate @submit.prevent="submit">
    <header>
      <h1>{{ tr`Adopt a cluster` }}</h1>
      <p class="q-muted">
        {{
          tr`Manage a cluster that another Quorate console started on your hosts, even if that console is lost. Its members keep running.`
        }}
      </p>
    </header>
    <Panel>
      <div class="fields">
        <Field
          :label="tr`Host`"
          required
          :hint="tr`The SSH name of any host in the cluster. You need SSH access to a majority of its hosts.`"
          ><TextInput v-model="host" mono placeholder="db1" :maxlength="1024"
        /></Field>
        <Field :label="tr`Cluster name`" :hint="tr`Only needed if the host runs several clusters.`"
          ><TextInput v-model="name" :maxlength="60"
        /></Field>
        <Field :label="tr`Custom SSH configuration`" :hint="tr`Same as ssh -F. The path is saved with the cluster.`"
          ><TextInput v-model="sshConfig" mono placeholder="~/.ssh/config" :maxlength="1024"
        /></Field>
        <FailureNotice
          v-if="failure"
          severity="critical"
          :words="describeFailure(failure)"
          :title="tr`Could not adopt the cluster`"
        />
        <div class="foot">
          <span class="faint" role="status">{{
            busy ? labelIn(HOST_STATE_LABELS, hosts.stateOf(host.trim())) : ''
          }}</span>
          <Button variant="quiet" @press="router.back()">{{ tr`Cancel` }}</Button>
          <Button variant="primary" type="submit" :disabled="host.trim() === ''" :busy="busy">{{ tr`Adopt` }}</Button>
        </div>
      </div>
    </Panel>
  </form>
</template>

<style scoped>
.page,
.fields {
  display: grid;
  gap: var(--space-4);
}
.page {
  max-width: 640px;
  margin: 0 auto;
  padding: max(var(--space-4), 50vh - 340px) var(--space-4) var(--space-4);
}
.foot {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto auto;
  align-items: center;
  gap: var(--space-2);
}
</style>
