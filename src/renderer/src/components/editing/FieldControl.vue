<script setup lang="ts">
/** The control for a field that has no fields of its own. */
import { computed, inject } from 'vue'
import { fullNameOf } from '#contract/sites'
import { present, t } from '#core/base'
import { useClusters } from '../../composables'
import { toDateTimeInput } from '../../composables/format/date-input'
import { RECEIVER_KIND_LABELS, RECEIVER_SEVERITY_LABELS } from '../../composables/labels/incidents'
import { MODE_LABELS } from '../../composables/labels/operations'
import { ROUTE_ROLE_LABELS } from '../../composables/labels/routes'
import { LANGUAGE_LABELS } from '../../composables/labels/languages'
import { ACCESS_ROLE_LABELS } from '../../composables/labels/settings'
import { Button, Checkbox, Field, Select, DateTimeInput, TextInput } from '../../ui'
import { findLabel, tr, type Labels } from '../../ui/i18n'
import BrowseButton from './BrowseButton.vue'
import { defaultOf, savedTextOf, wasOn, type FormField } from './form'
import { FORM, LAYOUTS } from './layout'

const CLUSTER_KEYS = ['cluster', 'clusters', 'dependsOn']
const PEM_KEYS = ['ca', 'cert', 'key']
const TIME_KEYS = ['expires']
const LONG_KEYS = ['address', 'addressMap', 'url', 'command', ...PEM_KEYS]
/** By key, where the catalogue has the texts of its values. */
const VALUE_LABELS: Readonly<Record<string, Labels>> = {
  role: ACCESS_ROLE_LABELS,
  kind: RECEIVER_KIND_LABELS,
  severity: RECEIVER_SEVERITY_LABELS,
  to: ROUTE_ROLE_LABELS,
  mode: MODE_LABELS,
  tool: { pgbackrest: 'pgBackRest', barman: 'Barman', job: t`A job that reports its backups` },
  language: LANGUAGE_LABELS,
  action: { allow: t`Allow`, deny: t`Deny` },
  onFailure: { stop: t`Stop the operation`, continue: t`Continue the operation` },
  verify: { full: t`Issuer and name`, ca: t`Issuer only`, none: t.context('resources')`None` },
}

const text = defineModel<string>('text', { required: true })
const isOn = defineModel<boolean>('on', { required: true })
const file = defineModel<string | undefined>('file')
const props = defineProps<{ field: FormField; label: string; hint?: string; isNested?: boolean }>()
const clusters = useClusters()
const { kind, mistakes } = present(inject(FORM), 'the form')
const error = computed(() => mistakes.value.get(props.field.id))
/** The name of a record's entry says nothing about its value. */
const key = computed(() => (props.field.isRow ? '' : props.field.key))

const linesOf = (lines: string): string[] => lines.split('\n').filter(Boolean)
const textOf = (value: string): string => findLabel(VALUE_LABELS[key.value], value) ?? value
const choices = computed(() => {
  const { schema } = props.field
  const known = CLUSTER_KEYS.includes(key.value)
    ? (kind === 'token' ? (clusters.list ?? []) : clusters.own).map(fullNameOf)
    : 'const' in schema
      ? []
      : (schema.items ?? schema).enum?.map(String)
  return (
    known &&
    [...new Set([...known, ...linesOf(savedTextOf(props.field))])].map((value) => ({ value, text: textOf(value) }))
  )
})
const unset = computed(() => {
  const usual = choices.value?.find(({ value }) => value === defaultOf(props.field.schema))
  return props.field.isRequired ? [] : [{ value: '', text: usual ? tr`Default (${usual.text})` : tr`Not set` }]
})
function choose(value: string, isChosen: boolean): void {
  text.value = [...linesOf(text.value).filter((each) => each !== value), ...(isChosen ? [value] : [])].join('\n')
}

/** The user enters local time, and the console may be in another zone. */
const time = computed({
  get: () => text.value && toDateTimeInput(Date.parse(text.value)),
  set: (local) => (text.value = Number.isNaN(Date.parse(local)) ? '' : new Date(local).toISOString()),
})

