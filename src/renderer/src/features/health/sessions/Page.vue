<script setup lang="ts">
/** Chooses the members whose sessions are read. */
import { computed } from 'vue'
import { useEngines, useMoments, useQueryValue, useTime } from '#renderer/composables'
import { useMemberViews } from '#renderer/composables/navigation/member-views'
import { LoadingState, Notice } from '#renderer/ui'
import { tr } from '#renderer/ui/i18n'
import Sessions from './Sessions.vue'

const props = defineProps<{ clusterId: string }>()
/** Each is asked every few seconds, which must not become a load on a large cluster. */
const MEMBERS_MAX = 9
const [engines, moments, time] = [useEngines(), useMoments(), useTime()]
const [member, viewsOf] = [useQueryValue('member'), useMemberViews()]
const summary = moments.summaryOf(props.clusterId)

const chosen = computed(() => {
  const all = moments.membersOf(props.clusterId)
  if (member.value) return all.filter(({ nodeId }) => nodeId === member.value)
  const saved = time.recording?.savedSessions.filter(({ clusterId }) => clusterId === props.clusterId)
  return all.filter(({ nodeId }) => saved?.some((each) => each.nodeId === nodeId) ?? true)
})
const members = computed(() => {
  if (chosen.value.length <= MEMBERS_MAX) return chosen.value
  const leads = ({ nodeId }: { nodeId: string }): number => Number(nodeId === summary.value?.leaderId)
  return chosen.value.toSorted((one, other) => leads(other) - leads(one)).slice(0, MEMBERS_MAX)
})
</script>

<template>
  <div class="q-page">
    <LoadingState v-if="engines.length === 0" />
    <Notice v-else-if="!viewsOf(clusterId).includes('sessions')">{{
      tr`This view needs the operator role, and an engine whose sessions Quorate reads.`
    }}</Notice>
    <Notice v-else-if="members.length === 0">{{
      member && summary ? tr`${member} is not a member of this cluster.` : tr`No member has responded yet`
    }}</Notice>
    <template v-else>
      <Notice v-if="members.length < chosen.length">{{
        tr`Shows ${members.length} of ${chosen.length} members. Choose a member to see another.`
      }}</Notice>
      <Sessions
        :key="members.map(({ nodeId, name }) => nodeId + name).join()"
        :cluster-id="clusterId"
        :members="members"
      />
    </template>
  </div>
</template>
