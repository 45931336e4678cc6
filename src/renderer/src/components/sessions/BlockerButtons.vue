<script setup lang="ts">
/** Terminate for the root blocker of a member, if it has one that can be ended, and the way to all its sessions. */
import { computed } from 'vue'
import { endableBlocker } from '#contract/sessions'
import { useOperations } from '../../composables'
import { useSessions } from '../../composables/sessions/useSessions'
import { Button } from '../../ui'
import { tr } from '../../ui/i18n'
import AdviceLink from '../operations/AdviceLink.vue'

const props = defineProps<{ clusterId: string; nodeId: string; primary: boolean }>()
const INTERVAL_MS = 15_000
const operations = useOperations()
const { sessions } = useSessions(props.clusterId, props.nodeId, INTERVAL_MS)
const root = computed(() => {
  const [head, waiter] = [sessions.value && endableBlocker(sessions.value), sessions.value?.blocking[1]]
  if (!head) return null
  const who = [head.id, head.application?.slice(0, 30)].filter(Boolean).join(' · ')
  return { ref: head.ref, text: waiter?.isInferred ? tr`Terminate likely blocker ${who}…` : tr`Terminate ${who}…` }
})
</script>

<template>
  <!-- Terminate appears once the sessions are read, and must not take the place of a harmless button. -->
  <AdviceLink target="sessions" :cluster-id="clusterId" :member-id="nodeId" :primary="primary && !root" />
  <Button
    v-if="root"
    size="s"
    :variant="primary ? 'destructive' : 'danger'"
    @press="operations.plan(clusterId, 'terminate', { member: nodeId, session: root.ref })"
    >{{ root.text }}</Button
  >
</template>
