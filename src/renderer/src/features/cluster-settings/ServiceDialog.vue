<script setup lang="ts">
/** Sets or removes the host access of a member. */
import { computed, reactive, ref } from 'vue'
import { serviceArguments, type Service, type ServiceField } from '#contract/operation-settings'
import { RECEIVER_LIMITS } from '#contract/receivers'
import { diff } from '#core/base'
import FormDialog from '../../components/editing/FormDialog.vue'
import { useClusters, useConsole, useRequest } from '../../composables'
import { useOperationSettings } from '../../composables/operations/useOperationSettings'
import CommandLine from '../../components/shards/CommandLine.vue'
import { SERVICE_FIELD_LABELS } from '../../composables/labels/operations'
import { Button, Field, Notice, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { SERVICE_HINTS } from './labels'
import MemberFacts from './MemberFacts.vue'

const props = defineProps<{
  clusterId: string
  member: { readonly id: string; readonly name: string }
  service?: Service
}>()
const emit = defineEmits<{ close: [] }>()
const MAIN = ['host', 'stop', 'start'] as const
const OPTIONAL = [
  'unit',
  'container',
  props.service?.pgdata ? 'pgdata' : 'dataDir',
  'configFile',
  'binDir',
  'runAs',
  'sshConfig',
] as const
const client = useConsole()
const { store } = useOperationSettings(props.clusterId)
const { run: readFacts, value: reports } = useRequest(() =>
  client.call('operations.facts', { clusterId: props.clusterId }),
)
void readFacts()
const report = computed(() => reports.value?.find(({ nodeId }) => nodeId === props.member.id))
const applies = (name: ServiceField): boolean => report.value?.inapplicable.includes(name) !== true
const form = reactive({
  ...(Object.fromEntries([...MAIN, ...OPTIONAL].map((name) => [name, ''])) as Record<keyof Service, string>),
  ...props.service,
  logFiles: props.service?.logFiles?.join('\n') ?? '',
})
const isInContainer = props.service?.daemon !== undefined
const hasOptional = isInContainer || OPTIONAL.some((name) => form[name] !== '')
const isComplete = computed(() => form.host.trim() !== '')
const entered = computed((): Service => {
  const given = [...MAIN, ...OPTIONAL]
    .filter((name) => applies(name) && form[name].trim() !== '')
    .map((name) => [name, form[name]] as const)
  const logFiles = form.logFiles.split('\n').filter((line) => line.trim() !== '')
  return { host: form.host, ...Object.fromEntries(given), ...(logFiles.length > 0 && { logFiles }) }
})
const clusterName = useClusters().byId(props.clusterId)?.name ?? props.clusterId

const isStale = ref(false)

async function set(service: Service | null) {
  // The form replaces every field, so it would undo what somebody else has changed.
  const current = store(await client.call('operations.settings', { clusterId: props.clusterId }))
  if (!current.ok) return current
  isStale.value = diff(props.service ?? null, current.value.services[props.member.id] ?? null) !== undefined
  if (isStale.value) return null
  const input = { clusterId: props.clusterId, nodeId: props.member.id, service }
  // The desktop asks for approval in a dialog of its own, which a page cannot answer.
  return store(await client.call('operations.setService', input, { timeoutMs: RECEIVER_LIMITS.consentTimeoutMs }))
}
</script>

<template>
  <FormDialog
    :width-px="600"
    :title="tr`Host access for ${member.name}`"
    :description="
      isInContainer
        ? tr`Quorate stops and starts this member’s container itself. All paths are those inside the container.`
        : tr`Quorate reads metrics and logs as the SSH user. The commands run only when you apply a plan that lists them.`
    "
    :action="tr`Approve and save`"
    :disabled="!isComplete"
    :send="() => set(entered)"
    @close="emit('close')"
  >
    <MemberFacts v-if="report" :report="report" />
    <Field
      v-for="name of isInContainer ? [] : MAIN"
      :key="name"
      :required="name === 'host'"
      :label="labelIn(SERVICE_FIELD_LABELS, name)"
      :hint="labelIn(SERVICE_HINTS, name)"
      ><TextInput v-model="form[name]" mono
    /></Field>
    <Field :label="tr`Log files`" :hint="tr`One path per line.`"
      ><TextInput v-model="form.logFiles" mono :rows="2"
    /></Field>
    <details class="q-fold" :open="hasOptional">
      <summary>{{ tr`More settings` }}</summary>
      <div class="q-stack">
        <p class="faint">{{ tr`Most members need none of these. The plan tells you if one is needed.` }}</p>
        <Field v-for="name of OPTIONAL.filter(applies)" :key="name" :label="labelIn(SERVICE_FIELD_LABELS, name)"
          ><TextInput v-model="form[name]" mono
        /></Field>
      </div>
    </details>
    <Notice v-if="isStale" severity="warning" :title="tr`The item has changed since it was read.`">{{
      tr`Reload the item, and repeat the change.`
    }}</Notice>
    <template #failure="{ failure }">
      <template v-if="failure.code === 'not-approved'">
        <Notice severity="warning" :title="tr`The commands were not saved.`">{{
          tr`Approve the commands in the desktop app’s system dialog, or by running this command in a terminal.`
        }}</Notice>
        <CommandLine :words="['cluster', 'service', clusterName, member.id, ...serviceArguments(entered).flat()]" />
      </template>
    </template>
    <template #buttons="{ run }">
      <Button v-if="service" @press="run(() => set(null))">{{ tr`Remove` }}</Button>
    </template>
  </FormDialog>
</template>
