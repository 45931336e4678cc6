<script setup lang="ts">
/**
 * Wraps a page that is scoped to one group. In a cluster with several groups, shows which one is selected and lets the
 * user change it.
 */
import { computed, provide } from 'vue'
import { useI18n } from 'vue-i18n'
import { controlsIsr } from '#core/observe'
import { Button, FailureNotice, Select } from '../../ui'
import { useFailureFormatter } from '../../composables/failure/useFailureFormatter'
import { SHOWN_GROUP, useMoments } from '../../composables/moments/moments'
import { useStable } from '../../composables/moments/useStable'
import { useGroupView } from '../../composables/groups/useGroupView'

/** Null selects the worst group or, on a page about elections, the quorum that holds them. */
const chosen = defineModel<string | null>({ required: true })
const props = defineProps<{ clusterId: string; isOfOneGroup: boolean; hasCharts: boolean }>()
defineEmits<{ list: [] }>()
const { t } = useI18n()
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
  ...(quorumId.value
    ? []
    : [{ value: '', text: t('groups.scope.worst', { name: clusterDerivation.value?.groupId ?? '' }) }]),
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
    <span aria-hidden="true">{{ t('groups.scope.label') }}</span>
    <Select
      size="s"
      :label="t('groups.scope.label')"
      :options="options"
      :model-value="chosen ?? quorumId ?? ''"
      @update:model-value="chosen = $event || null"
    />
    <Button size="s" variant="quiet" @press="$emit('list')">{{ t('groups.scope.all') }}</Button>
    <span v-if="chartsSeveral" class="faint">{{ t('groups.scope.largestLag') }}</span>
  </div>
  <FailureNotice v-if="failure" class="failure" :title="t('groups.unavailable')" :words="formatFailure(failure)" />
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
