<script setup lang="ts">
/** Replication, now and over time: from a leader, from a primary, along a route, or between all pairs of members. */
import { computed, ref } from 'vue'
import { LAG_HISTORY_METRICS, lagHistoryOf } from '#core/observe'
import { useClusterMoment, useDerivation, useFailureFormatter, useTime } from '../../composables'
import { provideCrosshair } from '../../composables/charts/useCrosshair'
import { useMemberStyle } from '../../composables/charts/useMemberStyle'
import { useSeries } from '../../composables/charts/useSeries'
import { useMoments } from '../../composables/moments/moments'
import { useStable } from '../../composables/moments/useStable'
import ChartSource from '../../components/charts/ChartSource.vue'
import { FailureNotice, LoadingState, Segmented } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import FollowersView from './FollowersView.vue'
import { REPLICATION_UNIT_LABELS } from './labels'
import { CEILING_MIN, seriesIn, type LagUnit, type PairCharts } from './model'
import { logUnitOf } from './primary'
import PrimaryView from './PrimaryView.vue'
import RouteView from './RouteView.vue'
import LeaderlessView from './LeaderlessView.vue'

/** With no leader, or with several, there is a series for each pair of members, and all must fit in one response. */
const POINTS_MAX = { ofPair: 150, ofFollower: 900 } as const

const props = defineProps<{ clusterId: string }>()
const describeFailure = useFailureFormatter()
const derivation = useDerivation(() => props.clusterId)
const clusterDerivation = useMoments().derivationOf(props.clusterId)
const { moment, status, failure: momentFailure } = useClusterMoment(() => props.clusterId)
const styleOf = useMemberStyle(props.clusterId)
provideCrosshair()

/** The unit of a primary's log; null for any other group. The last value is retained while no member responds. */
const logUnit = computed<'entries' | 'bytes' | null>((before) => {
  const hasReports = moment.value?.observations.some(({ groups }) => groups.length > 0) === true
  return hasReports && derivation.value
    ? logUnitOf(derivation.value, moment.value?.observations ?? [])
    : (before ?? null)
})
const time = useTime()
const range = computed(() => time.range)
const chosenUnit = ref<LagUnit | null>(null)
/** Without a leader, the pairs are details of the lag, and open with their updates. */
const wantedUnit = computed(() => chosenUnit.value ?? (derivation.value?.store ? 'entries' : null))
const sizeUnit = computed(() => (wantedUnit.value === 'seconds' ? null : wantedUnit.value))
const metrics = computed(() => (sizeUnit.value ? ([`lag-${sizeUnit.value}`] as const) : LAG_HISTORY_METRICS))
const history = useSeries(props.clusterId, metrics, range, null, () =>
  Math.floor(
    POINTS_MAX[derivation.value?.store || clusterDerivation.value?.totals ? 'ofPair' : 'ofFollower'] /
      Math.min(metrics.value.length, 2),
  ),
)
const recorded = computed(() => history.series.value ?? [])
const memberIds = useStable(() => clusterDerivation.value?.topology.nodes.map(({ id }) => id) ?? [])
const unit = computed({
  get: () => wantedUnit.value ?? lagHistoryOf(recorded.value, (id) => memberIds.value.includes(id)).unit,
  set: (value) => {
    chosenUnit.value = value
  },
})
const seriesInUnit = computed(() => seriesIn(recorded.value, unit.value))
const charts = computed((): PairCharts => {
  const series = seriesInUnit.value
  const isLoading = history.series.value === null && !history.failure.value
  return {
    unit: unit.value,
    range: range.value,
    series,
    isLoading,
    ceiling: Math.max(CEILING_MIN[unit.value], ...series.map(({ maximum }) => Math.max(...maximum))),
    styleOf,
  }
})
const view = computed(() =>
  derivation.value?.configuration
    ? RouteView
    : derivation.value?.store
      ? LeaderlessView
      : logUnit.value
        ? PrimaryView
        : FollowersView,
)
const units = computed(() =>
  (logUnit.value ? (['seconds', logUnit.value] as const) : (['seconds', 'entries', 'bytes'] as const)).map((value) => ({
    value,
    text: value === 'entries' && derivation.value?.store ? tr`Updates` : labelIn(REPLICATION_UNIT_LABELS, value),
  })),
)
</script>

<template>
  <div class="page">
    <FailureNotice
      v-if="status === 'unavailable'"
      :words="momentFailure && describeFailure(momentFailure)"
      :title="tr`No data can be shown for this time`"
    />
    <FailureNotice
      v-if="history.failure.value"
      :words="describeFailure(history.failure.value)"
      :title="tr`Could not load the lag history`"
    />
    <LoadingState v-if="!derivation && status === 'loading'" />
    <component :is="view" v-else :cluster-id="clusterId" :charts="charts">
      <Segmented v-model="unit" :label="tr`Unit`" :options="units" />
      <ChartSource :cluster-id="clusterId" />
    </component>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--space-3);
  min-height: 100%;
  padding: var(--space-3) var(--space-4) var(--space-4);
}
</style>
