<script setup lang="ts">
/** For an alert that sessions may explain: Terminate for the member's root blocker, and the way to all its sessions. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { useOperations } from '../../composables'
import { useSessions } from '../../composables/sessions/useSessions'
import { Button } from '../../ui'

const props = defineProps<{ clusterId: string; nodeId: string; primary: boolean }>()
const INTERVAL_MS = 15_000
/** Briefer waits are ordinary, and not what the alert is about. */
const BLOCKING_MS_MIN = 2_000
const { t } = useI18n()
const [router, operations] = [useRouter(), useOperations()]
const { sessions } = useSessions(props.clusterId, props.nodeId, INTERVAL_MS)
const root = computed(() => {
  const [head, waiter] = sessions.value?.blocking ?? []
  if (!head?.blocks || head.whyNot.terminate || head.state === 'waiting') return null
  if ((head.transactionMs ?? head.stateMs ?? 0) < BLOCKING_MS_MIN) return null
  const who = [head.id, head.application?.slice(0, 30)].filter(Boolean).join(' · ')
  return { ref: head.ref, text: t(waiter?.isInferred ? 'sessions.endLikely' : 'sessions.endRoot', { who }) }
})
const open = () =>
  router.push({
    name: 'topology',
    params: { clusterId: props.clusterId },
    query: { member: props.nodeId, tab: 'sessions' },
  })
</script>

<template>
  <Button size="s" :variant="primary && !root ? 'primary' : 'default'" @press="open">{{ t('sessions.open') }}</Button>
  <Button
    v-if="root"
    size="s"
    variant="danger"
    @press="operations.plan(clusterId, 'terminate', { member: nodeId, session: root.ref })"
    >{{ root.text }}</Button
  >
</template>
