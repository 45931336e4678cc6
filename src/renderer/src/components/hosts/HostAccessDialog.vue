<script setup lang="ts">
/** Host access for a whole cluster: the user approves the hosts, and then what was detected on them. */
import { computed, reactive, ref, useId } from 'vue'
import type { ClusterInfo } from '#contract/clusters'
import { DETECT_TIMEOUT_MS } from '#contract/hosts'
import { isControlled, withoutCommands, type Service } from '#contract/operation-settings'
import { RECEIVER_LIMITS } from '#contract/receivers'
import { textOf } from '#core/base'
import { useConsole, useFailureFormatter, useRequest } from '../../composables'
import { SERVICE_FIELD_LABELS } from '../../composables/labels/operations'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { Button, Checkbox, FailureNotice, Field, LoadingState, Notice, TextInput } from '../../ui'
import { findLabel, labelIn, tr, translate } from '../../ui/i18n'
import FormDialog from '../editing/FormDialog.vue'
import CommandLine from '../shards/CommandLine.vue'
import { HOST_ACCESS_LABELS } from './labels'

const props = defineProps<{ cluster: Pick<ClusterInfo, 'id' | 'name' | 'isDeclared'> }>()
const emit = defineEmits<{ close: []; saved: [] }>()
const clusterId = props.cluster.id
const client = useConsole()
const formatFailure = useFailureFormatter()
const id = useId()
const { settings, reload, store } = useOperationSettings(clusterId)
/** What the user entered in place of the suggestions. */
const hosts = reactive(new Map<string, string>())
const [sshConfig, addsCommands] = [ref(''), ref(true)]

const {
  run: suggest,
  value: members,
  busy: isSuggesting,
  failure: suggestFailure,
} = useRequest((signal) => {
  const file = sshConfig.value.trim()
  return client.call('hosts.suggest', { clusterId, ...(file && { sshConfig: file }) }, { signal })
})
const approved = computed(() =>
  (members.value ?? [])
    .map((each) => ({ ...each, host: hosts.get(each.nodeId)?.trim() ?? each.host }))
    .filter(({ host }) => host),
)
const { run: detect, value: proposals } = useRequest((signal) =>
  client.call('hosts.detect', { clusterId, members: approved.value }, { signal, timeoutMs: DETECT_TIMEOUT_MS }),
)
void suggest()
void reload()

const rows = computed(() =>
  (proposals.value ?? []).map(({ nodeId, service, problems }) => {
    const saved = settings.value?.services[nodeId]
    const isNew =
      service !== null && isControlled(service) && (saved?.stop !== service.stop || saved.host !== service.host)
    const { name, host } = approved.value.find((each) => each.nodeId === nodeId) ?? {}
    return {
      nodeId,
      name,
      host,
      problems,
      hasNewCommands: isNew,
      service: isNew && !addsCommands.value ? withoutCommands(service) : service,
    }
  }),
)
const fieldsOf = (service: Service | null) =>
  Object.entries(service ?? {}).filter(([key]) => key !== 'host' && key !== 'sshConfig')
/** Members with the same findings are shown once. */
const groups = computed(() => [
  ...Map.groupBy(rows.value, ({ service, problems }) => JSON.stringify([fieldsOf(service), problems])).values(),
])
const services = computed(() => rows.value.flatMap(({ nodeId, service }) => (service ? { nodeId, service } : [])))
const command = ['cluster', 'service', props.cluster.name, '--detect']

/** Detects first, and saves once the user has seen what was found. */
async function send() {
  if (proposals.value === null) {
    const detected = await detect()
    return detected?.ok ? null : detected
  }
  const input = { clusterId, services: services.value }
  return store(await client.call('operations.setServices', input, { timeoutMs: RECEIVER_LIMITS.consentTimeoutMs }))
}
</script>

<template>
  <FormDialog
    :width-px="680"
    :title="tr`Host access for ${cluster.name}`"
    :description="
      proposals
        ? tr`These settings were detected. Once you approve them, Quorate will monitor these hosts, and will be allowed to read these logs.`
        : tr`Check each member’s SSH host; local:// is this machine. Quorate connects only when you continue, and installs nothing.`
    "
    :action="proposals ? tr`Approve and save` : tr`Connect and detect`"
    :disabled="proposals ? services.length === 0 || cluster.isDeclared === true : isSuggesting || approved.length === 0"
    :send="send"
    @done="emit('saved')"
    @close="emit('close')"
  >
    <template v-if="proposals">
      <section v-for="(group, at) of groups" :key="at" class="q-stack" :aria-labelledby="`${id}-${at}`">
        <h3 :id="`${id}-${at}`">
          {{ group.map(({ name, host }) => tr`${name ?? ''} on ${host ?? ''}`).join(', ') }}
        </h3>
        <dl v-if="group[0]?.service" class="q-facts">
          <template v-for="[key, value] of fieldsOf(group[0].service)" :key="key">
            <dt>{{ findLabel(SERVICE_FIELD_LABELS, key) ?? key }}</dt>
            <dd><code>{{ [value].flat().join('\n') }}</code></dd>
          </template>
        </dl>
        <p v-else class="faint">{{ tr`Left unchanged.` }}</p>
        <Notice
          v-for="problem of group[0]?.problems"
          :key="problem.message"
          severity="warning"
          :title="translate(textOf(problem, 'message'))"
          >{{ translate(textOf(problem, 'hint')) }}</Notice
        >
      </section>
      <Checkbox
        v-if="rows.some((row) => row.hasNewCommands)"
        v-model="addsCommands"
        :label="tr`Also let plans use these stop and start commands`"
      />
    </template>
    <LoadingState v-else-if="!members && !suggestFailure" />
    <template v-else>
      <Field
        v-for="{ nodeId, name, endpoint, host } of members"
        :key="nodeId"
        :label="name === endpoint ? name : `${name} (${endpoint})`"
      >
        <TextInput
          :model-value="hosts.get(nodeId) ?? host"
          mono
          :placeholder="tr`No host access`"
          @update:model-value="hosts.set(nodeId, $event)"
        />
      </Field>
      <details class="q-fold">
        <summary>{{ tr`More settings` }}</summary>
        <Field :label="tr`SSH configuration file`"><TextInput v-model="sshConfig" mono @change="suggest()" /></Field>
      </details>
    </template>
    <template v-if="cluster.isDeclared">
      <Notice severity="warning">{{
        tr`This cluster is declared in the configuration file. Run this command to print the lines to add to that file.`
      }}</Notice>
      <CommandLine :words="command" />
    </template>
    <FailureNotice v-if="suggestFailure" :words="formatFailure(suggestFailure)" />
    <template #failure="{ failure }">
      <template v-if="failure.code === 'not-approved' || failure.code === 'forbidden'">
        <Notice severity="warning">{{ labelIn(HOST_ACCESS_LABELS, failure.code) }}</Notice>
        <CommandLine :words="command" />
      </template>
    </template>
    <template #buttons>
      <Button v-if="proposals" @press="proposals = null">{{ tr.context('hosts')`Back` }}</Button>
    </template>
  </FormDialog>
</template>

<style scoped>
h3 {
  font-size: var(--text-m);
}
dd {
  white-space: pre-wrap;
}
</style>
