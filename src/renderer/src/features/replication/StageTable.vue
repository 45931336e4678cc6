<script setup lang="ts">
/**
 * The lag of each member at each replication stage. The right edge is the newest write, and lag extends to the left.
 */
import { computed } from 'vue'
import { lagParts } from '#contract/lag-text'
import { isUnknown, knownOr, positionLabel, unknown, type Measured, type Position, type Stage } from '#core/observation'
import { replicationLagOf, type ClusterDerivation, type FollowerLag } from '#core/observe'
import { useFormat } from '../../composables'
import { drawingNodes, faultTextOf } from '../../composables/drawing/drawing'
import { formatEpoch } from '../../composables/epoch/epoch'
import { useMessageFormatter } from '../../composables/message/useMessageFormatter'
import { FormattedNumber } from '../../ui'
import GlyphShape from '../../ui/drawing/GlyphShape.vue'
import { labelIn, locale, tr, translate } from '../../ui/i18n'
import { STANDBY_STAGE_LABELS, STANDBY_SYNC_LABELS, standbyCourseLabels, standbyNotes } from './labels'
import { lagText, type PairCharts } from './model'
import { behindOf, lagTrendOf, scaleOf, standbyProblemOf, type MemberReport } from './primary'
import StageMark from './StageMark.vue'

const props = defineProps<{
  derivation: ClusterDerivation
  words: readonly MemberReport[]
  primary: MemberReport | undefined
  stages: readonly Stage[]
  unit: Position['unit']
  styleOf: PairCharts['styleOf']
}>()
const formatMessage = useMessageFormatter()
const format = useFormat()
const scale = computed(() => scaleOf(props.derivation.lag, props.unit))
const text = (distance: number | bigint): string =>
  Number(distance) === 0 ? '0' : lagText(Number(distance), props.unit, locale.value)
const left = (distance: number | bigint): string => `${scale.value.shareOf(Number(distance)) * 100}%`
const nameOf = (id: string): string =>
  [...props.derivation.lag, ...props.derivation.positions].find(({ nodeId }) => nodeId === id)?.name ?? id

const waiting = computed(() => {
  const { waitsFor, peers = [] } = props.primary?.group ?? {}
  if (waitsFor === undefined)
    return peers.some(({ sync }) => sync === 'async') && peers.every(({ sync }) => sync === 'async')
      ? tr`Commits do not wait for a standby`
      : ''
  return waitsFor.among.length === 0
    ? tr`Commits are blocked: no standby can acknowledge them`
    : tr`Each commit waits for ${waitsFor.count} of: ${waitsFor.among.map(nameOf).join(', ')}`
})

function trendText(lag: FollowerLag): Measured<string> {
  const course = lagTrendOf(lag, props.unit)
  const node = props.derivation.topology.nodes.find(({ id }) => id === lag.nodeId)
  const fault = node && faultTextOf(node)
  if (fault !== undefined && course !== 'falling' && course !== 'gaining') return fault
  if (course === null) return unknown('not-measured')
  return course === 'level'
    ? tr`nothing to replay`
    : labelIn(
        standbyCourseLabels({
          rate: text(Math.abs(knownOr(lag.trendPerSecond, 0))),
          eta: format.value.duration(knownOr(lag.etaSeconds, 0) * 1_000),
        }),
        course,
      )
}

function lagMetricsOf(lag: FollowerLag) {
  const parts = lagParts(replicationLagOf(lag))
  const behind = props.stages.map((stage) => ({
    stage,
    distance: behindOf(lag, props.unit)[stage] ?? unknown('not-reported'),
  }))
  const marks = behind.flatMap(({ stage, distance }) =>
    isUnknown(distance) ? [] : [{ stage, distance: Number(distance) }],
  )
  return {
    // Of several stages at one position only the last is drawn, since it implies the others.
    marks: marks.filter(({ distance }, at) => distance !== marks[at + 1]?.distance),
    furthest: Math.max(0, ...marks.map(({ distance }) => distance)),
    course: trendText(lag),
    isFalling: lagTrendOf(lag, props.unit) === 'falling',
    cells: behind.map(({ stage, distance }) => ({ stage, value: isUnknown(distance) ? distance : text(distance) })),
    time: isUnknown(parts) ? parts : translate(parts[0]),
  }
}

