<script setup lang="ts">
/** The checklist with one button for each item. `rowOf` returns the form of an item that has its own. */
import { computed } from 'vue'
import type { ClusterInfo } from '#contract/clusters'
import { SETUP_OPTIONS, type ChecklistItem } from '#contract/setup'
import { useCanSetUp } from '../../components/hosts/useCanSetUp'
import SetupButton from '../../components/setup/SetupButton.vue'
import SetupChecklist from '../../components/setup/SetupChecklist.vue'
import { Button } from '../../ui'
import { tr, translate } from '../../ui/i18n'

const props = defineProps<{
  cluster: ClusterInfo
  items: readonly ChecklistItem[]
  rowOf: (item: ChecklistItem) => { readonly id: string; readonly text: string } | undefined
}>()
const emit = defineEmits<{ choose: [rowId: string] }>()
const isAdmin = useCanSetUp(() => props.cluster.id)
const canSetUp = computed(() => isAdmin.value && !props.cluster.isDeclared)

function change(item: ChecklistItem): void {
  emit('choose', item.id === 'database' ? 'credentials' : (props.rowOf(item)?.id ?? 'permissions'))
}
</script>

<template>
  <SetupChecklist :items="items">
    <template #tools>
      <SetupButton
        v-if="canSetUp && items.some(({ state }) => state !== 'done')"
        variant="primary"
        :cluster-id="cluster.id"
        >{{ tr`Complete the setup…` }}</SetupButton
      >
    </template>
    <template #action="{ item }">
      <Button v-if="rowOf(item)" size="s" @press="change(item)">{{ rowOf(item)?.text }}</Button>
      <SetupButton
        v-else-if="canSetUp && item.state !== 'done'"
        :cluster-id="cluster.id"
        :ticked="item.id"
        :aria-label="tr`Set up: ${translate(item.title)}`"
        >{{ tr`Set up…` }}</SetupButton
      >
      <Button
        v-else-if="canSetUp && !SETUP_OPTIONS.some((id) => id === item.id)"
        size="s"
        :aria-label="tr`Change: ${translate(item.title)}`"
        @press="change(item)"
        >{{ tr`Change…` }}</Button
      >
    </template>
  </SetupChecklist>
</template>
