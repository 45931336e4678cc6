<script setup lang="ts">
/** The predicted failover now and after a plan. It renders nothing for a plan that leaves it as it is. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Plan, PredictedFailover } from '#contract/plans'
import { useTranslation } from '../../composables'
import { DataTable, type Column } from '../../ui'

type Row = PredictedFailover & { readonly when: 'now' | 'after' }

const props = defineProps<{ plan: Plan }>()
const [{ t }, translate] = [useI18n(), useTranslation()]
const rows = computed((): Row[] => {
  const { failover } = props.plan
  return failover ? (['now', 'after'] as const).map((when) => ({ ...failover[when], when })) : []
})
function pauseOf({ duration, outcome }: Row): string {
  if (duration) return t('operate.plan.failover.range', { from: duration.minMs / 1_000, to: duration.maxMs / 1_000 })
  return t(`operate.plan.failover.${outcome === 'manual' || outcome === 'fails' ? 'byHand' : 'unpredicted'}`)
}
const columns = computed<readonly Column<Row>[]>(() => [
  { id: 'when', text: t('operate.plan.failover.title'), isHeader: true },
  { id: 'outcome', text: t('operate.plan.failover.outcome') },
  { id: 'pause', text: t('operate.plan.pause') },
  { id: 'loss', text: t('operate.plan.failover.loss') },
])
</script>

<template>
  <DataTable
    v-if="rows.length > 0"
    :rows="rows"
    :columns="columns"
    :row-key="({ when }) => when"
    :label="t('operate.plan.failover.title')"
  >
    <template #cell-when="{ row }"><span class="whole">{{ t(`operate.plan.failover.${row.when}`) }}</span></template>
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
