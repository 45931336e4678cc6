<script setup lang="ts">
/** Leadership history, each member's view of the cluster, and log positions at the selected time. */
import { computed, ref } from 'vue'
import { epochLabels } from '#contract/field-labels'
import { leaderOf, NO_LEADER, type Disagreement } from '#core/observe'
import { useClusterMoment, useDerivation, useFailureFormatter, useMessageFormatter, useTime } from '../../composables'
import { useMarks } from '../../composables/charts/useMarks'
import { useShownGroup } from '../../composables/moments/moments'
import { Button, EmptyState, FailureNotice, LoadingState, Panel, Segmented } from '../../ui'
import EpochTimelineView from '../../components/consensus/EpochTimelineView.vue'
import MatrixTable from '../../components/consensus/MatrixTable.vue'
import PositionBars from '../../components/consensus/PositionBars.vue'
import { countElections, lanesOf, countLeaderChanges } from '../../composables/consensus/lanes'
import { positionScale, type Scope } from '../../composables/consensus/positions'
import { useTimeline } from '../../composables/consensus/useTimeline'
import { PLACE_LABELS } from '../../composables/labels/members'
import { useTerms } from '../../composables/state/useTerms'
import { labelIn, locale, tr } from '../../ui/i18n'
import Convergence from './Convergence.vue'
import { consensusViewLabels } from './labels'

const props = defineProps<{ clusterId: string }>()
const describeFailure = useFailureFormatter()
const time = useTime()
const terms = useTerms(() => props.clusterId)
const formatMessage = useMessageFormatter()
const derivation = useDerivation(() => props.clusterId)
const { moment, status, failure } = useClusterMoment(() => props.clusterId)

const LEGEND_ROLES = { leading: ['leader', 'primary'], following: ['follower', 'replica', 'standby'] } as const
const range = computed(() => time.range)
const recorded = useTimeline(
  props.clusterId,
  range,
  computed(() => (time.isLive ? moment.value : null)),
  computed(() => time.isLive),
)
const isPartial = computed(() => recorded.replayed.value !== range.value)
const { events } = useMarks(props.clusterId, range, ['leader-elected'])
const group = useShownGroup()
/** Events tell the cluster's elections, and not those of one of its groups. */
const elections = computed(() =>
  group.value
    ? []
    : events.value.map(({ atMs, nodeId, sentence }) => ({ atMs, nodeId, text: formatMessage(sentence) })),
)
const members = computed(() => derivation.value?.topology.nodes ?? [])
const nameOf = (id: string): string => members.value.find((member) => member.id === id)?.name ?? id
const listOf = (ids: readonly string[]): string => new Intl.ListFormat(locale.value).format(ids.map(nameOf))
const lanes = computed(() =>
  recorded.timeline.value ? lanesOf(recorded.timeline.value, members.value, range.value) : [],
)
const hasStops = computed(() => lanes.value.some(({ spans }) => spans.some((span) => span.reachability === 'stopped')))
const route = computed(() => derivation.value?.configuration?.route)
const hasPrimary = computed(() => derivation.value?.rule === 'primary')
/** Names a kind of span by the role that the members reported in it, in the engine's terms. */
function legendOf(kind: 'leading' | 'following'): string {
  if (route.value) return labelIn(PLACE_LABELS[route.value], kind)
  const roles = LEGEND_ROLES[kind]
  const reported = roles.find((role) => lanes.value.some(({ spans }) => spans.some((span) => span.role === role)))
  return terms.role(reported ?? roles[hasPrimary.value ? 1 : 0]).toLowerCase()
}
const changes = computed(() => (route.value ? countLeaderChanges : countElections)(lanes.value))

