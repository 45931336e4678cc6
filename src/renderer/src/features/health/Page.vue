<script setup lang="ts">
/** The health of each member over time. */
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import { FORECAST_HISTORY_MS } from '../../../../core/foresight'
import { useClusterMoment, useDerivation, useFailureFormatter, useFormat, useTime } from '../../composables'
import type { ChartMark } from '../../composables/charts/points'
import { useMarks } from '../../composables/charts/useMarks'
import { namesWidthPx, shortNames } from '../../composables/format/names'
import { forecastLines, limitLine } from '../../composables/outlook/lines'
import ChartSource from '../../components/charts/ChartSource.vue'
import { useTimeRange } from '../../composables/charts/useTimeRange'
import { FORECAST_ROWS, recentRows, type Percentile } from '../../composables/metrics/rows'
import { useForecast } from '../../composables/metrics/useForecast'
import { useEngineRows } from '../../composables/metrics/useEngineRows'
import { useReportedRows, useMetricFormatter } from '../../composables/metrics/useMemberMetrics'
import { Button, EmptyState, FailureNotice, LoadingState, Segmented } from '../../ui'
import HeaderRow from './HeaderRow.vue'
import RowGroup from './RowGroup.vue'

/** `aheadTimes`: length of the second axis's future relative to its past, with and without a trend line. */
const LIMITS = { chartsMax: 6, columnsMax: 7, aheadTimes: { trend: 2, none: 0.1 } } as const
/** The most informative row is last. */
const INITIALLY_EXPANDED = ['clock', 'files', 'answer', 'memory', 'pending', 'database', 'requests', 'commit', 'flush']

const props = defineProps<{ clusterId: string }>()
const { t, locale } = useI18n()
const describeFailure = useFailureFormatter()
const format = useFormat()
const time = useTime()
const { status, failure } = useClusterMoment(() => props.clusterId)
const derivation = useDerivation(() => props.clusterId)

const percentile = ref<Percentile>('p99')
const scope = ref<'members' | 'whole'>('members')
const isLeaderless = computed(() => derivation.value?.store !== undefined || derivation.value?.rule === 'last-view')
const hasPrimary = computed(() => derivation.value?.rule === 'primary')
const declared = useEngineRows(props.clusterId, () => percentile.value)
const recent = computed(() =>
  (declared.value ?? recentRows(percentile.value)).filter(
    ({ issue }) => !isLeaderless.value || issue !== 'leader-changes',
  ),
)
const [rows, forecastRows] = [
  useReportedRows(props.clusterId, () => recent.value),
  useReportedRows(props.clusterId, () => FORECAST_ROWS),
]
const reported = computed(() => [...rows.value, ...forecastRows.value])
const { titleOf } = useMetricFormatter(props.clusterId)
const unreported = computed(() =>
  new Intl.ListFormat(locale.value, { style: 'narrow' }).format(
    (declared.value?.filter(({ own }) => own) ?? [...recent.value, ...FORECAST_ROWS])
      .filter((row) => !reported.value.includes(row))
      .map(titleOf),
  ),
)
const range = useTimeRange(() => time.rangeMs, props.clusterId)
const { events, marks } = useMarks(props.clusterId, range)

const opened = ref<string[] | null>(null)
/** The expanded rows. Expanding one too many collapses the first. */
const open = computed({
  get: () =>
    (opened.value ?? declared.value?.map(({ id }) => id).toReversed() ?? INITIALLY_EXPANDED)
      .filter((id) => reported.value.some((row) => row.id === id))
      .slice(-LIMITS.chartsMax),
  set: (ids) => {
    opened.value = ids
  },
})
function toggle(id: string): void {
  open.value = open.value.includes(id)
    ? open.value.filter((each) => each !== id)
    : [...open.value, id].slice(-LIMITS.chartsMax)
}
const { query } = useRoute()
const asked = typeof query['row'] === 'string' ? query['row'] : null
/** Rows expand automatically when they exceed their threshold. The user can collapse them again. */
const autoExpandedIds = computed(() =>
  [...rows.value, ...FORECAST_ROWS]
    .filter(({ id, issue }) => id === asked || derivation.value?.issues.some(({ code }) => code === issue))
    .map(({ id }) => id),
)
watch(
  autoExpandedIds,
  (now, before) => {
    const fresh = now.filter((id) => !before?.includes(id))
    if (fresh.length > 0)
      open.value = [...open.value.filter((id) => !fresh.includes(id)), ...fresh].slice(-LIMITS.chartsMax)
  },
  { immediate: true },
)

const members = computed(() => derivation.value?.topology.nodes ?? [])
const columnPage = ref(0)
const firstColumn = computed(
  () => (columnPage.value % Math.ceil(members.value.length / LIMITS.columnsMax)) * LIMITS.columnsMax,
)
const columns = computed(() => members.value.slice(firstColumn.value, firstColumn.value + LIMITS.columnsMax))
const memberHeaders = computed(() => shortNames(columns.value.map(({ name }) => name)))
const pinnedId = ref<string | null>(null)
const hoveredId = ref<string | null>(null)
const shared = computed(() => ({
  clusterId: props.clusterId,
  columns: columns.value,
  open: open.value,
  asked,
  lifted: hoveredId.value ?? pinnedId.value,
  isWhole: scope.value === 'whole',
}))

