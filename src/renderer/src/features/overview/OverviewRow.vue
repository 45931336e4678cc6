<script setup lang="ts">
/** One cluster in the overview. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { BellOff } from 'lucide-vue-next'
import { HOUR_MS, type Span } from '../../../../contract/availability'
import { fullNameOf } from '../../../../contract/sites'
import { overviewMarginOf, overviewMetricsOf, type OverviewMetrics } from '../../../../contract/summaries'
import { isUnknown, unknown, type Measured } from '../../../../core/observation'
import {
  useClusterMoment,
  useDerivation,
  useFormat,
  useIncidents,
  useRanking,
  useSites,
  useTime,
  useMessageFormatter,
  useHistorySubscription,
} from '../../composables'
import { useStable } from '../../composables/moments/useStable'
import { sectionOf, type RankedCluster } from '../../composables/ranking/model'
import UrgencyMark from '../../components/ranking/UrgencyMark.vue'
import StateSummary from '../../components/ranking/StateSummary.vue'
import ClusterStrip from './ClusterStrip.vue'
import MetricCell from './MetricCell.vue'
import type { Size } from './model'

const props = defineProps<{ ranked: RankedCluster; size: Size; axis: Span }>()
defineEmits<{ open: [atMs?: number] }>()
const { t } = useI18n()
const formatMessage = useMessageFormatter()
const format = useFormat()
const ranking = useRanking()
const incidents = useIncidents()
const cluster = computed(() => props.ranked.cluster)
const derivation = useDerivation(() => cluster.value.id)
const { moment, status: loadStatus } = useClusterMoment(() => cluster.value.id)
useHistorySubscription(() => cluster.value.id, 'row')
const status = useStable(() => {
  const found = ranking.statusOf(cluster.value.id)
  return found && { state: found.state, need: found.need, sentence: found.sentence }
})
const title = computed(() => status.value && formatMessage(status.value.sentence))
const section = computed(() => t(`overview.needs.${sectionOf(props.ranked)}`))
const [sites, time] = [useSites(), useTime()]
/** A live row of a site has no view, only its summary. */
const isSummarized = computed(() => cluster.value.site !== undefined && time.isLive)
const summary = computed(() => (isSummarized.value ? sites.summaryOf(cluster.value.id) : null))
const isReady = computed(() => summary.value !== null || (!isSummarized.value && loadStatus.value === 'ready'))
const metrics = computed(() => summary.value ?? overviewMetricsOf(moment.value, derivation.value))
const formatMetric = (value: Measured<number>, decimals = 0) =>
  isUnknown(value) ? value : format.value.number(value, decimals)
const margin = computed(() => {
  const found = summary.value ? summary.value.margin : overviewMarginOf(derivation.value)
  if (found === null) return unknown('unreachable')
  return t(`overview.${found.kind === 'tolerates' ? 'marginOf' : found.kind}`, { ...found })
})
const lagText = ({ lag, lagBytes }: OverviewMetrics) =>
  isUnknown(lag) && !isUnknown(lagBytes) ? format.value.bytes(lagBytes) : formatMetric(lag)
const cells = useStable(() => ({
  requests: formatMetric(metrics.value.requests),
  commit: formatMetric(metrics.value.commit, 1),
  lag: lagText(metrics.value),
}))
const lastDayIncidents = computed(() =>
  incidents
    .of(cluster.value.id)
    .filter(
      ({ sinceMs, untilMs }) => sinceMs <= props.axis.toMs && (untilMs ?? Infinity) > props.axis.toMs - 24 * HOUR_MS,
    ),
)
const count = computed(() => lastDayIncidents.value.filter(({ isSilenced }) => !isSilenced).length)
const silenced = computed(() => lastDayIncidents.value.length - count.value)
</script>

<template>
  <tr
    class="row"
    :class="[size, status?.need, status?.state, { old: !isReady }]"
    :aria-busy="!isSummarized && loadStatus === 'loading'"
    @click="$emit('open')"
    @keydown.enter.self="$emit('open')"
  >
    <th scope="row">
      <div class="who">
        <UrgencyMark
          :need="ranked.need"
          :state="status?.state ?? 'unknown'"
          :is-silenced="ranked.isSilenced"
          :size-px="size === 'low' ? 12 : 16"
        />
        <span class="clipped" :title="fullNameOf(cluster)">
          <span v-if="cluster.site" class="site">{{ cluster.site }}/</span
          ><span class="name">{{ cluster.name }}</span> <small>{{
            [cluster.critical && t('overview.critical'), cluster.engine, cluster.group].filter(Boolean).join(' · ')
          }}</small>
        </span>
        <span class="visually-hidden">{{ section }}</span>
      </div>
    </th>
    <td><StateSummary class="clipped now" :sentence="status?.sentence" :title="title" /></td>
    <td data-leaves="last"><ClusterStrip :cluster="cluster" :axis="axis" @open="$emit('open', $event)" /></td>
    <MetricCell class="margin" data-leaves="second" :value="margin" />
    <MetricCell data-leaves="second" :value="cells.requests" />
    <MetricCell data-leaves="first" :value="cells.commit" />
    <MetricCell data-leaves="first" :value="cells.lag" />
    <td class="end" data-leaves="first" :class="{ faint: count === 0 }">
      {{ count }}
      <small v-if="silenced > 0" class="quiet" :title="t('overview.needs.silenced')"
        >+{{ silenced }}<BellOff :size="11" role="img" :aria-label="t('overview.needs.silenced')"
      /></small>
    </td>
  </tr>
</template>

<style scoped>
.row {
  cursor: pointer;
  line-height: 18px;
  scroll-margin-top: 64px;
}
.row:hover {
  background: var(--surface-hover);
}
.row:focus-visible {
  outline-offset: -2px;
}
.row:not(.low) {
  box-shadow: inset 0 -1px var(--line);
}
th {
  font-weight: inherit;
  text-align: start;
}
.who {
  position: relative;
  display: grid;
  grid-template-columns: 24px minmax(0, 1fr);
  align-items: center;
}
.clipped,
.tall small,
.tall .now :deep(.third) {
  position: relative;
  display: block;
  overflow: hidden;
  text-overflow: ellipsis;
}
small {
  color: var(--text-3);
  font-size: var(--text-s);
}
.site {
  color: var(--text-2);
}
.row:not(.low) .name {
  font-weight: var(--weight-strong);
}
.low,
.tall .now :deep(.third) {
  font-size: var(--text-s);
}
.low .now,
.tall .now :deep(.third) {
  color: var(--text-2);
}
.low .now :deep(strong) {
  font-weight: inherit;
}
/* On a single line, the problem takes priority over the leader. The title and screen readers get both. */
.row:not(.tall, .well) .now :deep(.second) {
  position: absolute;
  width: 1px;
  overflow: hidden;
  clip-path: inset(50%);
}
.needs-you:not(.quorate) .margin {
  color: var(--state-lost);
}
.row .quiet {
  display: inline-flex;
  align-items: center;
  gap: 2px;
}
.behind .end,
.row.old :is(.now, .end) {
  color: var(--text-3);
}
</style>
