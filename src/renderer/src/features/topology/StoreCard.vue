<script setup lang="ts">
/** The cluster that this one depends on, such as the store of its leader lock. */
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { useClusters, useHistorySubscription } from '../../composables'
import { useClusterState } from '../../composables/state/useClusterState'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { tr } from '../../ui/i18n'
import SideCard from './SideCard.vue'
import { useCards } from './useCards'

const props = defineProps<{ clusterId: string; lockHolder: string }>()
const [router, clusters] = [useRouter(), useClusters()]
useHistorySubscription(() => props.clusterId, 'row')
const cards = useCards(props.clusterId)
const { state, fields } = useClusterState(() => props.clusterId)
const shown = computed(() => [
  ...fields.value.filter(({ id }) => id === 'epoch' || id === 'tolerates'),
  ...(props.lockHolder ? [{ label: tr`Lock holder`, value: props.lockHolder }] : []),
])
const page = { name: 'topology', params: { clusterId: props.clusterId } }
</script>

<template>
  <SideCard
    :heading="lockHolder ? tr`Store (DCS)` : tr.context('depends')`Depends on`"
    :members="cards"
    :fields="shown"
    @select="router.push({ ...page, query: { member: $event } })"
  >
    <RouterLink :to="page">{{ clusters.nameOf(clusterId) }}</RouterLink><ConditionMark :condition="state.condition" />
  </SideCard>
</template>
