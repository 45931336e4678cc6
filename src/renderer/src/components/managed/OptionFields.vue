<script setup lang="ts">
/**
 * Form fields for a managed cluster's options, generated from their descriptions. Options in `held` are disabled and
 * show the reason.
 */
import { computed } from 'vue'
import { supportedOptions } from '#contract/shards'
import {
  countsMembers,
  levelsOf,
  optionOf,
  type OptionName,
  type OptionValue,
  type ProtocolName,
  type ProtocolOptions,
} from '#managed'
import { OPTION_NAME_LABELS, OPTION_WAY_LABELS } from '../../composables/labels/managed'
import { Field, Notice, NumberInput, Segmented, Switch } from '../../ui'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import { OPTION_HINTS, OPTION_UNIT_LABELS } from './labels'
import PreferenceList from './PreferenceList.vue'

/** An omitted option has its default value. */
const chosen = defineModel<ProtocolOptions>({ required: true })
const props = defineProps<{
  protocol: ProtocolName
  isSharded: boolean
  /** The members that store data. */ members: readonly string[]
  held?: Partial<Readonly<Record<OptionName, string>>>
  disabled?: boolean
}>()
const fields = computed(() =>
  supportedOptions(props.protocol, props.isSharded).map((name) => {
    const option = optionOf(props.protocol, name)
    const value: OptionValue = chosen.value[name] ?? option.default
    // Each value of a choice has its own hint.
    const hint = props.held?.[name] ?? findLabel(OPTION_HINTS, option.kind === 'choice' ? String(value) : name)
    return {
      name,
      option,
      value,
      label: labelIn(OPTION_NAME_LABELS, name),
      hint,
      isHeld: props.disabled || props.held?.[name] !== undefined,
    }
  }),
)
const counts = computed(() => [
  { value: 0, text: tr`Majority` },
  ...props.members.map((_, at) => ({ value: at + 1, text: String(at + 1) })),
])
const mayQuorumsBeDisjoint = computed(
  () =>
    fields.value.some(({ option }) => countsMembers(option)) &&
    !levelsOf(props.protocol, chosen.value, props.members.length).includes('strong'),
)
/** Byte values are entered in KiB. */
const scaleOf = (unit: string): number => (unit === 'bytes' ? 1024 : 1)
const change = (name: OptionName, value: OptionValue | null): void => {
  if (value !== null) chosen.value = { ...chosen.value, [name]: value }
}
</script>

<template>
  <div class="q-stack">
    <Field
      v-for="{ name, option, value, label, hint, isHeld } of fields"
      :key="name"
      :label="label"
      :hint="hint"
      :inline="option.kind === 'switch'"
    >
      <Segmented
        v-if="option.kind === 'choice'"
        :model-value="String(value)"
        :label="label"
        :options="
          option.choices.map((choice) => ({ value: choice, text: findLabel(OPTION_WAY_LABELS, choice) ?? choice }))
        "
        :disabled="isHeld"
        @update:model-value="change(name, $event)"
      />
      <Switch
        v-else-if="option.kind === 'switch'"
        :model-value="value === true"
        :disabled="isHeld"
        @update:model-value="change(name, $event)"
      />
      <Segmented
        v-else-if="countsMembers(option)"
        :model-value="Number(value)"
        :label="label"
        :options="counts"
        :disabled="isHeld"
        @update:model-value="change(name, $event)"
      />
      <NumberInput
        v-else-if="option.kind === 'number'"
        :model-value="Number(value) / scaleOf(option.unit)"
        :min="option.min / scaleOf(option.unit)"
        :max="option.max / scaleOf(option.unit)"
        :step="option.min / scaleOf(option.unit)"
        :unit="findLabel(OPTION_UNIT_LABELS, option.unit)"
        :disabled="isHeld"
        @update:model-value="change(name, $event && $event * scaleOf(option.unit))"
      />
      <PreferenceList
        v-else
        :model-value="Array.isArray(value) ? value : []"
        :members="members"
        :max="option.max"
        :disabled="isHeld"
        @update:model-value="change(name, $event)"
      />
    </Field>
    <Notice v-if="mayQuorumsBeDisjoint" severity="warning">{{
      tr`R + W is not greater than ${members.length}: a read may miss a write, so strong and causal requests are rejected.`
    }}</Notice>
  </div>
</template>
