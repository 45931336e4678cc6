<script setup lang="ts">
/** Banner for the groups that have lost quorum: lists the missing members and offers to start or resume them. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { Play } from 'lucide-vue-next'
import type { ShardsDerivation } from '#core/observe'
import { Button, Notice } from '../../ui'
import { actionsFor } from '../../composables/managed/actions'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'

const props = defineProps<{ shards: ShardsDerivation; sandbox: ManagedClusterHandle }>()
const { t } = useI18n({ useScope: 'global' })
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
    ? t('shards.stopped.configuration')
    : t('shards.stopped.title', { groups: lost.value.map(({ id }) => id).join(', ') }, lost.value.length),
)
const recoverMembers = (): void =>
  recoveryActions.value.forEach(({ nodeId, action }) => void props.sandbox.node(nodeId, action))
</script>

<template>
  <Notice v-if="missing.length > 0" class="strip" severity="critical" :title="title">
    {{ t('shards.stopped.text', { names: missing.join(', ') }, missing.length) }}
    <template v-if="damaged.length > 0">{{
      t('shards.stopped.damaged', { names: damaged.join(', ') }, damaged.length)
    }}</template>
    <template v-if="recoveryActions.length > 0 && sandbox.canAct.value" #actions>
      <Button
        size="s"
        variant="primary"
        :busy="missing.some((nodeId) => sandbox.busy.value.has(nodeId))"
        @press="recoverMembers"
      >
        <template #icon><Play :size="12" aria-hidden="true" /></template
        >{{ t('shards.stopped.start', { names: recoveryActions.map(({ nodeId }) => nodeId).join(', ') }) }}
      </Button>
    </template>
  </Notice>
</template>

<style scoped>
.strip {
  align-items: center;
}
</style>
