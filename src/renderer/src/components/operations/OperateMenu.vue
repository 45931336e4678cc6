<script setup lang="ts">
/** The menu of a cluster's verbs, or of one member's. Its entries are in the command palette too. */
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { ChevronDown, Wrench } from 'lucide-vue-next'
import { useAccess, useClusters, useCommands } from '../../composables'
import { useVerbMenu } from '../../composables/operations/useVerbs'
import { Button, DropdownMenu, type MenuEntry } from '../../ui'
import { tr } from '../../ui/i18n'
import StartButton from '../managed/StartButton.vue'

const props = defineProps<{ clusterId: string; member?: { readonly id: string; readonly name: string } }>()
const access = useAccess()
const router = useRouter()
const clusters = useClusters()
const verbs = useVerbMenu(props.clusterId, () => props.member?.id ?? null)
const SETTINGS = 'operation-settings'
const isStopped = computed(() => {
  const cluster = clusters.byId(props.clusterId)
  return cluster?.isManaged === true && cluster.paused
})
const entries = computed<readonly MenuEntry[]>(() => [
  ...verbs.entries.value,
  ...(props.member || !access.can('operate', props.clusterId)
    ? []
    : [{ id: SETTINGS, text: tr`Operation settings`, separatorBefore: verbs.entries.value.length > 0 }]),
])

function choose(id: string): void {
  if (id === SETTINGS)
    void router.push({
      name: 'cluster-settings',
      params: { clusterId: props.clusterId },
      query: { section: 'permissions' },
    })
  else verbs.choose(id)
}
useCommands(() =>
  [...entries.value, ...verbs.repairEntries.value].map(({ id, text, danger = false }) => ({
    id: `operate.${props.member?.id ?? ''}.${id}`,
    text,
    group: props.member?.name ?? clusters.byId(props.clusterId)?.name ?? '',
    words: tr`Operate`,
    danger,
    run: () => choose(id),
  })),
)
</script>

<template>
  <div v-if="entries.length > 0" class="q-row">
    <StartButton v-if="isStopped && !member" :cluster-id="clusterId" />
    <DropdownMenu :entries="entries" :align="member ? 'start' : 'end'" @choose="choose">
      <template #trigger>
        <Button size="s">
          <template #icon><Wrench :size="13" aria-hidden="true" /></template>
          <span class="label"
            >{{ member ? tr`Operate on ${member.name}` : tr`Operate` }}<ChevronDown :size="13" aria-hidden="true"
          /></span>
        </Button>
      </template>
    </DropdownMenu>
  </div>
</template>

<style scoped>
.label {
  display: inline-flex;
  align-items: center;
  gap: var(--space-1);
}
</style>
