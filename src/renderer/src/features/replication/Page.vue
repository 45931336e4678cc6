<script setup lang="ts">
/**
 * How writes reach the other members, now and over time: from a leader, from a primary, along a route, or from each to
 * each.
 */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useClusterMoment, useDerivation, useFailure } from '../../composables'
import { niceCeiling } from '../../composables/charts/points'
import { provideCrosshair } from '../../composables/charts/useCrosshair'
import { useSeries } from '../../composables/charts/useSeries'
import { useMoments } from '../../composables/moments/moments'
import SpanChoice from '../../composables/spans/SpanChoice.vue'
import { SPANS_MIN, useTimeRange } from '../../composables/charts/useTimeRange'
import { FailureNotice, LoadingState, Segmented } from '../../ui'
import FollowersView from './FollowersView.vue'
import { CEILING_MIN, LAG_METRICS, type LagUnit, type PairCharts } from './model'
import { logUnitOf } from './primary'
import PrimaryView from './PrimaryView.vue'
import RouteView from './RouteView.vue'
import StoreView from './StoreView.vue'

/** Without a leader, or with several, there is a line for each pair of members, and all must fit one answer. */
const POINTS_MAX = { ofPair: 150, ofFollower: 900 } as const

const props = defineProps<{ clusterId: string }>()
const { t } = useI18n()
const tellFailure = useFailure()
const derivation = useDerivation(() => props.clusterId)
const whole = useMoments().derivationOf(props.clusterId)
const { moment, status, failure: momentFailure } = useClusterMoment(() => props.clusterId)
provideCrosshair()

const spanMs = ref<number>(SPANS_MIN[0] * 60_000)
/** What the log of a primary is counted in; null for any other group. While no member answers, it stays as it was. */
const logUnit = computed<'entries' | 'bytes' | null>((before) => {
  const isHeard = moment.value?.observations.some(({ groups }) => groups.length > 0) === true
  return isHeard && derivation.value ? logUnitOf(derivation.value, moment.value?.observations ?? []) : (before ?? null)
})
const chosenUnit = ref<LagUnit | null>(null)
const unit = computed({
  get: () => chosenUnit.value ?? logUnit.value ?? 'entries',
  set: (value) => {
    chosenUnit.value = value
  },
})
const range = useTimeRange(spanMs, props.clusterId)
const history = useSeries(
  props.clusterId,
  computed(() => [LAG_METRICS[unit.value]]),
  range,
  null,
  () => POINTS_MAX[derivation.value?.store || whole.value?.totals ? 'ofPair' : 'ofFollower'],
)
const charts = computed((): PairCharts => {
  const series = history.series.value ?? []
  const isLoading = history.series.value === null && !history.failure.value
  return {
    unit: unit.value,
    range: range.value,
    series,
    isLoading,
    ceiling: niceCeiling(Math.max(CEILING_MIN[unit.value], ...series.map(({ maximum }) => Math.max(...maximum)))),
  }
})
const view = computed(() =>
  derivation.value?.configuration
    ? RouteView
    : derivation.value?.store
      ? StoreView
      : logUnit.value
        ? PrimaryView
        : FollowersView,
)
const units = computed(() =>
  (logUnit.value ? ([logUnit.value, 'seconds'] as const) : (['entries', 'bytes', 'seconds'] as const)).map((value) => ({
    value,
    text: t(value === 'entries' && derivation.value?.store ? 'pairs.updates' : `replication.units.${value}`),
  })),
)
</script>

<template>
  <div class="page">
    <FailureNotice
      v-if="status === 'unavailable'"
      :words="momentFailure && tellFailure(momentFailure)"
      :title="t('page.momentUnavailable')"
    />
    <FailureNotice
      v-if="history.failure.value"
      :words="tellFailure(history.failure.value)"
      :title="t('replication.historyUnavailable')"
    />
    <LoadingState v-if="!derivation && status === 'loading'" />
    <component :is="view" v-else :cluster-id="clusterId" :charts="charts">
      <Segmented v-model="unit" :label="t('replication.unit')" :options="units" />
      <SpanChoice v-model="spanMs" :cluster-id="clusterId" />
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
