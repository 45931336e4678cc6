/**
 * Judges and ranks all groups of a cluster. The work grows with what changed and with the number of shapes, and hardly
 * with the number of groups.
 */
import type { ClusterMoment } from '../observation'
import { deriveGroup, issuesIn, needIn, type Derived } from './derive-group'
import { earlierOfRow, NOTHING_EARLIER, type Earlier } from './earlier'
import {
  blankRow,
  EMPTY_TABLE,
  isInFlux,
  partOf,
  tableAt,
  type Census,
  type GroupRow,
  type GroupTable,
  type Judged,
  type Verdict,
} from './group-table'
import { barredByWatchers, leaderOf, takesWrites, tellsOfSeveral } from './groups'
import { isQuiet } from './partition'
import { isEmptyShard, placementAt, shardTableAt } from './shards/rows'
import type { ClusterState, GroupCondition, Need, Thresholds } from './types'
import { refusingRule } from './writes'

/** From the state that needs an operator first to the one that needs none. */
export const WORST_FIRST: readonly ClusterState[] = [
  'no-quorum',
  'at-risk',
  'unknown',
  'behind',
  'starting',
  'stopped',
  'quorate',
]
const NEEDS: readonly Need[] = ['needs-you', 'watch', 'well']
/** Margins beyond this many members rank alike. */
const MARGIN_RANKED_MAX = 49

export const deriveRow = (
  row: GroupRow,
  moment: ClusterMoment,
  asOfMs: number,
  thresholds: Thresholds,
  earlier: Earlier,
): Derived => deriveGroup(row.kind, partOf(moment, row), asOfMs, thresholds, earlierOfRow(earlier, row, thresholds))

function verdictOn(row: GroupRow, moment: ClusterMoment, thresholds: Thresholds): Verdict {
  // A list shows a lag at once, however short a time it has lasted.
  const derived = deriveGroup(row.kind, partOf(moment, row), moment.atMs, thresholds, {
    ...NOTHING_EARLIER,
    ...row.known,
    everLed: row.everLed,
    strainedSinceMs: -Infinity,
  })
  const [{ state, writes, margin }, issues] = [derived.group, issuesIn(derived)]
  const need = needIn(derived, issues)
  const spare = MARGIN_RANKED_MAX + Math.max(-MARGIN_RANKED_MAX, Math.min(MARGIN_RANKED_MAX, margin.canLose ?? 0))
  const rank = [
    NEEDS.indexOf(need),
    Number(writes !== 'refused'),
    WORST_FIRST.indexOf(state),
    spare,
    Number(!takesWrites(row.kind)),
  ].reduce((sum, digit) => 100 * sum + digit)
  return {
    state,
    writes,
    refusal: refusingRule(derived.survey),
    need,
    margin,
    rank,
    leaderId: leaderOf(derived.group),
    issues: issues.map(({ key }) => key),
  }
}

function contextOf(moment: ClusterMoment, { staleAfterMs, lowAvailabilityShare, rulesOff }: Thresholds): string {
  const { atMs, expected, observations } = moment
  const heard = observations.map(({ nodeId, reachability, atMs: heardAtMs, links, peerStatus, canary, dependency }) => [
    nodeId,
    reachability,
    peerStatus,
    canary?.outcome,
    dependency,
    atMs - heardAtMs > staleAfterMs,
    links.flatMap((link) =>
      isQuiet(link, staleAfterMs) ? [link.peerId, link.connected, isQuiet(link, 2 * staleAfterMs)] : [],
    ),
  ])
  return JSON.stringify([lowAvailabilityShare, rulesOff, expected, heard, barredByWatchers(moment)])
}

/**
 * Leaves out groups in flux, unless most are: then a member has lost them. If no member of the data answers, only the
 * watchers tell that there is a primary.
 */
function rowsOf({ rows }: GroupTable, atMs: number): GroupRow[] {
  const all = [...rows.values()]
  const settled = all.filter((row) => !isInFlux(row, atMs))
  if (all.some(({ kind }) => kind !== 'watchers')) return 2 * settled.length < all.length ? all : settled
  const ids = [
    ...new Set(
      all.flatMap(({ words }) => words.flatMap((word) => (typeof word?.leaderId === 'string' ? [word.leaderId] : []))),
    ),
  ]
  return ids.length === 0 ? all : [{ ...blankRow('data'), ids, words: ids.map(() => null), shape: ids.join() }, ...all]
}

function take(moment: ClusterMoment, thresholds: Thresholds, before: Census | null): Census | null {
  const [placement, last] = [placementAt(moment, before?.placement ?? null), before?.table ?? EMPTY_TABLE]
  const table =
    placement === null
      ? tableAt(last, moment, thresholds.lagEntries)
      : shardTableAt(last, moment, placement, thresholds.lagEntries)
  const context = contextOf(moment, thresholds)
  const known = before?.context === context ? before : null
  if (known?.table.rows === table.rows && known.named.length >= table.rows.size) return { ...known, moment, table }
  const rows = rowsOf(table, moment.atMs)
  if (rows.length < 2 && rows.every(({ kind }) => kind === 'data')) return null
  const verdicts = new Map<string, Verdict>()
  const named = rows
    .map((row): Judged => {
      let verdict = verdicts.get(row.shape)
      if (verdict === undefined)
        verdicts.set(row.shape, (verdict = known?.verdicts.get(row.shape) ?? verdictOn(row, moment, thresholds)))
      return { row, verdict }
    })
    .filter(({ row, verdict }) => placement === null || !isEmptyShard(placement, row, verdict.state === 'quorate'))
  const ranked = named.toSorted(
    (one, other) => one.verdict.rank - other.verdict.rank || other.row.overLimit - one.row.overLimit,
  )
  const cohorts = new Map<Verdict, GroupRow[]>()
  for (const { row, verdict } of ranked) if (cohorts.get(verdict)?.push(row) === undefined) cohorts.set(verdict, [row])
  return { moment, table, placement, context, verdicts, named, ranked, cohorts }
}

/** By census, the one that was last made of it: deriving, finding events and remembering all ask for the same. */
const following = new WeakMap<Census, Census>()

/** Null for a cluster of one group. */
export function censusOf(moment: ClusterMoment, thresholds: Thresholds, { census: before }: Earlier): Census | null {
  if (before === null) return tellsOfSeveral(moment) ? take(moment, thresholds, null) : null
  const made = [before, following.get(before)].find((each) => each?.moment === moment)
  const census = made ?? take(moment, thresholds, before)
  if (made === undefined && census !== null) following.set(before, census)
  return census
}

export const CONDITIONS: Readonly<Record<GroupCondition, (verdict: Verdict) => boolean>> = {
  stopped: ({ writes }) => writes === 'refused',
  edge: ({ margin }) => margin.canLose === 0,
  reduced: ({ state, margin }) => state === 'at-risk' && (margin.canLose ?? 0) > 0,
  lagging: ({ issues }) => issues.some((key) => key.startsWith('replication-lag')),
  unknown: ({ writes }) => writes === 'unknown',
}
