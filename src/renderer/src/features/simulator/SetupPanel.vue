<script setup lang="ts">
/** Simulation settings: protocol, members, faults and seed. Equal settings produce the same run, event for event. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { Dices, Play } from 'lucide-vue-next'
import { failuresTolerated } from '#core/observe'
import { PROTOCOL_NAMES, PROTOCOLS } from '#managed/core/protocols'
import { PROFILES } from '#managed/sim'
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

const SYNCHRONY_NAMES = ['drawn', 'synchronous', 'partially-synchronous', 'asynchronous'] as const

const choices = defineModel<Choices>({ required: true })
defineProps<{ busy: boolean }>()
const emit = defineEmits<{ start: [] }>()
const { t } = useI18n()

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
    ? t('simulator.setup.toleratesLiars', { n }, n)
    : t('simulator.setup.toleratesCrashes', { n })
})
</script>

<template>
  <form class="setup" @submit.prevent="emit('start')">
    <Field :label="t('simulator.setup.protocol')"
      ><Segmented
        v-model="protocol"
        class="kinds"
        :label="t('simulator.setup.protocol')"
        :options="PROTOCOL_NAMES.map((value) => ({ value, text: t(`simulator.protocols.${value}`) }))"
    /></Field>
    <Field :label="t('simulator.setup.nodes')" :hint="tolerance"
      ><Segmented
        v-model="nodes"
        :label="t('simulator.setup.nodes')"
        :options="nodeCounts(choices.protocol).map((value) => ({ value, text: String(value) }))"
    /></Field>
    <Field :label="t('simulator.setup.seed')" :hint="t('simulator.setup.seedHint')">
      <div class="seed">
        <NumberInput v-model="seed" :min="1" :max="SEED_MAX" /><IconButton
          :label="t('simulator.setup.draw')"
          @press="randomizeSeed"
          ><Dices :size="16"
        /></IconButton>
      </div>
    </Field>
    <Field :label="t('simulator.setup.profile')" :hint="t(`simulator.profileHints.${choices.profile}`)"
      ><Select
        v-model="profile"
        :options="
          PROFILES.map((value) => ({
            value,
            text: t(`simulator.profiles.${value}`),
            disabled: !supportsProfile(value, choices.protocol),
          }))
        "
    /></Field>
    <Field :label="t('simulator.setup.synchrony')" :hint="t(`simulator.synchronyHints.${choices.synchrony}`)"
      ><Select
        v-model="synchrony"
        :options="SYNCHRONY_NAMES.map((value) => ({ value, text: t(`simulator.synchronies.${value}`) }))"
    /></Field>
    <fieldset class="groups">
      <legend>{{ t('simulator.setup.faults') }}</legend>
      <Checkbox
        v-for="group of groups"
        :key="group"
        :label="t(`simulator.groups.${group}`)"
        :model-value="choices.groups.includes(group)"
        @update:model-value="toggle(group, $event === true)"
      />
    </fieldset>
    <Checkbox
      v-if="hasBreakableAssumption(choices.protocol)"
      :label="t('simulator.setup.beyond')"
      :model-value="choices.beyond"
      @update:model-value="change({ beyond: $event === true })"
    />
    <Notice v-if="choices.beyond" severity="warning">{{
      t(isByzantine ? 'simulator.setup.beyondLiars' : 'simulator.setup.beyondClocks')
    }}</Notice>
    <Button variant="primary" type="submit" :busy="busy"
      ><template #icon><Play :size="14" aria-hidden="true" /></template>{{ t('simulator.setup.start') }}</Button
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
