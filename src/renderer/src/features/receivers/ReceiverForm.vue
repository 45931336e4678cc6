<script setup lang="ts">
/** Adds a receiver. If this client may not add a command, shows the equivalent command line for a terminal. */
import { computed, reactive, ref, watch } from 'vue'
import { REPORT_LANGUAGES, type ReportLanguage } from '#contract/incidents'
import {
  commandLine,
  KIND_TRAITS,
  PAGERDUTY_URL,
  RECEIVER_LIMITS,
  SERVICE_KINDS,
  SEVERITIES,
  type ReceiverKind,
  type ServiceKind,
} from '#contract/receivers'
import FormDialog from '../../components/editing/FormDialog.vue'
import TerminalAdvice from '../../components/editing/TerminalAdvice.vue'
import { useClusters, useConsole, useSystem } from '../../composables'
import PathInput from '../../components/editing/PathInput.vue'
import { RECEIVER_KIND_LABELS, RECEIVER_SEVERITY_LABELS } from '../../composables/labels/incidents'
import { LANGUAGE_LABELS } from '../../composables/labels/languages'
import { Checkbox, Field, NumberInput, Segmented, Select, TextInput } from '../../ui'
import { findLabel, labelIn, locale, tr } from '../../ui/i18n'
import { RECEIVER_HINTS, RECEIVER_SECRET_LABELS, receiverBadMailLabels } from './labels'
import { badMailFields, commandOf, emptyDraft, hasLanguage, hasUser, headersOf, toNewReceiver } from './receiver-draft'

const emit = defineEmits<{ close: [] }>()
const client = useConsole()
const system = useSystem()
const clusters = useClusters()

const GROUPS = ['webhook', 'service', 'command'] as const
const group = ref<(typeof GROUPS)[number]>('webhook')
const service = ref<ServiceKind>('alertmanager')
const kind = computed<ReceiverKind>(() => (group.value === 'service' ? service.value : group.value))
const traits = computed(() => KIND_TRAITS[kind.value])
const draft = reactive(emptyDraft())
const language = ref<ReportLanguage>(locale.value)
// One service's credentials must not go to another.
watch(kind, () => Object.assign(draft, { user: '', secret: '', headers: '' }))

const groups = computed(() => GROUPS.map((value) => ({ value, text: labelIn(RECEIVER_KIND_LABELS, value) })))
const services = computed(() =>
  SERVICE_KINDS.flatMap((value) =>
    value === 'webhook' ? [] : [{ value, text: labelIn(RECEIVER_KIND_LABELS, value) }],
  ),
)
const severities = computed(() =>
  SEVERITIES.map((value) => ({ value, text: labelIn(RECEIVER_SEVERITY_LABELS, value) })),
)
const languages = computed(() => REPORT_LANGUAGES.map((value) => ({ value, text: labelIn(LANGUAGE_LABELS, value) })))
const scopes = computed(() => [
  { value: '', text: tr`All clusters` },
  ...clusters.own.map(({ id, name }) => ({ value: id, text: name })),
])
const urlHint = computed(() =>
  [
    findLabel(RECEIVER_HINTS, kind.value),
    system.status?.secretStore === 'system'
      ? tr`The URL is saved in the secret store.`
      : tr`No secret store is available: the URL is saved in a file that only you can read.`,
  ].join(' '),
)
const urlPlaceholder = computed(() =>
  kind.value === 'pagerduty' ? PAGERDUTY_URL : kind.value === 'email' ? 'smtp://' : 'https://',
)
const headersError = computed(() => (headersOf(draft) === null ? tr`Write each header as Name: value.` : null))
const wasSubmitted = ref(false)
const badFields = computed(() => (kind.value === 'email' ? badMailFields(draft) : []))
const mailError = (field: 'from' | 'to'): string | null =>
  wasSubmitted.value && badFields.value.includes(field)
    ? labelIn(receiverBadMailLabels({ example: 'ops@example.com', max: RECEIVER_LIMITS.recipientsMax }), field)
    : null
const terminalLine = computed(() =>
  commandLine([
    'quorate',
    'alerts',
    'receivers',
    'add',
    ...(system.status ? ['--data', system.status.dataDirectory] : []),
    ...(draft.clusterId === '' ? [] : ['--cluster', draft.clusterId]),
    ...(draft.clusterId === '' && !draft.withSandbox ? ['--skip-sandbox'] : []),
    ...(draft.severity === 'info' ? [] : ['--severity', draft.severity]),
    ...(draft.name.trim() === '' ? [] : ['--name', draft.name.trim()]),
    '--',
    ...commandOf(draft),
  ]),
)

