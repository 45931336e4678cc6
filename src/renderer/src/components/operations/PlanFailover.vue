<script setup lang="ts">
/** The predicted failover now and after a plan. It renders nothing for a plan that leaves it as it is. */
import { computed } from 'vue'
import type { Plan, PredictedFailover } from '#contract/plans'
import { DataTable, type Column } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { PLAN_FAILOVER_LABELS } from './labels'

type Row = PredictedFailover & { readonly when: 'now' | 'after' }

const props = defineProps<{ plan: Plan }>()
const rows = computed((): Row[] => {
  const { failover } = props.plan
  return failover ? (['now', 'after'] as const).map((when) => ({ ...failover[when], when })) : []
})
function pauseOf({ duration, outcome }: Row): string {
  if (duration) return tr`${duration.minMs / 1_000} to ${duration.maxMs / 1_000} s`
  return outcome === 'manual' || outcome === 'fails' ? tr`Until you act` : tr`Not predicted`
}
const columns = computed<readonly Column<Row>[]>(() => [
  { id: 'when', text: tr`If the primary fails`, isHeader: true },
  { id: 'outcome', text: tr`Outcome` },
  { id: 'pause', text: tr`Write pause` },
  { id: 'loss', text: tr`Would lose` },
])
</script>

<template>
  <DataTable
    v-if="rows.length > 0"
    :rows="rows"
    :columns="columns"
    :row-key="({ when }) => when"
    :label="tr`If the primary fails`"
  >
    <template #cell-when="{ row }"><span class="whole">{{ labelIn(PLAN_FAILOVER_LABELS, row.when) }}</span></template>
    <template #cell-outcome="{ row }">
      <span :class="{ 'q-risk': row.outcome === 'fails' || row.outcome === 'unsafe' }">{{
        translate(row.headline)
      }}</span>
    </template>
    <template #cell-pause="{ row }"
      ><span class="whole" :title="row.duration?.basis">{{ pauseOf(row) }}</span></template
    >
    <template #cell-loss="{ row }">{{ row.loss ? translate(row.loss) : '–' }}</template>
  </DataTable>
</template>

<style scoped>
.whole {
  white-space: nowrap;
}
</style>
