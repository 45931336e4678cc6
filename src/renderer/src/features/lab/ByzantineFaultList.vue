<script setup lang="ts">
/** Selects the behaviour of each member of a PBFT cluster: honest, or one of the Byzantine faults. */
import { computed } from 'vue'
import { BEHAVIOURS, type Behaviour } from '#contract/agent'
import type { ActiveFault } from '#contract/managed'
import { failuresTolerated } from '#core/observe'
import { Button, Notice, Select } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { BEHAVIOUR_HINTS, BEHAVIOUR_LABELS } from './labels'

const props = defineProps<{
  members: readonly { readonly id: string; readonly name: string }[]
  faults: readonly ActiveFault[]
  proven: readonly string[]
  busy: ReadonlySet<string>
  disabled: boolean
}>()
const emit = defineEmits<{ lie: [nodeId: string, behaviour: Behaviour]; trust: [nodeId: string] }>()
const lies = computed(
  () =>
    new Map(props.faults.flatMap(({ fault }) => (fault.kind === 'lying' ? [[fault.nodeId, fault.lie] as const] : []))),
)
const behaviourOf = (id: string): Behaviour => lies.value.get(id) ?? 'honest'
const tolerated = computed(() => failuresTolerated('byzantine', props.members.length))
const counts = computed(() => ({
  liars: new Set([...lies.value.keys(), ...props.proven]).size,
  f: tolerated.value,
  voters: props.members.length,
}))
const options = computed(() => BEHAVIOURS.map((value) => ({ value, text: labelIn(BEHAVIOUR_LABELS, value) })))
</script>

<template>
  <div class="liars" role="group" :aria-label="tr`Byzantine members`">
    <ul>
      <li v-for="member of members" :key="member.id" :title="labelIn(BEHAVIOUR_HINTS, behaviourOf(member.id))">
        {{ member.name }}
        <Select
          size="s"
          :model-value="behaviourOf(member.id)"
          :label="tr`Behaviour of ${member.name}`"
          :options="options"
          :disabled="disabled || busy.has(`lie:${member.id}`)"
          @update:model-value="emit('lie', member.id, $event)"
        />
        <p v-if="proven.includes(member.id)" class="proven">
          {{ tr`Proven Byzantine.` }}
          <Button
            size="s"
            :disabled="disabled"
            :busy="busy.has(`trust:${member.id}`)"
            @press="emit('trust', member.id)"
            >{{ tr`Trust ${member.name} again` }}</Button
          >
        </p>
      </li>
    </ul>
    <Notice v-if="counts.liars > tolerated" severity="critical">{{
      tr`${counts.liars} of ${counts.voters} members are Byzantine, but the cluster tolerates only ${counts.f}: no guarantee holds.`
    }}</Notice>
    <p v-else class="faint">
      {{
        counts.liars === 0
          ? tr`None of ${counts.voters} members is Byzantine; the cluster tolerates ${counts.f}.`
          : counts.liars === 1
            ? tr`1 of ${counts.voters} members is Byzantine; the cluster tolerates ${counts.f}.`
            : tr`${counts.liars} of ${counts.voters} members are Byzantine; the cluster tolerates ${counts.f}.`
      }}
      {{ [...new Set(lies.values())].map((lie) => labelIn(BEHAVIOUR_HINTS, lie)).join(' ') }}
    </p>
  </div>
</template>

<style scoped>
.liars {
  border-top: 1px solid var(--line);
}
.faint {
  padding: 0 var(--space-2) var(--space-2);
}
ul {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(128px, 1fr));
}
li {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: var(--space-1);
  align-items: center;
  align-content: start;
  padding: var(--space-2) var(--space-2) var(--space-1);
  font-size: var(--text-s);
}
.proven {
  grid-column: 1 / -1;
  display: grid;
  justify-items: start;
  color: var(--state-lost);
}
</style>
