<script setup lang="ts">
/** The control for a field that has no fields of its own. */
import { computed, inject } from 'vue'
import { useI18n } from 'vue-i18n'
import { fullNameOf } from '#contract/sites'
import { present } from '#core/base'
import { useClusters } from '../../composables'
import { toDateTimeInput } from '../../composables/format/date-input'
import { Button, Checkbox, Field, Select, DateTimeInput, TextInput } from '../../ui'
import BrowseButton from './BrowseButton.vue'
import { defaultOf, savedTextOf, wasOn, type FormField } from './form'
import { FORM, LAYOUTS } from './layout'

const CLUSTER_KEYS = ['cluster', 'clusters', 'dependsOn']
const PEM_KEYS = ['ca', 'cert', 'key']
const TIME_KEYS = ['expires']
const LONG_KEYS = ['address', 'addressMap', 'url', 'command', ...PEM_KEYS]
/** By key, where the catalogue has the texts of its values. */
const VALUE_TEXTS: Readonly<Record<string, readonly string[]>> = {
  role: ['access.roles'],
  kind: ['receivers.kinds', 'receivers.products'],
  severity: ['receivers.severities'],
  to: ['routes.roles'],
  mode: ['operations.modes'],
  tool: ['resources.values.products', 'backups'],
  language: ['resources.values.languages'],
}

const text = defineModel<string>('text', { required: true })
const isOn = defineModel<boolean>('on', { required: true })
const file = defineModel<string | undefined>('file')
const props = defineProps<{ field: FormField; label: string; hint?: string; isNested?: boolean }>()
const [i18n, clusters] = [useI18n(), useClusters()]
const { t } = i18n
const { kind, mistakes } = present(inject(FORM), 'the form')
const error = computed(() => mistakes.value.get(props.field.id))
/** The name of a record's entry says nothing about its value. */
const key = computed(() => (props.field.isRow ? '' : props.field.key))

const linesOf = (lines: string): string[] => lines.split('\n').filter(Boolean)
function textOf(value: string): string {
  const path = (VALUE_TEXTS[key.value] ?? [`resources.values.${key.value}`])
    .map((each) => `${each}.${value}`)
    .find((each) => i18n.te(each))
  return path === undefined ? value : t(path)
}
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
  return props.field.isRequired
    ? []
    : [{ value: '', text: usual ? t('resources.byDefault', { value: usual.text }) : t('resources.notSet') }]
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
  if (isHidden.value) return t(isOn.value ? 'resources.stored' : 'resources.removed')
  return /^\d.*/.exec(defaultOf(props.field.schema) ?? '')?.[0]
})
const note = computed(() => {
  const { source, isReadOnly, marks, shape } = props.field
  if (file.value && text.value === '') return t('resources.fromFile', { name: file.value })
  if (source)
    return t(source.key.endsWith('File') ? 'resources.fromFile' : 'resources.fromVariable', { name: source.name })
  if (isReadOnly)
    return marks.includes('local')
      ? t('resources.onlyLocal')
      : marks.includes('address')
        ? t('resources.onlyAdmin')
        : undefined
  return props.hint ?? (shape === 'lines' && !choices.value ? t('resources.lines') : undefined)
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
      <BrowseButton v-else-if="takesFile" :disabled="text !== ''" @choose="file = $event">{{
        t('resources.useFile')
      }}</BrowseButton>
      <Button
        v-if="isHidden && !field.isReadOnly && !field.isRow && !['url', 'value'].includes(key)"
        variant="quiet"
        :disabled="text !== ''"
        :aria-label="`${t(isOn ? 'resources.remove' : 'resources.keep')}: ${label}`"
        @press="isOn = !isOn"
        >{{ t(isOn ? 'resources.remove' : 'resources.keep') }}</Button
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