/** The saved value is not shown, and stays unless it is replaced or removed. */
const isHidden = computed(
  () => props.field.source !== undefined || (props.field.shape === 'secret' && wasOn(props.field)),
)
const placeholder = computed(() => {
  if (isHidden.value) return isOn.value ? tr`A value is stored. Type to replace it.` : tr`Will be removed when you save`
  return /^\d.*/.exec(defaultOf(props.field.schema) ?? '')?.[0]
})
const note = computed(() => {
  const { source, isReadOnly, marks, shape } = props.field
  if (file.value && text.value === '') return tr`Read from the file ${file.value}.`
  if (source)
    return source.key.endsWith('File')
      ? tr`Read from the file ${source.name}.`
      : tr`Read from the variable ${source.name}.`
  if (isReadOnly)
    return marks.includes('local')
      ? tr`Change this setting in a terminal on the console’s machine.`
      : marks.includes('address')
        ? tr`Only an admin of all clusters can change this setting.`
        : undefined
  return props.hint ?? (shape === 'lines' && !choices.value ? tr`One per line.` : undefined)
})
const isPath = computed(() => !props.field.isReadOnly && /File$|^(command|sshConfig|kubeconfig)$/.test(key.value))
const takesFile = computed(
  () => !props.isNested && !props.field.isReadOnly && LAYOUTS[kind]?.secretFiles?.includes(key.value),
)
/** The further lines of a command are its arguments. */
const setPath = (path: string): void => void (text.value = text.value.replace(/^.*/, () => path))
const rows = computed(() => {
  const count = savedTextOf(props.field).split('\n').length
  return props.field.shape === 'lines' || PEM_KEYS.includes(key.value) || count > 1 ? Math.min(count + 1, 6) : undefined
})
</script>

<template>
  <div v-if="field.shape === 'flag' || (field.shape === 'lines' && choices)" class="wide q-stack tight">
    <Checkbox v-if="field.shape === 'flag'" v-model="isOn" :label="label" :disabled="field.isReadOnly" />
    <template v-else>
      <span class="label" aria-hidden="true">{{ label }}</span>
      <div class="choices" role="group" :aria-label="label">
        <Checkbox
          v-for="each of choices"
          :key="each.value"
          :model-value="linesOf(text).includes(each.value)"
          :label="each.text"
          :disabled="field.isReadOnly"
          @update:model-value="choose(each.value, $event)"
        />
      </div>
    </template>
    <p v-if="note" class="faint">{{ note }}</p>
    <p v-if="error" data-mistake role="alert" tabindex="-1">{{ error }}</p>
  </div>
  <Field v-else :class="{ wide: LONG_KEYS.includes(key) || takesFile }" :label="label" :hint="note" :error="error">
    <div class="line">
      <Select v-if="choices" v-model="text" :options="[...unset, ...choices]" :disabled="field.isReadOnly" />
      <DateTimeInput v-else-if="TIME_KEYS.includes(key)" v-model="time" :disabled="field.isReadOnly" />
      <TextInput
        v-else
        v-model="text"
        :type="field.shape === 'secret' && key !== 'url' ? 'password' : 'text'"
        :autocomplete="field.shape === 'secret' ? 'new-password' : 'off'"
        :mono="LONG_KEYS.includes(key) && text !== ''"
        :rows="rows"
        :placeholder="placeholder"
        :disabled="field.isReadOnly"
      />
      <BrowseButton v-if="isPath" @choose="setPath" />
      <BrowseButton v-else-if="takesFile" :disabled="text !== ''" @choose="file = $event">{{ tr`File…` }}</BrowseButton>
      <Button
        v-if="isHidden && !field.isReadOnly && !field.isRow && !['url', 'value'].includes(key)"
        variant="quiet"
        :disabled="text !== ''"
        :aria-label="`${isOn ? tr`Remove` : tr`Keep`}: ${label}`"
        @press="isOn = !isOn"
        >{{ isOn ? tr`Remove` : tr`Keep` }}</Button
      >
    </div>
  </Field>
</template>

<style scoped>
.wide {
  grid-column: 1 / -1;
}
.label {
  font-weight: var(--weight-medium);
}
.choices {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(170px, 1fr));
  gap: var(--space-1) var(--space-2);
  overflow-wrap: anywhere;
}
.line {
  display: flex;
  gap: var(--space-1);
}
.line > :first-child {
  flex: 1;
}
p {
  font-size: var(--text-s);
}
[data-mistake] {
  color: var(--state-lost);
}
</style>