const past = useTimeRange(FORECAST_HISTORY_MS, props.clusterId)
const { forecast, text: forecastText } = useForecast(props.clusterId)
const forecastRange = computed(() => ({
  ...past.value,
  toMs:
    past.value.toMs +
    LIMITS.aheadTimes[(forecast.value?.fullAtMs ?? 0) > time.atMs ? 'trend' : 'none'] *
      (past.value.toMs - past.value.fromMs),
}))
const forecastMarks = computed((): readonly ChartMark[] => {
  const atMs = forecast.value?.fullAtMs ?? null
  const now = { atMs: time.nowMs, label: t('health.now'), text: t('health.now') }
  return [
    ...marks.value,
    now,
    ...(atMs === null ? [] : [{ atMs, label: forecastText.value, text: forecastText.value, tone: 'risk' } as const]),
  ]
})
const outlook = computed(() => {
  if (forecast.value === null) return { text: forecastText.value, quota: null, lines: [] }
  const { used, quota, item } = forecast.value
  const { fromMs, toMs } = forecastRange.value
  const lines = [limitLine(t('health.quota'), quota, fromMs, toMs), ...(item ? forecastLines(item, t) : [])]
  return {
    text: t('health.ofQuota', {
      share: format.value.percent(used / quota),
      quota: format.value.bytes(quota),
      forecast: forecastText.value,
    }),
    quota,
    lines,
  }
})
</script>

<template>
  <div class="page">
    <div class="bar" role="toolbar" :aria-label="t('health.toolbar')">
      <Segmented
        v-if="rows.some((row) => row.percentile)"
        v-model="percentile"
        :label="t('health.percentile')"
        :options="(['p50', 'p99'] as const).map((value) => ({ value, text: value }))"
      />
      <Segmented
        v-model="scope"
        :label="t('health.lines')"
        :options="(['members', 'whole'] as const).map((value) => ({ value, text: t(`health.${value}`) }))"
      />
      <ChartSource :cluster-id="clusterId" />
      <Button v-if="members.length > LIMITS.columnsMax" size="s" @press="columnPage += 1">{{
        t('health.nextMembers', { from: firstColumn + 1, to: firstColumn + columns.length, count: members.length })
      }}</Button>
      <p class="legend" aria-hidden="true">
        <span v-for="kind of ['leader', 'risk', 'plain', 'silent']" :key="kind"
          ><i :class="kind" />{{
            t(kind === 'leader' && hasPrimary ? 'health.primaryNow' : `health.legend.${kind}`)
          }}</span
        >
      </p>
    </div>
    <FailureNotice
      v-if="status === 'unavailable'"
      :words="failure && describeFailure(failure)"
      :title="t('page.momentUnavailable')"
    />
    <LoadingState v-if="!derivation && status === 'loading'" />
    <EmptyState v-else-if="members.length === 0" :title="t('page.nothingHeard')" :text="t('page.nothingHeardHint')" />
    <div
      v-else
      class="sheet"
      role="table"
      :aria-label="t('health.title')"
      :style="{ '--members': columns.length, '--name': `${namesWidthPx(memberHeaders)}px` }"
    >
      <RowGroup v-slot="{ shown }" v-bind="shared" :rows="rows" :wanted="range" :marks="marks" @toggle="toggle">
        <HeaderRow
          v-model:kept="pinnedId"
          :columns="columns"
          :heads="memberHeaders"
          :has-primary="hasPrimary"
          :is-sharded="derivation?.shards !== undefined"
          :events="events"
          :is-leaderless="isLeaderless"
          :range="shown"
          @point="hoveredId = $event"
        />
      </RowGroup>
      <RowGroup
        v-if="forecastRows.length > 0"
        v-bind="shared"
        :rows="forecastRows"
        :wanted="forecastRange"
        :marks="forecastMarks"
        :outlook="outlook"
        @toggle="toggle"
      >
        <div class="coming" role="row">
          <div role="cell">
            <h2 :title="t('outlook.interval')">{{ t('health.coming') }}</h2>
          </div>
        </div>
      </RowGroup>
    </div>
    <p v-if="unreported" class="faint">{{ t('health.unreported', { names: unreported }) }}</p>
  </div>
</template>

<style scoped>
.page {
  --hatch: repeating-linear-gradient(135deg, transparent 0 5px, var(--line) 5px 6px);
  display: flex;
  flex-direction: column;
  gap: var(--space-2);
  min-height: 100%;
  padding: var(--space-2) var(--space-4) var(--space-3);
}
.bar,
.legend {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2) var(--space-3);
}
.legend {
  margin-left: auto;
  font-size: var(--text-s);
  color: var(--text-2);
}
.legend i {
  display: inline-block;
  width: 16px;
  height: 2px;
  margin-right: 5px;
  vertical-align: middle;
}
.leader {
  background: var(--accent);
}
.risk {
  background: var(--state-risk);
}
.legend .plain {
  height: 1px;
  background: var(--text-3);
}
.legend .silent {
  height: 12px;
  background: var(--hatch);
  border: 1px solid var(--line);
}
.sheet {
  --columns: 172px minmax(200px, 1fr) repeat(var(--members), max(76px, var(--name) + 44px));
  position: relative;
  display: flex;
  flex: 1;
  flex-direction: column;
  overflow-x: auto;
  background: var(--surface-2);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
}
.coming {
  padding: var(--space-1) var(--space-3);
  font-size: var(--text-s);
  color: var(--text-2);
  background: var(--surface-1);
  border-top: 1px solid var(--line);
}
h2 {
  display: inline;
  margin-right: var(--space-1);
  font-size: var(--text-m);
  color: var(--text-1);
}
</style>
