<script setup lang="ts">
/** The health of each member over time: traffic, lag, connections and disk, the other metrics, then a table. */
import { computed, ref, useTemplateRef, watch } from 'vue'
import { Info } from 'lucide-vue-next'
import { useClusterMoment, useDerivation, useFailureFormatter, useQueryValue, useTime } from '../../composables'
import { useMarks } from '../../composables/charts/useMarks'
import { FORECAST_ROWS, leadingRows, recentRows, unitOf, type Percentile } from '../../composables/metrics/rows'
import { useEngineRows } from '../../composables/metrics/useEngineRows'
import { useLagRows } from '../../composables/metrics/useLagRows'
import { useMemberMetrics, useMetricFormatter, useReportedRows } from '../../composables/metrics/useMemberMetrics'
import { isLeaderless } from '#core/observe/member-condition'
import ChartSource from '../../components/charts/ChartSource.vue'
import MemberLegend from '../../components/charts/MemberLegend.vue'
import MetricChart from '../../components/charts/MetricChart.vue'
import { useTerms } from '../../composables/state/useTerms'
import { EmptyState, FailureNotice, LoadingState, Segmented, Tooltip } from '../../ui'
import { labelIn, locale, tr } from '../../ui/i18n'
import { METRIC_SCOPE_LABELS } from './labels'
import { narrowedTo } from './one-member'
import ValueTable from './ValueTable.vue'

const props = defineProps<{ clusterId: string }>()
/** Each colour once solid and once dashed. */
const LINES_MAX = 14
const describeFailure = useFailureFormatter()
const time = useTime()
const { status, failure } = useClusterMoment(() => props.clusterId)
const derivation = useDerivation(() => props.clusterId)
const { titleOf, hintOf } = useMetricFormatter(props.clusterId)

const percentile = ref<Percentile>('p99')
const scope = ref<'members' | 'whole'>('members')
const member = useQueryValue('member')
const isWhole = computed(() => scope.value === 'whole' && member.value === '')
const hasLeader = computed(() => derivation.value === null || !isLeaderless(derivation.value))
const declared = useEngineRows(props.clusterId, () => percentile.value)
const lagRows = useLagRows(props.clusterId)
const all = computed(() =>
  [...(declared.value ?? recentRows(percentile.value)), ...lagRows.value, ...FORECAST_ROWS].filter(
    ({ issue }) => hasLeader.value || issue !== 'leader-changes',
  ),
)
const reported = useReportedRows(props.clusterId, () => all.value)
const { own: terms } = useTerms(() => props.clusterId)
const leading = computed(() => leadingRows(reported.value, terms.value))
const rows = computed(() => [...new Set([...leading.value, ...reported.value])])
const unreported = computed(() =>
  new Intl.ListFormat(locale.value, { style: 'narrow' }).format(
    all.value.filter((row) => row.own && !rows.value.includes(row)).map(titleOf),
  ),
)
const ofAll = useMemberMetrics(
  props.clusterId,
  rows,
  computed(() => time.range),
  { linesMax: () => (isWhole.value || member.value ? Infinity : LINES_MAX) },
)
const metrics = narrowedTo(() => member.value, ofAll)
const { members, charted, highlighted } = metrics
watch(member, () => (highlighted.value = null))
const { marks } = useMarks(props.clusterId, metrics.range)
const charts = computed(() =>
  metrics
    .chartsOf(isWhole.value ? tr`Whole cluster` : null)
    .filter(({ row, isEmpty }) => unitOf(row) !== 'time' && !(isEmpty && metrics.whyNone(row) === 'not-supported')),
)

const asked = useQueryValue('row')
const grid = useTemplateRef<HTMLElement>('grid')
watch([grid, asked], () => grid.value?.querySelector<HTMLElement>('.asked button')?.focus(), { flush: 'post' })
</script>

<template>
  <div class="page">
    <div class="bar" role="toolbar" :aria-label="tr`Chart options`">
      <Segmented
        v-if="!member"
        v-model="scope"
        :label="tr`Series`"
        :options="
          (['members', 'whole'] as const).map((value) => ({ value, text: labelIn(METRIC_SCOPE_LABELS, value) }))
        "
      />
      <Segmented
        v-if="rows.some((row) => row.percentile)"
        v-model="percentile"
        :label="tr`Percentile`"
        :options="(['p50', 'p99'] as const).map((value) => ({ value, text: value }))"
      />
      <small v-if="charted.length < members.length">{{
        tr`Lines: ${charted.length} of ${members.length} members`
      }}</small>
      <ChartSource :cluster-id="clusterId" />
      <MemberLegend v-if="!isWhole" v-model="highlighted" :members="charted" />
    </div>
    <FailureNotice
      v-if="status === 'unavailable'"
      :words="failure && describeFailure(failure)"
      :title="tr`No data can be shown for this time`"
    />
    <LoadingState v-if="members.length === 0 && status === 'loading'" />
    <EmptyState
      v-else-if="members.length === 0"
      :title="tr`No member has responded yet`"
      :text="tr`Members appear here as soon as one of them responds.`"
    />
    <template v-else>
      <div ref="grid" class="charts">
        <MetricChart
          v-for="chart of charts"
          :key="chart.row.id"
          class="card"
          :class="{ asked: chart.row.id === asked, leading: leading.some(({ id }) => id === chart.row.id) }"
          :cluster-id="clusterId"
          :metrics="metrics"
          :chart="chart"
          :marks="marks"
        >
          <Tooltip :text="hintOf(chart.row)"
            ><button type="button">{{ titleOf(chart.row) }}<Info :size="12" aria-hidden="true" /></button
          ></Tooltip>
        </MetricChart>
      </div>
      <ValueTable class="card" :cluster-id="clusterId" :metrics="metrics" :rows="rows" />
    </template>
    <p v-if="unreported" class="faint">{{ tr`Not reported by any member: ${unreported}.` }}</p>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  padding: var(--space-3) var(--space-4);
}
.bar {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-1) var(--space-3);
}
.charts {
  display: grid;
  grid-template-columns: repeat(4, minmax(0, 1fr));
  gap: var(--space-3);
}
.charts > .card {
  min-height: 160px;
}
.charts > .leading {
  grid-column: span 2;
  min-height: 210px;
}
@media (max-width: 1180px) {
  .charts > .card {
    grid-column: span 2;
  }
}
@media (max-width: 720px) {
  .charts > .card {
    grid-column: span 4;
  }
}
.card {
  border: 1px solid var(--line);
  border-radius: var(--radius-l);
  background: var(--surface-2);
}
.asked {
  border-color: var(--accent);
}
.card button {
  display: flex;
  align-items: center;
  gap: var(--space-1);
  padding: 0;
  border: 0;
  background: none;
}
</style>
