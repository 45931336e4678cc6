/**
 * Evaluates and ranks all groups of a cluster. The cost grows with the changes and the number of shapes, and hardly
 * with the number of groups.
 */
import { untestedIn, type ClusterMoment } from '../observation'
import { deriveGroup, groupIssues, groupAttentionLevel, type DerivedGroup } from './derive-group'
import { stateOfRow, INITIAL_DERIVATION_STATE, type DerivationState } from './derivation-state'
import {
  blankRow,
  EMPTY_TABLE,
  isBeingCreatedOrDeleted,
  groupMomentOf,
  tableAt,
  type GroupRanking,
  type GroupRow,
  type GroupTable,
  type EvaluatedGroup,
  type GroupVerdict,
} from './group-table'
import { controlsIsr, GROUPS_SHOWN_MAX, reportOfWatchers, leaderOf, isWritableKind, hasSeveralGroups } from './groups'
import { isLinkSuspect } from './partition'
import { isEmptyShard, placementAt, shardTableAt } from './shards/rows'
import type { ClusterState, GroupCondition, AttentionLevel, Thresholds } from './types'
import { refusingRule } from './writes'

/** Cluster states, most urgent first. */
export const WORST_FIRST: readonly ClusterState[] = [
  'no-quorum',
  'at-risk',
  'unknown',
  'behind',
  'starting',
  'stopped',
  'quorate',
]
const ATTENTION_LEVELS: readonly AttentionLevel[] = ['needs-you', 'watch', 'well']
/** Margins beyond this many members rank equally. */
const MARGIN_RANKED_MAX = 49

export const deriveRow = (
  row: GroupRow,
  moment: ClusterMoment,
  asOfMs: number,
  thresholds: Thresholds,
  prior: DerivationState,
): DerivedGroup =>
  deriveGroup(row.kind, groupMomentOf(moment, row), asOfMs, thresholds, stateOfRow(prior, row, thresholds))

function evaluateRow(row: GroupRow, moment: ClusterMoment, thresholds: Thresholds): GroupVerdict {
  // A list shows lag immediately, without a grace period.
  const derived = deriveGroup(row.kind, groupMomentOf(moment, row), moment.atMs, thresholds, {
    ...INITIAL_DERIVATION_STATE,
    ...row.known,
    everLed: row.everLed,
    strainedSinceMs: -Infinity,
  })
  const [{ state, writes, margin }, issues] = [derived.group, groupIssues(derived)]
  const need = groupAttentionLevel(derived, issues)
  const spare = MARGIN_RANKED_MAX + Math.max(-MARGIN_RANKED_MAX, Math.min(MARGIN_RANKED_MAX, margin.canLose ?? 0))
  const rank = [
    ATTENTION_LEVELS.indexOf(need),
    Number(writes !== 'refused'),
    WORST_FIRST.indexOf(state),
    spare,
    Number(!isWritableKind(row.kind)),
  ].reduce((sum, digit) => 100 * sum + digit)
  return {
    state,
    writes,
    refusal: refusingRule(derived.groupState),
    need,
    margin,
    rank,
    condition: derived.groupState.isr?.condition,
    leaderId: leaderOf(derived.group),
    issues: issues.map(({ key }) => key),
  }
}

function contextKey(moment: ClusterMoment, { staleAfterMs, lowAvailabilityShare, rulesOff }: Thresholds): string {
  const { atMs, expected, observations } = moment
  const memberStatuses = observations.map(
    ({
      nodeId,
      reachability,
      atMs: observedAtMs,
      graceMs = 0,
      links,
      peerStatus,
      canary,
      dependency,
      manager,
      isOutOfReach,
    }) => [
      nodeId,
      reachability,
      isOutOfReach,
      peerStatus,
      canary?.outcome,
      dependency,
      manager,
      atMs - observedAtMs > staleAfterMs + graceMs,
      links.flatMap((link) =>
        isLinkSuspect(link, staleAfterMs) ? [link.peerId, link.connected, isLinkSuspect(link, 2 * staleAfterMs)] : [],
      ),
    ],
  )
  return JSON.stringify([
    lowAvailabilityShare,
    rulesOff,
    expected,
    memberStatuses,
    reportOfWatchers(moment),
    untestedIn(moment),
  ])
}

/**
 * Omits groups that are being created or deleted, unless most are: then a member has lost them. If no data member
 * responds, only the watchers show that there is a primary.
 */
