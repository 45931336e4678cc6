<script setup lang="ts">
/** The fields of a verb's inputs. `commit` is emitted when the user picks a value, or presses Enter in a text field. */
import { computed } from 'vue'
import type { ClusterView } from '#contract/clusters'
import type { Plan, VerbDescription } from '#contract/plans'
import { siteOf } from '#contract/sites'
import { isSubjectOf } from '#contract/verb-subjects'
import type { TopologyNode } from '#core/observe/types'
import { roleTextOf } from '../../composables/drawing/drawing'
import { VERB_INPUT_LABELS } from '../../composables/labels/operations'
import {
  canTakeOver,
  isFolded,
  isRequired,
  parseField,
  SWITCHES,
  TEXTS,
  usesBudget,
  type Draft,
  type TextName,
} from '../../composables/operations/form'
import { Checkbox, Field, Select, TextInput } from '../../ui'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import PathInput from '../editing/PathInput.vue'
import { FORM_ANY_LABELS, FORM_INVALID_LABELS, FORM_PLACEHOLDERS, OPERATE_FORM_LABELS } from './labels'
import SettingFields from './SettingFields.vue'

const draft = defineModel<Draft>({ required: true })
const props = defineProps<{
  clusterId: string
  verbId: string
  inputs: VerbDescription['inputs']
  /** Without it, members and groups are typed. */
  view: ClusterView | null
  plan: Plan | null
  disabled: boolean
}>()
const emit = defineEmits<{ commit: [] }>()
/** The option for `all` among the members. No member has this id. */
const ALL = '\n'

const members = computed(() => props.view?.derivation.topology.nodes)
const optionOf = (node: TopologyNode) => ({ value: node.id, text: `${node.name} · ${roleTextOf(node, new Map())}` })
/** The groups that hold data; undefined if the view lacks some of them. */
const groups = computed(() => {
  const observations = props.view?.moment.observations
  if (!observations || observations.some(({ hasMoreGroups }) => hasMoreGroups)) return undefined
  const withData = observations.flatMap((each) => each.groups).filter(({ role }) => role !== 'watcher')
  const ids = new Set(withData.map(({ groupId }) => groupId))
  return [...ids].sort().map((id) => ({ value: id, text: id }))
})

const subjects = computed(() => members.value?.filter(({ role }) => isSubjectOf(props.verbId, role)))
const successors = computed(() => members.value?.filter((node) => canTakeOver(node, groups.value?.length === 1)))

const nameOf = (value: string): string => members.value?.find(({ id }) => id === value)?.name ?? value

function optionsOf(name: TextName) {
  const nodes = name === 'member' ? subjects.value : name === 'to' ? successors.value : undefined
  const choices = name === 'group' ? groups.value : nodes?.map(optionOf)
  if (!choices) return undefined
  const value = draft.value[name] ?? ''
  const isNeeded = isRequired(props.inputs, name)
  return [
    { value: '', text: isNeeded ? tr`Choose…` : (findLabel(FORM_ANY_LABELS, name) ?? ''), disabled: isNeeded },
    ...(name === 'member' && props.inputs.all ? [{ value: ALL, text: tr`All members, one at a time` }] : []),
    ...(value === '' || choices.some((each) => each.value === value) ? [] : [{ value, text: nameOf(value) }]),
    ...choices,
  ]
}
const hasOneGroup = computed(() => props.inputs.group === 'optional' && (groups.value?.length ?? Infinity) <= 1)
/** A session that was chosen from a list comes as a reference, which nobody reads or edits. The plan names it. */
const isSessionChosen = draft.value.session !== undefined
const isNeedless = (name: TextName): boolean =>
  name === 'group'
    ? hasOneGroup.value
    : name === 'maxPauseMs' && draft.value.maxPauseMs === undefined && props.plan !== null && !usesBudget(props.plan)
