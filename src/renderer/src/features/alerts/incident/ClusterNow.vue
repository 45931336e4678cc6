<script setup lang="ts">
/** The headline of a cluster, or how many failures it tolerates, as its own header has them. */
import { computed } from 'vue'
import ConditionMark from '#renderer/components/ranking/ConditionMark.vue'
import { useDerivation, useHistorySubscription } from '#renderer/composables'
import { useClusterState } from '#renderer/composables/state/useClusterState'

const props = defineProps<{ clusterId: string; shows: 'headline' | 'tolerates' }>()
useHistorySubscription(() => props.clusterId, 'row')
useDerivation(() => props.clusterId)
const { state, fields } = useClusterState(() => props.clusterId)
const tolerates = computed(() => fields.value.find(({ id }) => id === 'tolerates'))
</script>

<template>
  <span v-if="shows === 'headline'" class="headline"
    ><ConditionMark bare :condition="state.condition" />{{ state.headline }}</span
  >
  <span v-else :title="tolerates ? tolerates.note : state.headline">{{
    tolerates?.value || tolerates?.trouble || '–'
  }}</span>
</template>

<style scoped>
.headline {
  display: flex;
  align-items: center;
  gap: 6px;
}
</style>
