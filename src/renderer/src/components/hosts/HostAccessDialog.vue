<script setup lang="ts">
/** Host access for a whole cluster: the user approves the hosts, and then what was detected on them. */
import { computed, reactive, ref, useId } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterInfo } from '#contract/clusters'
import { DETECT_TIMEOUT_MS } from '#contract/hosts'
import { isControlled, withoutCommands, type Service } from '#contract/operation-settings'
import { RECEIVER_LIMITS } from '#contract/receivers'
import { textOf } from '#core/base'
import { useConsole, useTranslation, useFailureFormatter, useRequest } from '../../composables'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import { Button, Checkbox, Dialog, FailureNotice, Field, LoadingState, Notice, TextInput } from '../../ui'
import CommandLine from '../shards/CommandLine.vue'

const props = defineProps<{ cluster: Pick<ClusterInfo, 'id' | 'name' | 'isDeclared'> }>()
const emit = defineEmits<{ close: []; saved: [] }>()
const clusterId = props.cluster.id
const { t } = useI18n()
const [client, translate, formatFailure, id] = [useConsole(), useTranslation(), useFailureFormatter(), useId()]
const { settings, reload, save, busy: isSaving, failure: saveFailure } = useOperationSettings(clusterId)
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
const {
  run: detect,
  value: proposals,
  busy: isDetecting,
  failure: detectFailure,
} = useRequest((signal) =>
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
const failure = computed(() => (proposals.value ? saveFailure.value : (suggestFailure.value ?? detectFailure.value)))
const needsTerminal = computed(
  () => props.cluster.isDeclared || ['not-approved', 'forbidden'].includes(failure.value?.code ?? ''),
)

async function submit(): Promise<void> {
  if (proposals.value === null) return void (approved.value.length > 0 && (await detect()))
  const input = { clusterId, services: services.value }
  if (!(await save(client.call('operations.setServices', input, { timeoutMs: RECEIVER_LIMITS.consentTimeoutMs }))))
    return
  emit('saved')
  emit('close')
}
</script>

<template>
  <Dialog
    :open="true"
    stays
    :width-px="680"
    :title="t('hosts.access.title', { name: cluster.name })"
    :description="t(proposals ? 'hosts.access.review' : 'hosts.access.choose')"
    @update:open="emit('close')"
  >
    <div class="fields">
      <template v-if="proposals">
        <section v-for="(group, at) of groups" :key="at" :aria-labelledby="`${id}-${at}`">
          <h3 :id="`${id}-${at}`">
            {{ group.map(({ name, host }) => t('hosts.access.on', { name, host })).join(', ') }}
          </h3>
          <dl v-if="group[0]?.service">
            <template v-for="[key, value] of fieldsOf(group[0].service)" :key="key">
              <dt>{{ t(`operations.services.${key}`) }}</dt>
              <dd><code>{{ [value].flat().join('\n') }}</code></dd>
            </template>
          </dl>
          <p v-else class="faint">{{ t('hosts.access.skipped') }}</p>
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
          :label="t('hosts.access.commands')"
        />
      </template>
      <LoadingState v-else-if="!members && !failure" />
      <template v-else>
        <Field
          v-for="{ nodeId, name, endpoint, host } of members"
          :key="nodeId"
          :label="name === endpoint ? name : `${name} (${endpoint})`"
        >
          <TextInput
            :model-value="hosts.get(nodeId) ?? host"
            mono
            :placeholder="t('hosts.access.none')"
            @update:model-value="hosts.set(nodeId, $event)"
            @enter="submit"
          />
        </Field>
        <details>
          <summary>{{ t('operations.services.more') }}</summary>
          <Field :label="t('operations.services.sshConfig')"
            ><TextInput v-model="sshConfig" mono @change="suggest()"
          /></Field>
        </details>
      </template>
      <template v-if="needsTerminal">
        <Notice severity="warning">{{ t(`hosts.access.${cluster.isDeclared ? 'declared' : failure?.code}`) }}</Notice>
        <CommandLine :words="['cluster', 'service', cluster.name, '--detect']" />
      </template>
      <FailureNotice v-else-if="failure" :words="formatFailure(failure)" />
    </div>
    <template #foot>
      <Button @press="emit('close')">{{ t('ui.cancel') }}</Button>
      <Button v-if="proposals" @press="proposals = null">{{ t('hosts.access.back') }}</Button>
      <Button
        variant="primary"
        :disabled="proposals ? services.length === 0 || cluster.isDeclared === true : approved.length === 0"
        :busy="isSuggesting || isDetecting || isSaving"
        @press="submit"
        >{{ t(proposals ? 'operations.services.approve' : 'hosts.access.connect') }}</Button
      >
    </template>
  </Dialog>
</template>

<style scoped>
.fields,
section {
  display: grid;
  gap: var(--space-3);
}
h3 {
  font-size: var(--text-m);
}
dl {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: var(--space-1) var(--space-3);
  margin: 0;
}
dt {
  color: var(--text-2);
}
dd {
  margin: 0;
  overflow-wrap: anywhere;
  white-space: pre-wrap;
}
</style>
