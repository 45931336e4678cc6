<script setup lang="ts">
/**
 * Around a page that speaks of one group: in a cluster of several it says which group that is, and lets the user choose
 * another.
 */
import { computed, provide } from 'vue'
import { useI18n } from 'vue-i18n'
import { Button, FailureNotice, Select } from '../../ui'
import { useFailure } from '../failure/useFailure'
import { SHOWN_GROUP, useMoments } from '../moments/moments'
import { useSteady } from '../moments/useSteady'
import { useGroupView } from './useGroupView'

/** Null: the worst group. */
const chosen = defineModel<string | null>({ required: true })
const props = defineProps<{ clusterId: string; isOfOneGroup: boolean; hasCharts: boolean }>()
defineEmits<{ list: [] }>()
const { t } = useI18n()
const tellFailure = useFailure()
const whole = useMoments().derivationOf(props.clusterId)
const groupId = computed(() =>
  props.isOfOneGroup && whole.value?.totals ? (chosen.value ?? whole.value.groupId ?? null) : null,
)
const { view, failure } = useGroupView(props.clusterId, () => groupId.value)
provide(
  SHOWN_GROUP,
  computed(() => (groupId.value === null ? null : { groupId: groupId.value, view: view.value })),
)

const options = useSteady(() => [
  { value: '', text: t('groups.scope.worst', { name: whole.value?.groupId ?? '' }) },
  ...[
    ...new Set([
      ...(chosen.value === null ? [] : [chosen.value]),
      ...(whole.value?.groups ?? []).map((each) => each.groupId),
    ]),
  ].map((id) => ({ value: id, text: id })),
])
const chartsSeveral = computed(
  () => props.hasCharts && whole.value?.totals?.members.some(({ groups }) => groups > 1) === true,
)
</script>

<template>
  <div v-if="groupId !== null" class="scope">
    <span aria-hidden="true">{{ t('groups.scope.label') }}</span>
    <Select
      size="s"
      :label="t('groups.scope.label')"
      :options="options"
      :model-value="chosen ?? ''"
      @update:model-value="chosen = $event || null"
    />
    <Button size="s" variant="quiet" @press="$emit('list')">{{ t('groups.scope.all') }}</Button>
    <span v-if="chartsSeveral" class="faint">{{ t('groups.scope.largestLag') }}</span>
  </div>
  <FailureNotice v-if="failure" class="failure" :title="t('groups.unavailable')" :words="tellFailure(failure)" />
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
