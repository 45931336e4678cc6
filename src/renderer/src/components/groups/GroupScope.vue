<script setup lang="ts">
/**
 * Wraps a page that is scoped to one group. In a cluster with several groups, shows which one is selected and lets the
 * user change it.
 */
import { computed, provide } from 'vue'
import { controlsIsr } from '#core/observe'
import { Button, FailureNotice, Select } from '../../ui'
import { useFailureFormatter } from '../../composables/failure/useFailureFormatter'
import { SHOWN_GROUP, useMoments } from '../../composables/moments/moments'
import { useStable } from '../../composables/moments/useStable'
import { useGroupView } from '../../composables/groups/useGroupView'
import { tr } from '../../ui/i18n'

/** Null selects the worst group or, on a page about elections, the quorum that holds them. */
const chosen = defineModel<string | null>({ required: true })
const props = defineProps<{ clusterId: string; isOfOneGroup: boolean; hasCharts: boolean }>()
defineEmits<{ list: [] }>()
const formatFailure = useFailureFormatter()
const clusterDerivation = useMoments().derivationOf(props.clusterId)
const quorumId = computed(() =>
  props.hasCharts ? undefined : clusterDerivation.value?.groups.find(({ kind }) => controlsIsr(kind))?.groupId,
)
const groupId = computed(() =>
  props.isOfOneGroup && clusterDerivation.value?.totals
    ? (chosen.value ?? quorumId.value ?? clusterDerivation.value.groupId ?? null)
    : null,
)
const { view, failure } = useGroupView(props.clusterId, () => groupId.value)
provide(
  SHOWN_GROUP,
  computed(() => (groupId.value === null ? null : { groupId: groupId.value, view: view.value })),
)

const options = useStable(() => [
  ...(quorumId.value ? [] : [{ value: '', text: tr`Worst: ${clusterDerivation.value?.groupId ?? ''}` }]),
  ...[
    ...new Set([
      ...(chosen.value === null ? [] : [chosen.value]),
      ...(clusterDerivation.value?.groups ?? []).map((each) => each.groupId),
    ]),
  ].map((id) => ({ value: id, text: id })),
])
const chartsSeveral = computed(
  () => props.hasCharts && clusterDerivation.value?.totals?.members.some(({ groups }) => groups > 1) === true,
)
</script>

<template>
  <div v-if="groupId !== null" class="scope">
    <span aria-hidden="true">{{ tr`Selected group` }}</span>
    <Select
      size="s"
      :label="tr`Selected group`"
      :options="options"
      :model-value="chosen ?? quorumId ?? ''"
      @update:model-value="chosen = $event || null"
    />
    <Button size="s" variant="quiet" @press="$emit('list')">{{ tr`Find another` }}</Button>
    <span v-if="chartsSeveral" class="faint">{{
      tr`Charts show each member’s largest lag in any group. If there are more than 100 groups, only the worst 100 are included.`
    }}</span>
  </div>
  <FailureNotice
    v-if="failure"
    class="failure"
    :title="tr`Could not load this group`"
    :words="formatFailure(failure)"
  />
  <slot v-if="failure?.code !== 'not-found'" :group-id="groupId" />
</template>

<style scoped>
.scope {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
  padding: var(--space-3) var(--space-4) 0;
  color: var(--text-2);
}
.scope :deep(.select) {
  max-width: 360px;
}
.failure {
  margin: var(--space-3) var(--space-4);
}
</style>