const leaderless = computed(() => derivation.value?.store)
const configurationGroup = computed(() => derivation.value?.configuration?.group)
const isLeaderless = computed(() => leaderless.value !== undefined || derivation.value?.rule === 'last-view')
function changesText(count: number): string {
  if (route.value === 'line')
    return count === 0
      ? tr`No head change in this time range`
      : count === 1
        ? tr`The head changed once in this time range`
        : tr`The head changed ${count} times in this time range`
  if (route.value || hasPrimary.value)
    return count === 0
      ? tr`No primary change in this time range`
      : count === 1
        ? tr`The primary changed once in this time range`
        : tr`The primary changed ${count} times in this time range`
  return count === 0
    ? tr`No election in this time range`
    : count === 1
      ? tr`1 election in this time range`
      : tr`${count} elections in this time range`
}
const timelineNote = computed(() => {
  if (isLeaderless.value) return tr`This cluster is leaderless.`
  if (recorded.failure.value || isPartial.value) return ''
  return recorded.pending.value || !derivation.value ? tr`Loading…` : changesText(changes.value)
})

const scope = ref<Scope>('tail')
const scale = computed(() =>
  positionScale(derivation.value?.positions ?? [], scope.value, derivation.value && leaderOf(derivation.value)),
)
const epochKind = computed(() =>
  derivation.value && 'value' in derivation.value.fence ? derivation.value.fence.value.kind : undefined,
)
/** In the engine's term, as in the column above it. */
const epochText = (value = ''): string =>
  `${(epochKind.value ? labelIn(epochLabels(''), epochKind.value) : tr`Epoch`).trim().toLowerCase()} ${value}`.trim()

function disagreementText({ about, views }: Disagreement): string {
  const phrases = views.map(({ value, nodeIds }) => {
    const key = about === 'fence' || about === 'members' ? about : value === NO_LEADER ? 'noLeader' : 'leader'
    const shown = about === 'fence' ? epochText(value) : value
    return labelIn(
      consensusViewLabels({ members: listOf(nodeIds), value: shown, role: legendOf('leading'), count: nodeIds.length }),
      key,
    )
  })
  return about === 'leaders-in-one-reign'
    ? tr`Two leaders in one ${epochText()}: ${phrases.join(tr`; `)}.`
    : tr`${phrases.join(tr`; `)}.`
}
const nowMs = computed(() => derivation.value?.atMs ?? time.atMs)
const stateText = computed(() => (derivation.value ? formatMessage(derivation.value.sentence) : ''))
</script>