function rankableRows({ rows }: GroupTable, atMs: number): GroupRow[] {
  const all = [...rows.values()]
  const stable = all.filter((row) => !isBeingCreatedOrDeleted(row, atMs))
  if (all.some(({ kind }) => kind !== 'watchers')) return 2 * stable.length < all.length ? all : stable
  const ids = [
    ...new Set(
      all.flatMap(({ reports }) =>
        reports.flatMap((report) => (typeof report?.leaderId === 'string' ? [report.leaderId] : [])),
      ),
    ),
  ]
  return ids.length === 0
    ? all
    : [{ ...blankRow('data'), ids, reports: ids.map(() => null), shape: ids.join() }, ...all]
}

function buildRanking(moment: ClusterMoment, thresholds: Thresholds, before: GroupRanking | null): GroupRanking | null {
  const [placement, last] = [placementAt(moment, before?.placement ?? null), before?.table ?? EMPTY_TABLE]
  const table =
    placement === null
      ? tableAt(last, moment, thresholds)
      : shardTableAt(last, moment, placement, thresholds.lagEntries)
  const context = contextKey(moment, thresholds)
  const known = before?.context === context ? before : null
  if (known?.table.rows === table.rows && known.named.length >= table.rows.size) return { ...known, moment, table }
  const isSameLayout = known?.table.layout === table.layout && known.named.length === table.rows.size
  const rows = isSameLayout ? [...table.rows.values()] : rankableRows(table, moment.atMs)
  if (rows.length < 2 && rows.every(({ kind }) => kind === 'data')) return null
  const verdicts = new Map<string, GroupVerdict>(isSameLayout ? known.verdicts : [])
  const named = rows
    .map((row, at): EvaluatedGroup => {
      const was = known?.named[at]
      if (isSameLayout && was) return was.row === row ? was : { row, verdict: was.verdict }
      let verdict = verdicts.get(row.shape)
      if (verdict === undefined)
        verdicts.set(row.shape, (verdict = known?.verdicts.get(row.shape) ?? evaluateRow(row, moment, thresholds)))
      return { row, verdict }
    })
    .filter(({ row, verdict }) => placement === null || !isEmptyShard(placement, row, verdict.state === 'quorate'))
  const ranked = named.toSorted(
    (one, other) => one.verdict.rank - other.verdict.rank || other.row.overLimit - one.row.overLimit,
  )
  const cohorts = new Map<GroupVerdict, GroupRow[]>()
  for (const { row, verdict } of ranked) if (cohorts.get(verdict)?.push(row) === undefined) cohorts.set(verdict, [row])
  return {
    moment,
    table,
    placement,
    context,
    layout: isSameLayout ? known.layout : {},
    verdicts,
    named,
    ranked,
    cohorts,
  }
}

/** Returns the groups that a view includes: the worst, and the quorum that controls them. */
export function shownGroupsOf({ ranked, cohorts }: GroupRanking): EvaluatedGroup[] {
  const worst = ranked.slice(0, GROUPS_SHOWN_MAX)
  const [verdict, [row] = []] = [...cohorts].find(([, [first]]) => controlsIsr(first?.kind)) ?? []
  return verdict && row && !worst.some((each) => each.row === row) ? worst.with(-1, { row, verdict }) : worst
}

/**
 * Maps a ranking to the one last built from it. Derivation, event detection and the state update all request the same
 * one.
 */
const nextRankingCache = new WeakMap<GroupRanking, GroupRanking>()

/** Returns the ranking of all groups; null for a single-group cluster. */
export function groupRankingOf(
  moment: ClusterMoment,
  thresholds: Thresholds,
  { ranking: before }: DerivationState,
): GroupRanking | null {
  if (before === null) return hasSeveralGroups(moment) ? buildRanking(moment, thresholds, null) : null
  const next = nextRankingCache.get(before)
  const cached = [before, next].find((each) => each?.moment === moment)
  const ranking =
    cached ?? buildRanking(moment, thresholds, next?.moment.observations === moment.observations ? next : before)
  if (cached === undefined && ranking !== null) nextRankingCache.set(before, ranking)
  return ranking
}

export const GROUP_CONDITION_TESTS: Readonly<Record<GroupCondition, (verdict: GroupVerdict) => boolean>> = {
  stopped: ({ writes }) => writes === 'refused',
  edge: ({ margin }) => margin.canLose === 0,
  reduced: ({ state, margin }) => state === 'at-risk' && (margin.canLose ?? 0) > 0,
  lagging: ({ issues }) => issues.some((key) => key.startsWith('replication-lag')),
  unknown: ({ writes }) => writes === 'unknown',
}
