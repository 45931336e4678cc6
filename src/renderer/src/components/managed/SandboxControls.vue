<script setup lang="ts">
/** One button that kills the sandbox's leader, and then brings it back. While it is visible, there is light traffic. */
import { computed, onScopeDispose, ref, watchEffect } from 'vue'
import { Play, Zap } from 'lucide-vue-next'
import { useConnection, useConsole, useDerivation } from '../../composables'
import { useManagedCluster } from '../../composables/managed/useManagedCluster'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ clusterId: string }>()
const [client, derivation] = [useConsole(), useDerivation(() => props.clusterId)]
const { state, canAct, busy, node } = useManagedCluster(props.clusterId)
const connection = useConnection()
const killedId = computed(() => state.value?.nodes.find((each) => each.state === 'killed')?.nodeId)
const targetId = computed(() => {
  const leader = derivation.value?.leader
  return killedId.value ?? (leader && 'value' in leader ? leader.value : null)
})

const isVisible = ref(!document.hidden)
const readVisibility = (): void => void (isVisible.value = !document.hidden)
document.addEventListener('visibilitychange', readVisibility)
onScopeDispose(() => document.removeEventListener('visibilitychange', readVisibility))
watchEffect((onCleanup) => {
  if (isVisible.value) onCleanup(client.open('sandbox.traffic', { clusterId: props.clusterId }, () => undefined))
})
</script>

<template>
  <Button
    v-if="canAct && state?.phase === 'running'"
    :variant="killedId ? 'default' : 'destructive'"
    size="s"
    :busy="busy.size > 0"
    :disabled="!targetId || connection.state !== 'connected'"
    @press="targetId && node(targetId, killedId ? 'start' : 'kill')"
  >
    <template #icon><component :is="killedId ? Play : Zap" :size="13" aria-hidden="true" /></template>
    {{ killedId ? tr`Bring ${killedId} back` : tr`Kill the leader` }}
  </Button>
</template>