<template>
  <div class="page">
    <FailureNotice
      v-if="status === 'unavailable'"
      :words="failure && describeFailure(failure)"
      :title="tr`No data can be shown for this time`"
    />
    <Panel
      :heading="
        leaderless
          ? tr`Availability by member`
          : route
            ? tr`Configurations over time`
            : hasPrimary
              ? tr`Roles over time`
              : tr`Epoch timeline`
      "
      :note="timelineNote"
    >
      <template #tools>
        <ul class="key" aria-hidden="true">
          <li v-if="!isLeaderless"><i class="lead" />{{ legendOf('leading') }}</li>
          <li v-if="!isLeaderless"><i class="follow" />{{ legendOf('following') }}</li>
          <li v-if="!isLeaderless && !hasPrimary && !configurationGroup"><i class="stand" />{{ tr`candidate` }}</li>
          <li v-if="hasStops"><i class="stopped" />{{ tr`stopped` }}</li>
          <li><i class="gone" />{{ tr`unreachable` }}</li>
        </ul>
        <small v-if="isPartial">{{ tr`Roles are drawn for one hour. Zoom in for others.` }}</small>
      </template>
      <FailureNotice
        v-if="recorded.failure.value"
        :words="describeFailure(recorded.failure.value)"
        :title="tr`Could not load the history for this time range`"
      >
        <template #actions><Button size="s" @press="recorded.retry">{{ tr`Try again` }}</Button></template>
      </FailureNotice>
      <LoadingState v-else-if="!recorded.timeline.value || (!derivation && status === 'loading')" :rows="3" />
      <EpochTimelineView
        v-else
        :lanes="lanes"
        :route="route"
        :range="range"
        :replayed="recorded.replayed.value"
        :elections="elections"
        :moment-ms="time.viewMs"
        :pending="recorded.pending.value"
        @seek="time.goTo"
      />
    </Panel>
    <Panel :heading="tr`Disagreement matrix`" :note="tr`Each row is one member’s own report`" flush>
      <LoadingState v-if="!derivation && status === 'loading'" :rows="3" />
      <EmptyState
        v-else-if="!derivation || derivation.matrix.rows.length === 0"
        :title="tr`No member has responded yet`"
        :text="tr`Members appear here as soon as one of them responds.`"
      />
      <template v-else>
        <MatrixTable
          :has-primary="hasPrimary"
          :matrix="derivation.matrix"
          :members="derivation.topology.nodes"
          :now-ms="nowMs"
          :no-leader="NO_LEADER"
          :fence-kind="epochKind"
          :route="route"
        />
        <p class="verdict" :class="{ differs: derivation.disagreements.length > 0 }">
          <template v-if="derivation.disagreements.length === 0">{{
            derivation.margin.answering < 2
              ? tr`Fewer than two members are responding: nothing to compare.`
              : tr`All responding members agree.`
          }}</template>
          <template v-for="one of derivation.disagreements" v-else :key="one.about">
            {{ disagreementText(one) }}<br />
          </template>
        </p>
      </template>
    </Panel>
    <Panel
      v-if="configurationGroup"
      :heading="tr`Configuration group`"
      :note="
        tr`Raft: ${configurationGroup.margin.needed} of ${configurationGroup.margin.voters} must agree on membership`
      "
      flush
    >
      <MatrixTable :matrix="configurationGroup.matrix" :now-ms="nowMs" :no-leader="NO_LEADER" fence-kind="raft-term" />
    </Panel>
    <Convergence v-if="leaderless" :store="leaderless" :members="members" :observations="moment?.observations ?? []" />
    <Panel v-else :heading="tr`Log positions`" :note="scale ? tr`Log ${scale.lineage}` : ''">
      <template #tools
        ><Segmented
          v-model="scope"
          :label="tr`Scale`"
          :options="[
            { value: 'tail', text: tr`Log tail` },
            { value: 'whole', text: tr`Whole log` },
          ]"
      /></template>
      <LoadingState v-if="!moment && status === 'loading'" :rows="3" />
      <PositionBars v-else-if="scale" :has-primary="hasPrimary" :scale="scale" :nodes="derivation?.topology.nodes" />
      <EmptyState v-else :title="tr`No member reports its log positions`" :text="stateText" />
    </Panel>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--space-4);
  padding: var(--space-4);
}
.key {
  display: flex;
  flex-wrap: wrap;
  gap: 0 var(--space-3);
  margin-right: var(--space-3);
  font-size: var(--text-s);
  color: var(--text-2);
}
.key i {
  display: inline-block;
  width: 16px;
  margin-right: 5px;
}
.lead {
  height: 11px;
  background: var(--text-2);
  border-radius: 2px;
  vertical-align: -1px;
}
.follow {
  height: 5px;
  background: color-mix(in srgb, var(--text-2) 42%, var(--surface-2));
  vertical-align: 2px;
}
.stand {
  height: 11px;
  background: repeating-linear-gradient(45deg, var(--text-2) 0 2px, transparent 2px 5px);
  vertical-align: -1px;
}
.stopped {
  border-top: 1px solid var(--text-3);
  vertical-align: 3px;
}
.gone {
  border-top: 2px dotted var(--state-lost);
  vertical-align: 3px;
}
.verdict {
  padding: var(--space-2) var(--space-3);
  font-size: var(--text-s);
  color: var(--text-3);
}
.verdict.differs {
  color: var(--state-lost);
}
@media (max-width: 900px) {
  .key {
    display: none;
  }
}
</style>
