<script setup lang="ts">
/** Adds a function. If this client may not, shows the equivalent command line for a terminal. */
import { computed, reactive, ref } from 'vue'
import { X } from 'lucide-vue-next'
import { FUNCTION_LIMITS, FUNCTION_NAME, functionArguments } from '#contract/functions'
import { commandLine, RECEIVER_LIMITS } from '#contract/receivers'
import { isStepTrigger, TRIGGER_NAMES, TRIGGERS } from '#contract/triggers'
import FormDialog from '../../components/editing/FormDialog.vue'
import TerminalAdvice from '../../components/editing/TerminalAdvice.vue'
import { useClusters, useConsole, useSystem } from '../../composables'
import { Button, Checkbox, Field, IconButton, NumberInput, Select, TextInput } from '../../ui'
import PathInput from '../../components/editing/PathInput.vue'
import { labelIn, tr, translate } from '../../ui/i18n'
import { emptyDraft, LIMIT_FIELDS, toNewFunction, variablesOf } from './draft'
import { FUNCTION_FORM_LABELS } from './labels'

const emit = defineEmits<{ close: [] }>()
const client = useConsole()
const system = useSystem()
const clusters = useClusters()
const draft = reactive(emptyDraft())

const triggers = TRIGGER_NAMES.map((value) => ({ value, text: value }))
const scopes = computed(() => [
  { value: '', text: tr`All clusters` },
  ...clusters.own.map(({ id, name }) => ({ value: id, text: name })),
])
const terminalLine = computed(() =>
  commandLine([
    ...['quorate', 'function', 'add'],
    ...(system.status ? ['--data', system.status.dataDirectory] : []),
    ...functionArguments(toNewFunction(draft)),
  ]),
)

const mistakes = computed(
  () =>
    ({
      name: !FUNCTION_NAME.test(draft.name.trim()) && 'badName',
      program: draft.program.trim() === '' && 'required',
      schedule: draft.on.includes('schedule') && draft.schedule.trim() === '' && 'required',
      variables: variablesOf(draft.variables) === null && 'badVariables',
      secrets: variablesOf(draft.secrets) === null && 'badVariables',
    }) as const,
)
const [wasSubmitted, isExpanded] = [ref(false), ref(false)]
const errorOf = (field: keyof typeof mistakes.value): string | null =>
  wasSubmitted.value && mistakes.value[field] ? labelIn(FUNCTION_FORM_LABELS, mistakes.value[field]) : null

function send(signal: AbortSignal) {
  wasSubmitted.value = true
  if (mistakes.value.variables || mistakes.value.secrets) isExpanded.value = true
  if (Object.values(mistakes.value).some(Boolean)) return null
  return client.call('functions.add', toNewFunction(draft), { signal, timeoutMs: RECEIVER_LIMITS.consentTimeoutMs })
}
</script>

<template>
  <FormDialog :width-px="600" :title="tr`Add function`" :action="tr`Add function`" :send="send" @close="emit('close')">
    <div class="q-columns">
      <Field :label="tr`Name`" :error="errorOf('name')"><TextInput v-model="draft.name" mono :maxlength="64" /></Field>
      <Field :label="tr`Cluster`"><Select v-model="draft.clusterId" :options="scopes" /></Field>
    </div>
    <Checkbox v-if="draft.clusterId === ''" v-model="draft.withSandbox" :label="tr`Include the sandbox`" />
    <div v-for="(trigger, at) of draft.on" :key="at" class="trigger">
      <Field :label="tr`Trigger`" :hint="translate(TRIGGERS[trigger].text)">
        <Select :model-value="trigger" :options="triggers" @update:model-value="draft.on[at] = $event" />
      </Field>
      <IconButton
        v-if="draft.on.length > 1"
        size="s"
        :label="`${tr`Remove`}: ${trigger}`"
        @press="draft.on.splice(at, 1)"
        ><X :size="14" aria-hidden="true"
      /></IconButton>
    </div>
    <div class="q-row">
      <Button size="s" @press="draft.on.push('http')">{{ tr`Add a trigger` }}</Button>
      <Checkbox v-model="draft.newestOnly" :label="tr`Only the newest event`" />
      <Checkbox v-if="draft.on.some(isStepTrigger)" v-model="draft.stops" :label="tr`A failure stops the operation`" />
    </div>
    <Field v-if="draft.on.includes('schedule')" :label="tr`Cron schedule`" :error="errorOf('schedule')">
      <TextInput v-model="draft.schedule" mono placeholder="0 3 * * *" />
    </Field>
    <Field v-if="draft.on.some((each) => each.startsWith('operation.'))" :label="tr`Only these operations`">
      <TextInput v-model="draft.operations" mono placeholder="switchover, restart" />
    </Field>
    <Field
      :label="tr`Program or module`"
      :hint="tr`The function runs with your privileges. Add only code that you trust.`"
      :error="errorOf('program')"
    >
      <PathInput v-model="draft.program" :is-remote="draft.host !== ''" placeholder="/usr/local/bin/move-vip" />
    </Field>
    <Field :label="tr`Arguments, one per line`"><TextInput v-model="draft.argumentLines" mono :rows="2" /></Field>
    <details class="q-fold" :open="isExpanded" @toggle="isExpanded = ($event.target as HTMLDetailsElement).open">
      <summary>{{ tr`Host, variables and limits` }}</summary>
      <div class="q-columns">
        <Field :label="tr`SSH host`"><TextInput v-model="draft.host" mono /></Field>
        <Field
          v-for="{ key, label, unit, size } of LIMIT_FIELDS"
          :key="key"
          :label="labelIn(FUNCTION_FORM_LABELS, label)"
        >
          <NumberInput
            v-model="draft.limits[key]"
            :unit="unit"
            :min="Math.ceil(FUNCTION_LIMITS[key].min / size)"
            :max="FUNCTION_LIMITS[key].max / size"
          />
        </Field>
      </div>
      <div class="q-columns">
        <Field :label="tr`Variables, one per line`" :error="errorOf('variables')">
          <TextInput v-model="draft.variables" mono :rows="2" placeholder="INTERFACE=eth0" />
        </Field>
        <Field :label="tr`Secret files, one per line`" :error="errorOf('secrets')">
          <TextInput v-model="draft.secrets" mono :rows="2" placeholder="TOKEN=/etc/quorate/token" />
        </Field>
      </div>
    </details>
    <template #failure="{ failure }">
      <TerminalAdvice
        v-if="failure.code === 'needs-consent' || failure.code === 'forbidden'"
        :text="tr`Only the desktop app or a terminal on the console’s machine can add a function. Run:`"
        :command="terminalLine"
        :copy-label="tr`Copy the command`"
      />
    </template>
  </FormDialog>
</template>

<style scoped>
.trigger {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  grid-auto-flow: column;
  align-items: center;
  gap: var(--space-3);
}
</style>