const isExpanded = ref(false)
function send(signal: AbortSignal) {
  if (headersError.value !== null) isExpanded.value = true
  wasSubmitted.value = badFields.value.length > 0
  if (headersError.value !== null || badFields.value.length > 0) return null
  const wanted = toNewReceiver(kind.value, language.value, draft)
  return client.call('receivers.add', wanted, { signal, timeoutMs: RECEIVER_LIMITS.consentTimeoutMs })
}
</script>

<template>
  <FormDialog :width-px="600" :title="tr`Add receiver`" :action="tr`Add`" :send="send" @close="emit('close')">
    <div class="q-row">
      <Segmented v-model="group" :label="tr`Receiver type`" :options="groups" />
      <Select v-if="group === 'service'" v-model="service" :label="tr`Service`" :options="services" />
    </div>
    <template v-if="kind === 'command'">
      <Field :label="tr`Program`" :hint="tr`Runs without a shell, and reads each alert as JSON on standard input.`"
        ><PathInput v-model="draft.program" placeholder="/usr/local/bin/page"
      /></Field>
      <Field :label="tr`Arguments, one per line`"><TextInput v-model="draft.argumentLines" mono :rows="2" /></Field>
    </template>
    <Field v-else :label="tr`URL`" :hint="urlHint">
      <TextInput v-model="draft.url" mono :placeholder="urlPlaceholder" :maxlength="RECEIVER_LIMITS.urlCharactersMax" />
    </Field>
    <Field v-if="traits.secret && !hasUser(kind)" :label="labelIn(RECEIVER_SECRET_LABELS, traits.secret)">
      <TextInput v-model="draft.secret" type="password" />
    </Field>
    <div v-if="kind === 'email'" class="q-columns">
      <Field :label="tr`Sender`" :error="mailError('from')"><TextInput v-model="draft.from" mono /></Field>
      <Field :label="tr`Recipients, separated by commas`" :error="mailError('to')"
        ><TextInput v-model="draft.to" mono
      /></Field>
    </div>
    <div v-if="traits.gets === 'beats'" class="q-columns">
      <Field :label="tr`Interval`">
        <NumberInput
          v-model="draft.everySeconds"
          time-unit="s"
          unit="s"
          :min="1"
          :max="RECEIVER_LIMITS.heartbeatMs.max / 1000"
        />
      </Field>
    </div>
    <div v-else class="q-columns">
      <Field :label="tr`Alerts from`"><Select v-model="draft.clusterId" :options="scopes" /></Field>
      <Field :label="tr`Severity`"><Select v-model="draft.severity" :options="severities" /></Field>
      <Checkbox v-if="draft.clusterId === ''" v-model="draft.withSandbox" :label="tr`Include the sandbox`" />
    </div>
    <details class="q-fold" :open="isExpanded" @toggle="isExpanded = ($event.target as HTMLDetailsElement).open">
      <summary>{{ kind === 'command' || !hasUser(kind) ? tr`More options` : tr`Login and more options` }}</summary>
      <div class="q-stack">
        <div v-if="traits.secret && hasUser(kind)" class="q-columns">
          <Field :label="tr`User`"><TextInput v-model="draft.user" /></Field>
          <Field :label="labelIn(RECEIVER_SECRET_LABELS, traits.secret)"
            ><TextInput v-model="draft.secret" type="password"
          /></Field>
        </div>
        <div class="q-columns">
          <Field :label="tr`Name`">
            <TextInput v-model="draft.name" :maxlength="RECEIVER_LIMITS.nameCharactersMax" />
          </Field>
          <Field v-if="hasLanguage(kind)" :label="tr`Message language`">
            <Select v-model="language" :options="languages" />
          </Field>
        </div>
        <Field
          v-if="kind !== 'command' && kind !== 'email'"
          :label="tr`HTTP headers, one per line`"
          :error="headersError"
        >
          <TextInput v-model="draft.headers" mono :rows="2" placeholder="X-Scope-OrgID: ops" />
        </Field>
        <Field v-if="kind !== 'command'" :label="tr`Private certificate authority (PEM)`">
          <TextInput v-model="draft.ca" mono :rows="2" placeholder="-----BEGIN CERTIFICATE-----" />
        </Field>
      </div>
    </details>
    <template #failure="{ failure }">
      <TerminalAdvice
        v-if="kind === 'command' && (failure.code === 'needs-consent' || failure.code === 'forbidden')"
        :text="tr`A command cannot be approved from a browser. To add it, run this in a terminal:`"
        :command="terminalLine"
        :copy-label="tr`Copy the command`"
      />
    </template>
  </FormDialog>
</template>
