<script setup lang="ts">
/** Banner for the groups that have lost quorum: lists the missing members and offers to start or resume them. */
import { computed } from 'vue'
import { Play } from 'lucide-vue-next'
import type { ShardsDerivation } from '#core/observe'
import { Button, Notice } from '../../ui'
import { actionsFor } from '../../composables/managed/actions'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'
import { tr } from '../../ui/i18n'

const props = defineProps<{ shards: ShardsDerivation; sandbox: ManagedClusterHandle }>()
const lost = computed(() => props.shards.groups.filter(({ state }) => state === 'lost'))
const missing = computed(() => {
  const groups = [...lost.value, ...(props.shards.configuration.state === 'lost' ? [props.shards.configuration] : [])]
  return [
    ...new Set(
      groups.flatMap(({ members }) =>
        members.filter(({ role }) => typeof role !== 'string').map(({ nodeId }) => nodeId),
      ),
    ),
  ].sort()
})
const damaged = computed(() =>
  missing.value.filter((nodeId) => props.sandbox.processes.value.get(nodeId) === 'damaged'),
)
const recoveryActions = computed(() =>
  missing.value.flatMap((nodeId) => {
    const state = props.sandbox.processes.value.get(nodeId)
    return (state === undefined || state === 'damaged' ? [] : actionsFor(state))
      .filter((action) => action === 'start' || action === 'resume')
      .map((action) => ({ nodeId, action }))
  }),
)
const title = computed(() =>
  lost.value.length === 0
    ? tr`The configuration group has lost its quorum.`
    : lost.value.length === 1
      ? tr`Group ${lost.value.map(({ id }) => id).join(', ')} has lost its quorum.`
      : tr`Groups ${lost.value.map(({ id }) => id).join(', ')} have lost their quorum.`,
)
const recoverMembers = (): void =>
  recoveryActions.value.forEach(({ nodeId, action }) => void props.sandbox.node(nodeId, action))
</script>

<template>
  <Notice v-if="missing.length > 0" class="strip" severity="critical" :title="title">
    {{
      missing.length === 1
        ? tr`${missing.join(', ')} is not responding. Pending work resumes automatically once quorum is restored.`
        : tr`${missing.join(', ')} are not responding. Pending work resumes automatically once quorum is restored.`
    }}
    <template v-if="damaged.length > 0">{{
      damaged.length === 1
        ? tr`${damaged.join(', ')} is damaged and cannot start. If too few others come back, recover the cluster under Options in the Lab.`
        : tr`${damaged.join(', ')} are damaged and cannot start. If too few others come back, recover the cluster under Options in the Lab.`
    }}</template>
    <template v-if="recoveryActions.length > 0 && sandbox.canAct.value" #actions>
      <Button
        size="s"
        variant="primary"
        :busy="missing.some((nodeId) => sandbox.busy.value.has(nodeId))"
        @press="recoverMembers"
      >
        <template #icon><Play :size="12" aria-hidden="true" /></template
        >{{ tr`Start ${recoveryActions.map(({ nodeId }) => nodeId).join(', ')}` }}
      </Button>
    </template>
  </Notice>
</template>

<style scoped>
.strip {
  align-items: center;
}
</style>
