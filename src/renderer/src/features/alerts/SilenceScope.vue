<script setup lang="ts">
/** Edits the matchers of a silence: cluster, members and rule. */
import { computed } from 'vue'
import type { SilenceScope } from '#contract/silences'
import { siteOf } from '#contract/sites'
import { useAccess, useClusters, useDerivation } from '../../composables'
import { Select } from '../../ui'
import { tr } from '../../ui/i18n'
import { useRules } from './useRules'
import { useRuleLabels } from './useRuleLabels'

const scope = defineModel<SilenceScope>({ required: true })
const props = defineProps<{ clusterId: string }>()
const access = useAccess()
const ruleLabels = useRuleLabels()
const clusters = useClusters()
const derivation = useDerivation(() => scope.value.clusterId ?? props.clusterId)
const { rules } = useRules(() => scope.value.clusterId ?? (props.clusterId || null))

const clusterOptions = computed(() => [
  ...(clusters.list ?? [])
    .filter(({ id }) => siteOf(id) === siteOf(props.clusterId) && access.can('operate', id))
    .map(({ id }) => ({ value: id, text: clusters.nameOf(id) })),
  ...(access.canAllBeside('operate', props.clusterId) ? [{ value: '', text: tr`all clusters` }] : []),
])
const ruleOptions = computed(() => [
  { value: '', text: tr`all rules` },
  ...(rules.value ?? []).map(({ code }) => ({ value: code, text: ruleLabels.title(code) })),
])
/** The selectable members, including those that the silence names but the cluster currently lacks. */
const members = computed(() => {
  const nodes = derivation.value?.topology.nodes ?? []
  const absent = scope.value.members.filter((member) => !nodes.some(({ id, name }) => member === id || member === name))
  return [...nodes, ...absent.map((id) => ({ id, name: id }))].map(({ id, name }) => {
    const others = scope.value.members.filter((member) => member !== id && member !== name)
    const isChosen = others.length < scope.value.members.length
    return { id, name, isChosen, toggled: isChosen ? others : [...others, id] }
  })
})
const change = (part: Partial<SilenceScope>): void => {
  scope.value = { ...scope.value, ...part }
}
</script>

<template>
  <div class="scope">
    <Select
      :model-value="scope.clusterId ?? ''"
      :label="tr`Cluster`"
      :options="clusterOptions"
      @update:model-value="change({ clusterId: $event || null, ...($event && { members: [] }) })"
    />
    <Select
      :model-value="scope.rule ?? ''"
      :label="tr`Rule`"
      :options="ruleOptions"
      @update:model-value="change({ rule: $event || null })"
    />
    <div class="members" role="group" :aria-label="tr`Members`">
      <button type="button" :aria-pressed="scope.members.length === 0" @click="change({ members: [] })">
        {{ tr`all members` }}
      </button>
      <button
        v-for="member of members"
        :key="member.id"
        type="button"
        :aria-pressed="member.isChosen"
        @click="change({ members: member.toggled })"
      >
        {{ member.name }}
      </button>
    </div>
  </div>
</template>

<style scoped>
.scope {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: var(--space-1) var(--space-2);
}
.members {
  grid-column: 1 / -1;
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1);
  max-height: 100px;
  margin: 0 calc(-1 * var(--space-1));
  padding: var(--space-1);
  overflow-y: auto;
}
button {
  min-height: 24px;
  padding: 0 var(--space-2);
  border: 1px solid var(--line-strong);
  border-radius: var(--radius-s);
  background: none;
  color: var(--text-2);
  font-size: var(--text-s);
  overflow-wrap: anywhere;
  cursor: pointer;
}
button[aria-pressed='true'] {
  border-color: var(--accent);
  box-shadow: inset 0 0 0 1px var(--accent);
  background: var(--surface-selected);
  color: var(--text-1);
}
</style>