const rows = computed(() => {
  const { topology, positions, issues, lag: lags } = props.derivation
  const members = drawingNodes(
    topology.nodes.filter(({ id }) => positions.some(({ nodeId }) => nodeId === id)),
    new Map(),
  )
  const nonMembers = lags
    .filter(({ nodeId }) => !members.some(({ id }) => id === nodeId))
    .map(({ nodeId, name, isSubscriber }) => ({
      id: nodeId,
      name,
      glyph: 'unknown' as const,
      roleText: isSubscriber ? tr`subscriber` : tr`standby, cannot be polled`,
      stale: false,
      isFaulty: false,
    }))
  return [...members, ...nonMembers]
    .map((node, at) => {
      const group = props.words.find(({ nodeId }) => nodeId === node.id)?.group
      const lag = lags.find(({ nodeId }) => nodeId === node.id)
      const trouble =
        at < members.length
          ? standbyProblemOf(
              group,
              props.primary?.group,
              issues.some(({ code, nodeId }) => code === 'standby-astray' && nodeId === node.id),
            )
          : null
      const fence =
        group === undefined || isUnknown(group.fence)
          ? ''
          : `${formatMessage({ key: `fence.${group.fence.kind}`, parameters: {} })} ${formatEpoch(group.fence)}`
      const fedBy = lag && lag.by !== props.primary?.nodeId ? tr`relative to its upstream ${nameOf(lag.by)}` : null
      const figures = lag && lagMetricsOf(lag)
      const last = group === undefined || isUnknown(group.log.last) ? null : positionLabel(group.log.last)
      return {
        ...node,
        trouble,
        figures,
        // It is marked like its line in the charts.
        isFollowing: group !== undefined && group.role !== 'primary' && !node.stale && !node.isFaulty,
        isPrimary: node.id === props.primary?.nodeId,
        note:
          trouble === null
            ? (fedBy ?? (lag?.sync ? labelIn(STANDBY_SYNC_LABELS, lag.sync) : ''))
            : labelIn(standbyNotes(fence), trouble),
        position:
          last === null || (figures?.marks.length ?? 0) > 0
            ? ''
            : group?.role === 'primary'
              ? tr`latest write ${last}`
              : tr`at ${last}`,
      }
    })
    .sort((one, other) => Number(other.isPrimary) - Number(one.isPrimary))
})
</script>

