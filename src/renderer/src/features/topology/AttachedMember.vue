<script setup lang="ts">
/** Actions for an unreachable member of an attached cluster. None of them changes the member itself. */
import { computed, ref } from 'vue'
import { useRouter } from 'vue-router'
import type { NodeObservation } from '#core/observation'
import { useAccess, useClusters, useConsole, useEngines, useRequest, useToasts } from '../../composables'
import AddEndpointDialog from '../../components/engines/AddEndpointDialog.vue'
import FailureAdvice from '../../components/engines/FailureAdvice.vue'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'

const props = defineProps<{ observation: NodeObservation }>()
const access = useAccess()
const router = useRouter()
const client = useConsole()
const clusters = useClusters()
const toasts = useToasts()
const engines = useEngines()
const engine = computed(() => engines.value.find(({ id }) => id === clusters.byId(props.observation.clusterId)?.kind))
const isDeclared = computed(() => clusters.isDeclared(props.observation.clusterId))
const isAdding = ref(false)
// The drawer closes as soon as the member is gone, which may be before the response arrives.
const {
  run: forget,
  busy,
  failure,
} = useRequest(async () => {
  const { clusterId, nodeId, name } = props.observation
  const result = await client.call('engines.forget', { clusterId, nodeId })
  if (result.ok) toasts.show(tr`${name} was removed from the list`)
  return result
})
</script>

<template>
  <div
    v-if="engine && observation.reachability !== 'ok' && access.can('admin', observation.clusterId)"
    class="attached"
  >
    <Button
      v-if="observation.reachability === 'auth-failed' && !isDeclared && access.canAll('admin')"
      size="s"
      @press="router.push({ name: 'credentials', params: { clusterId: observation.clusterId } })"
      >{{ tr`Edit connection` }}</Button
    >
    <Button v-if="!isDeclared && access.canAll('admin')" size="s" @press="isAdding = true">{{
      tr`Use another address`
    }}</Button>
    <Button v-if="engine.forgetsMembers" size="s" variant="danger" :busy="busy" @press="forget()">{{
      tr`Remove from the list`
    }}</Button>
    <FailureAdvice v-if="failure" role="alert" :failure="failure" />
    <AddEndpointDialog v-if="isAdding" :cluster-id="observation.clusterId" @close="isAdding = false" />
  </div>
</template>

<style scoped>
.attached {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2);
}
</style>
