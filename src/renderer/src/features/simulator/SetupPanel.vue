<script setup lang="ts">
/** Simulation settings: protocol, members, faults and seed. Equal settings produce the same run, event for event. */
import { computed } from 'vue'
import { Dices, Play } from 'lucide-vue-next'
import { failuresTolerated } from '#core/observe'
import { PROTOCOL_NAMES, PROTOCOLS } from '#managed/core/protocols'
import { PROFILES } from '#managed/sim'
import { PROTOCOL_LABELS } from '../../composables/labels/managed'
import { Button, Checkbox, Field, IconButton, Notice, NumberInput, Segmented, Select } from '../../ui'
import {
  FAULT_GROUPS,
  hasBreakableAssumption,
  supportsProfile,
  nodeCounts,
  SEED_MAX,
  type Choices,
  type FaultGroup,
  type Protocol,
} from '../../composables/simulation/choices'
import { labelIn, tr } from '../../ui/i18n'
import {
  SIMULATOR_GROUP_LABELS,
  SIMULATOR_PROFILE_HINTS,
  SIMULATOR_PROFILE_LABELS,
  SIMULATOR_SYNCHRONY_HINTS,
  SIMULATOR_SYNCHRONY_LABELS,
} from './labels'

const SYNCHRONY_NAMES = ['drawn', 'synchronous', 'partially-synchronous', 'asynchronous'] as const

const choices = defineModel<Choices>({ required: true })
defineProps<{ busy: boolean }>()
const emit = defineEmits<{ start: [] }>()

const change = (part: Partial<Choices>): void => {
  choices.value = { ...choices.value, ...part }
}
const protocol = computed({
  get: () => choices.value.protocol,
  set: (next: Protocol) => {
    const counts = nodeCounts(next)
    const nodes = counts.includes(choices.value.nodes) ? choices.value.nodes : (counts[0] ?? 3)
    const groups = PROTOCOLS[next].toleratesByzantine
      ? [...new Set([...choices.value.groups, 'byzantine' as const])]
      : choices.value.groups.filter((group) => group !== 'byzantine')
    change({
      protocol: next,
      nodes,
      groups,
      beyond: choices.value.beyond && hasBreakableAssumption(next),
      profile: supportsProfile(choices.value.profile, next) ? choices.value.profile : 'mixed',
    })
  },
})
const nodes = computed({ get: () => choices.value.nodes, set: (next: number) => change({ nodes: next }) })
const seed = computed({ get: () => choices.value.seed, set: (next: number | null) => change({ seed: next ?? 1 }) })
const profile = computed({
  get: () => choices.value.profile,
  set: (next: Choices['profile']) => change({ profile: next }),
})
const synchrony = computed({
  get: () => choices.value.synchrony,
  set: (next: Choices['synchrony']) => change({ synchrony: next }),
})
const isByzantine = computed(() => PROTOCOLS[choices.value.protocol].toleratesByzantine)
const groups = computed(() => FAULT_GROUPS.filter((group) => group !== 'byzantine' || isByzantine.value))
const toggle = (group: FaultGroup, on: boolean): void =>
  change({ groups: on ? [...choices.value.groups, group] : choices.value.groups.filter((one) => one !== group) })
const randomizeSeed = (): void => change({ seed: 1 + Math.floor(Math.random() * (SEED_MAX - 1)) })
const tolerance = computed(() => {
  // The seed determines the read and write quorums.
  if (PROTOCOLS[choices.value.protocol].leaderless === true) return ''
  const n = failuresTolerated(isByzantine.value ? 'byzantine' : 'majority', choices.value.nodes)
  return isByzantine.value
    ? n === 1
      ? tr`Tolerates 1 Byzantine fault or crash`
      : tr`Tolerates ${n} Byzantine faults or crashes`
    : tr`Crashes tolerated: ${n}`
})
</script>

<template>
  <form class="setup" @submit.prevent="emit('start')">
    <Field :label="tr`Protocol`"
      ><Segmented
        v-model="protocol"
        class="kinds"
        :label="tr`Protocol`"
        :options="PROTOCOL_NAMES.map((value) => ({ value, text: labelIn(PROTOCOL_LABELS, value) }))"
    /></Field>
    <Field :label="tr`Nodes`" :hint="tolerance"
      ><Segmented
        v-model="nodes"
        :label="tr`Nodes`"
        :options="nodeCounts(choices.protocol).map((value) => ({ value, text: String(value) }))"
    /></Field>
    <Field :label="tr`Seed`" :hint="tr`Determines delays, message loss and the fault schedule.`">
      <div class="seed">
        <NumberInput v-model="seed" :min="1" :max="SEED_MAX" /><IconButton
          :label="tr`New random seed`"
          @press="randomizeSeed"
          ><Dices :size="16"
        /></IconButton>
      </div>
    </Field>
    <Field :label="tr`Profile`" :hint="labelIn(SIMULATOR_PROFILE_HINTS, choices.profile)"
      ><Select
        v-model="profile"
        :options="
          PROFILES.map((value) => ({
            value,
            text: labelIn(SIMULATOR_PROFILE_LABELS, value),
            disabled: !supportsProfile(value, choices.protocol),
          }))
        "
    /></Field>
    <Field :label="tr`System model`" :hint="labelIn(SIMULATOR_SYNCHRONY_HINTS, choices.synchrony)"
      ><Select
        v-model="synchrony"
        :options="SYNCHRONY_NAMES.map((value) => ({ value, text: labelIn(SIMULATOR_SYNCHRONY_LABELS, value) }))"
    /></Field>
    <fieldset class="groups">
      <legend>{{ tr`Faults` }}</legend>
      <Checkbox
        v-for="group of groups"
        :key="group"
        :label="labelIn(SIMULATOR_GROUP_LABELS, group)"
        :model-value="choices.groups.includes(group)"
        @update:model-value="toggle(group, $event === true)"
      />
    </fieldset>
    <Checkbox
      v-if="hasBreakableAssumption(choices.protocol)"
      :label="tr`Break an assumption`"
      :model-value="choices.beyond"
      @update:model-value="change({ beyond: $event === true })"
    />
    <Notice v-if="choices.beyond" severity="warning">{{
      isByzantine
        ? tr`One more Byzantine replica than the protocol tolerates: correct replicas may decide differently. Most seeds show it.`
        : tr`Lease reads, while the clock of n1 runs at a quarter of its speed. n1 is repeatedly made leader and isolated, so reads from it may be stale. Most seeds show it.`
    }}</Notice>
    <Button variant="primary" type="submit" :busy="busy"
      ><template #icon><Play :size="14" aria-hidden="true" /></template>{{ tr`Simulate` }}</Button
    >
  </form>
</template>

<style scoped>
.setup {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
}
.setup .kinds {
  flex-wrap: wrap;
  height: auto;
}
.kinds :deep(.option) {
  flex: auto;
  justify-content: center;
  min-height: var(--control-s);
}
.seed {
  display: flex;
  gap: var(--space-1);
}
.groups {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: var(--space-1) var(--space-2);
  margin: 0;
  padding: 0;
  border: 0;
}
.groups legend {
  padding: 0 0 var(--space-1);
  font-weight: var(--weight-medium);
}
</style>