<template>
  <table :aria-label="tr`Replication progress`">
    <thead>
      <tr>
        <th scope="col" class="who">{{ tr.context('standbys')`Member` }}</th>
        <th scope="col" class="drawn">
          <span class="visually-hidden">{{ tr`Lag, on a logarithmic scale` }}</span>
          <div class="track" aria-hidden="true">
            <span v-for="tick of scale.ticks" :key="tick" class="at" :style="{ left: left(tick) }">{{
              text(tick)
            }}</span>
          </div>
        </th>
        <th scope="col" class="end lag">{{ tr`Replication lag` }}</th>
        <th v-for="stage of stages" :key="stage" scope="col" class="end">
          <span class="stage"><StageMark :stage="stage" />{{ labelIn(STANDBY_STAGE_LABELS, stage) }}</span>
        </th>
        <th scope="col" class="end course">{{ tr`Trend` }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="row of rows" :key="row.id" :class="{ troubled: row.trouble !== null || row.isFaulty }">
        <th scope="row">
          <span class="name"
            ><svg width="16" height="16" viewBox="-30 -30 60 60" aria-hidden="true">
              <path
                v-if="row.isFollowing"
                d="M-26 0h52"
                stroke-width="12"
                :stroke="`var(--series-${styleOf(row.id).colour})`"
              />
              <GlyphShape v-else :glyph="row.glyph" :stale="row.stale" :faulty="row.isFaulty === true" /></svg
            >{{ row.name }}</span
          >
          <small>{{ [row.roleText, row.note].filter(Boolean).join(' · ') }}</small>
        </th>
        <td class="drawn">
          <div class="track">
            <i
              v-for="tick of scale.ticks"
              :key="tick"
              class="grid"
              :class="{ edge: tick === 0 }"
              :style="{ left: left(tick) }"
            />
            <i v-if="row.figures" class="reach" :style="{ left: left(row.figures.furthest) }" />
            <StageMark
              v-for="{ stage, distance } of row.figures?.marks"
              :key="stage"
              class="at"
              :stage="stage"
              :style="{ left: left(distance) }"
            />
            <StageMark v-if="row.isPrimary" class="at" stage="applied" :style="{ left: left(0) }" />
            <span v-if="row.position" class="position">{{ row.position }}</span>
          </div>
        </td>
        <template v-if="row.figures && !row.isPrimary">
          <td class="end lag"><FormattedNumber :value="row.figures.time" /></td>
          <td v-for="{ stage, value } of row.figures.cells" :key="stage" class="end">
            <FormattedNumber :value="value" />
          </td>
          <td class="end" :class="row.figures.isFalling ? 'falling' : 'faint'">
            <FormattedNumber :value="row.figures.course" />
          </td>
        </template>
        <td v-else class="end faint" :colspan="stages.length + 2">{{ row.isPrimary ? waiting : '' }}</td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
table {
  width: 100%;
  table-layout: fixed;
}
th,
td {
  padding: var(--space-2) var(--space-3);
  text-align: start;
  overflow-wrap: anywhere;
}
tbody tr {
  border-top: 1px solid var(--line);
}
.who {
  width: 250px;
}
.end {
  width: 88px;
  padding-left: 0;
  text-align: end;
}
.end.lag {
  width: 120px;
  font-weight: var(--weight-strong);
}
.course {
  width: 180px;
}
small {
  display: block;
  padding-left: 22px;
  font-weight: var(--weight-normal);
}
.name,
.stage {
  display: inline-flex;
  align-items: center;
  gap: 6px;
}
.stage {
  white-space: nowrap;
}
.name {
  font-weight: var(--weight-strong);
}
.name svg {
  flex: none;
}
.troubled {
  background: var(--state-risk-soft);
}
.falling,
.troubled small {
  color: var(--state-risk);
}
.drawn {
  padding: 0 var(--space-5);
}
.track {
  position: relative;
  height: 36px;
}
thead .track {
  height: 1lh;
}
.track > * {
  position: absolute;
  top: 50%;
  white-space: nowrap;
}
.at {
  translate: -50% -50%;
}
.track .grid {
  top: 0;
  bottom: 0;
  border-left: 1px solid var(--line);
}
.track .edge {
  border-color: var(--line-control);
}
.reach {
  right: 0;
  margin-top: -1px;
  border-top: 2px solid var(--text-3);
}
.troubled .position {
  background: var(--state-risk-soft);
}
.position {
  right: var(--space-3);
  background: var(--surface-2);
  transform: translateY(-50%);
  font-size: var(--text-s);
  font-variant-numeric: tabular-nums;
}
@media (max-width: 1320px) {
  .who {
    width: 170px;
  }
  .end {
    width: 76px;
  }
  .course {
    width: 150px;
  }
}
@media (max-width: 1160px) {
  .drawn {
    display: none;
  }
  .who {
    width: 24%;
  }
  .end {
    width: auto;
  }
  .stage {
    flex-wrap: wrap;
    justify-content: end;
    white-space: normal;
  }
  td :deep(.figure) {
    white-space: normal;
  }
}
</style>
