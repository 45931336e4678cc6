<script setup lang="ts">
/** One cluster in the overview. */
import { computed } from 'vue'
import type { Span } from '#contract/availability'
import { replicationLagText } from '#contract/lag-text'
import { PEAK_FIGURES, type PeakFigure } from '#contract/peaks'
import { isUnknown, unknown, type Measured } from '#core/observation'
import { useFormat, useHistorySubscription, useMoments, useRanking, useTime } from '../../composables'
import { useStable } from '../../composables/moments/useStable'
import type { RankedCluster } from '../../composables/ranking/model'
import { useClusterState } from '../../composables/state/useClusterState'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import { findLabel, labelIn, tr, translate } from '../../ui/i18n'
import AvailabilityCell from './AvailabilityCell.vue'
import { OVERVIEW_FIGURE_LABELS, OVERVIEW_KIND_LABELS, overviewPresentLabels } from './labels'
import MetricCell from './MetricCell.vue'
import PeakCell from './PeakCell.vue'
import type { Figures } from './peaks'
import ReadinessCell from './ReadinessCell.vue'

const props = defineProps<{
  ranked: RankedCluster
  figures: Figures | undefined
  /** The figure that stays in a narrow window. */
  kept: PeakFigure
  /** The figure of the comparison, and this cluster's colour there. */
  compared: PeakFigure
  colour: number | undefined
}>()
// The table's listeners are new at each key and scroll. Only those of declared events do not render the row again.
defineEmits<{ open: [atMs?: number]; inspect: [period: Span]; focusin: [] }>()
const [format, moments, time] = [useFormat(), useMoments(), useTime()]
const ranking = useRanking()
const cluster = computed(() => props.ranked.cluster)
useHistorySubscription(() => cluster.value.id, 'row')
const { summary, state, membersCondition, fields, terms } = useClusterState(() => cluster.value.id)
const kind = computed(() =>
  [
    cluster.value.isSandbox && tr`Sandbox`,
    terms.engine.value,
    cluster.value.group,
    cluster.value.critical && tr`Protected`,
  ]
    .filter(Boolean)
    .join(' · '),
)
const details = computed(() => {
  const { condition, line } = state.value
  if (line && (condition !== 'healthy' || fields.value.length === 0)) return line
  return fields.value
    .filter(({ id }) => id !== 'epoch' && id !== 'tolerates')
    .map(({ label, value, trouble }) => tr`${label}: ${[value, trouble].filter(Boolean).join(tr.context('state')`, `)}`)
    .join(' · ')
})
const loadStatus = computed(() => {
  if (!time.isLive) return moments.statusOf(cluster.value.id).value
  if (summary.value) return 'ready'
  return ranking.isLoading(cluster.value.id) ? 'loading' : 'unavailable'
})
/** The values at the moment shown. That of `writes` is the engine's own count of all traffic. */
const cells = useStable((): { margin: Measured<string> } & Partial<Record<PeakFigure, string>> => {
  const condition = membersCondition.value
  if (condition === 'stopped') return { margin: '' }
  if (summary.value === null || summary.value.status.state === 'behind') return { margin: unknown('not-measured') }
  const { traffic } = terms.own.value
  const { requests, margin } = summary.value
  const lag = replicationLagText(summary.value.replicationLag)
  return {
    margin:
      margin === null || condition === 'unknown'
        ? unknown('unreachable')
        : margin.kind !== 'tolerates'
          ? margin.kind === 'short'
            ? tr`${margin.n} short`
            : labelIn(OVERVIEW_KIND_LABELS, margin.kind)
          : condition === 'down'
            ? ''
            : margin.isUpperBound
              ? margin.n === 1
                ? tr`at most 1 failure`
                : tr`at most ${margin.n} failures`
              : margin.n === 1
                ? tr`1 failure`
                : tr`${margin.n} failures`,
    writes: isUnknown(requests)
      ? ''
      : `${format.value.number(requests)} ${traffic ? translate(traffic.unit) : tr`req/s`}`,
    lag: isUnknown(lag) ? '' : translate(lag),
  }
})
</script>

<template>
  <tr
    class="row"
    :class="[state.condition, { old: loadStatus !== 'ready' }]"
    :aria-busy="loadStatus === 'loading'"
    :data-members="membersCondition"
    @click="$emit('open')"
    @focusin="$emit('focusin')"
    @keydown.enter.self="$emit('open')"
  >
    <td>
      <ConditionMark :condition="state.condition" /><small v-if="ranked.isSilenced" class="second">{{
        tr`Silenced`
      }}</small>
    </td>
    <th scope="row">
      {{ cluster.site && `${cluster.site}/` }}<span class="name">{{ cluster.name }}</span>
      <small class="second" :title="kind">{{ kind }}</small>
    </th>
    <td>
      <span class="headline">{{ state.headline }}</span> <small class="tabular evidence" :title="state.evidence">{{
        state.evidence
      }}</small> <small class="second details" :title="details">{{ details }}</small>
    </td>
    <MetricCell class="margin" data-leaves="second" :value="cells.margin" />
    <PeakCell
      v-for="figure of PEAK_FIGURES"
      :key="figure"
      :data-figure="figure"
      :data-leaves="figure === kept ? 'last' : 'first'"
      :label="labelIn(OVERVIEW_FIGURE_LABELS, figure)"
      :figure="figures?.[figure]"
      :colour="figure === compared ? colour : undefined"
      @inspect="$emit('inspect', $event)"
    >
      <small v-if="cells[figure]" class="second" :title="findLabel(overviewPresentLabels(cells[figure]), figure)">{{
        time.isLive ? tr`now ${cells[figure]}` : tr`then ${cells[figure]}`
      }}</small>
    </PeakCell>
    <ReadinessCell class="readiness" data-leaves="third" :cluster-id="cluster.id" />
    <AvailabilityCell
      data-leaves="second"
      :cluster="cluster"
      :condition="state.condition"
      @open="$emit('open', $event)"
    />
  </tr>
</template>

<style scoped>
.row {
  box-shadow: inset 0 -1px var(--line);
  cursor: pointer;
  line-height: 18px;
  scroll-margin-top: 64px;
}
.down,
.partly-down {
  background: var(--state-lost-soft);
}
.row:hover {
  background: var(--surface-hover);
}
.row:focus-visible {
  outline-offset: -2px;
}
th {
  font-weight: inherit;
  text-align: start;
  overflow-wrap: anywhere;
}
.name {
  font-weight: var(--weight-strong);
}
.second,
.evidence {
  display: block;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.evidence {
  display: inline-block;
  max-width: 100%;
  vertical-align: bottom;
}
.headline {
  margin-right: var(--space-1);
}
.row:not(.healthy) .details {
  color: inherit;
}
:is(.down, .partly-down) .headline {
  color: var(--state-lost);
  font-weight: var(--weight-strong);
}
.at-risk .margin {
  color: var(--state-risk);
  font-weight: var(--weight-strong);
}
.old td,
.unknown .end {
  color: var(--text-3);
}
</style>
