<script setup lang="ts">
/** Selects the behaviour of each member of a PBFT cluster: honest, or one of the Byzantine faults. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { BEHAVIOURS, type Behaviour } from '#contract/agent'
import type { ActiveFault } from '#contract/managed'
import { failuresTolerated } from '#core/observe'
import { Button, Notice, Select } from '../../ui'

const props = defineProps<{
  members: readonly { readonly id: string; readonly name: string }[]
  faults: readonly ActiveFault[]
  proven: readonly string[]
  busy: ReadonlySet<string>
  disabled: boolean
}>()
const emit = defineEmits<{ lie: [nodeId: string, behaviour: Behaviour]; trust: [nodeId: string] }>()
const { t } = useI18n()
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
const options = computed(() => BEHAVIOURS.map((value) => ({ value, text: t(`lab.lies.behaviours.${value}`) })))
</script>

<template>
  <div class="liars" role="group" :aria-label="t('lab.lies.heading')">
    <ul>
      <li v-for="member of members" :key="member.id" :title="t(`lab.lies.hints.${behaviourOf(member.id)}`)">
        {{ member.name }}
        <Select
          size="s"
          :model-value="behaviourOf(member.id)"
          :label="t('lab.lies.of', { name: member.name })"
          :options="options"
          :disabled="disabled || busy.has(`lie:${member.id}`)"
          @update:model-value="emit('lie', member.id, $event)"
        />
        <p v-if="proven.includes(member.id)" class="proven">
          {{ t('lab.lies.proven') }}
          <Button
            size="s"
            :disabled="disabled"
            :busy="busy.has(`trust:${member.id}`)"
            @press="emit('trust', member.id)"
            >{{ t('lab.lies.trust', { name: member.name }) }}</Button
          >
        </p>
      </li>
    </ul>
    <Notice v-if="counts.liars > tolerated" severity="critical">{{ t('lab.lies.tooMany', counts) }}</Notice>
    <p v-else class="faint">
      {{ t('lab.lies.tolerated', counts, counts.liars) }}
      {{ [...new Set(lies.values())].map((lie) => t(`lab.lies.hints.${lie}`)).join(' ') }}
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