const fields = computed(() =>
  TEXTS.filter((name) => props.inputs[name] && !isNeedless(name) && !isFolded(props.inputs, name)).map((name) => ({
    name,
    options: optionsOf(name),
  })),
)
const folded = computed(() => TEXTS.filter((name) => isFolded(props.inputs, name)))
const startsUnfolded = folded.value.some((name) => draft.value[name])
const asksLoss = computed(
  () => props.plan === null || props.plan.risk === 'can-lose-data' || draft.value.acceptLoss === true,
)
const switches = computed(() =>
  SWITCHES.filter(
    (name) =>
      props.inputs[name] &&
      (name !== 'acceptLoss' || asksLoss.value) &&
      !(name === 'all' && props.inputs.member && members.value),
  ),
)
function errorOf(name: TextName): string | null {
  const text = draft.value[name]?.trim() ?? ''
  return text !== '' && parseField(name, text) === null ? (findLabel(FORM_INVALID_LABELS, name) ?? null) : null
}

function pick(change: Draft): void {
  draft.value = { ...draft.value, ...change }
  emit('commit')
}
const select = (name: TextName, value: string): void =>
  pick(name === 'member' ? { member: value === ALL ? '' : value, all: value === ALL } : { [name]: value })
</script>

<template>
  <fieldset
    v-if="!isSessionChosen && (inputs.settings || fields.length + switches.length > 0)"
    class="form"
    :disabled="disabled"
  >
    <SettingFields
      v-if="inputs.settings"
      class="wide"
      :cluster-id="clusterId"
      :model-value="draft.settings ?? []"
      @update:model-value="draft = { ...draft, settings: $event }"
      @commit="emit('commit')"
    />
    <Field
      v-for="{ name, options } of fields"
      :key="name"
      :class="name"
      :label="labelIn(VERB_INPUT_LABELS, name)"
      :required="isRequired(inputs, name)"
      :error="errorOf(name)"
    >
      <Select
        v-if="options"
        :model-value="name === 'member' && draft.all ? ALL : (draft[name] ?? '')"
        :options="options"
        @update:model-value="select(name, $event)"
      />
      <PathInput
        v-else-if="name === 'file'"
        saves
        :model-value="draft.file ?? ''"
        :is-remote="Boolean(view && siteOf(view.moment.clusterId))"
        :placeholder="tr`Absolute path on the console’s machine`"
        @update:model-value="draft = { ...draft, file: $event }"
        @enter="emit('commit')"
      />
      <TextInput
        v-else
        :model-value="draft[name] ?? ''"
        :placeholder="labelIn(FORM_PLACEHOLDERS, name)"
        @update:model-value="draft = { ...draft, [name]: $event }"
        @enter="emit('commit')"
      />
    </Field>
    <details v-if="folded.length > 0" class="q-fold wide" :open="startsUnfolded">
      <summary>{{ tr`Host, commands and paths` }}</summary>
      <div class="form">
        <Field v-for="name of folded" :key="name" :label="labelIn(VERB_INPUT_LABELS, name)">
          <TextInput
            :model-value="draft[name] ?? ''"
            :placeholder="name === 'host' ? tr`The host of the address` : labelIn(FORM_PLACEHOLDERS, name)"
            @update:model-value="draft = { ...draft, [name]: $event }"
            @enter="emit('commit')"
          />
        </Field>
      </div>
    </details>
    <Checkbox
      v-for="name of switches"
      :key="name"
      class="wide"
      :model-value="draft[name] === true"
      :label="labelIn(OPERATE_FORM_LABELS, name)"
      @update:model-value="pick({ [name]: $event })"
    />
  </fieldset>
</template>

<style scoped>
.form {
  display: flex;
  flex-wrap: wrap;
  align-items: flex-start;
  gap: var(--space-3);
  min-width: 0;
  margin: 0;
  padding: 0;
  border: 0;
}
.form > * {
  flex: 1 1 200px;
}
.form > .maxPauseMs {
  flex: 0 1 200px;
}
.form > .wide {
  flex-basis: 100%;
}
details .form {
  margin-top: var(--space-3);
}
details .form > * {
  flex-basis: 300px;
}
.form :deep(.select) {
  width: 100%;
}
</style>
