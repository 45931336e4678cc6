/** Finds the leaders that have restarted, and what they came back with. */
import { knownOr, type ClusterMoment, type GroupObservation, type NodeObservation } from '../observation'
import { isLeaderRole } from '../observe/group-state'
import { compareRestart, type Comparison, type Held } from './comparison'
import { dataGroupOf, recordOf, reportsPosition, type Baseline, type MemberRecord, type Members } from './members'
import { termsOf, wasReplaced, type Term } from './terms'

/** The oldest are dropped. */
const RESTARTS_MAX = 32
/** Some engines report only their uptime, in whole seconds. */
const START_JITTER_MS = 2_000
/** The polls of one round begin within this time. After a gap, they have to connect first. */
const ROUND_MS = { usual: 100, afterGap: 5_000 } as const

export type Restart = Comparison & {
  readonly memberId: string
  readonly groupId: string
  /** When it was first seen to lead again. */
  readonly atMs: number
  /** Its former voters, if it now decides without a majority of them. */
  readonly abandoned?: readonly { readonly id: string; readonly name: string }[]
  /** An incident has it. */
  readonly isRecorded?: true
}

interface Known {
  readonly terms: readonly Term[]
  readonly members: Members
  readonly restarts: readonly Restart[]
}

/** Returns the restarts that a person must hear of, and that no incident has yet. */
export const unrecordedRestarts = ({ restarts }: Pick<Known, 'restarts'>): Restart[] =>
  restarts.filter(({ verdict, abandoned, isRecorded }) => !isRecorded && (verdict === 'lost' || abandoned))

/** False while a member loads its data or knows no leader, since its position may yet change without a write. */
function isInService(report: NodeObservation | undefined): report is NodeObservation {
  const { rule = 'majority', leaderId = null } = dataGroupOf(report) ?? {}
  const isLoaded = report?.persistence === undefined || report.persistence.runId !== undefined
  return (rule === 'primary' || rule === 'majority') && typeof leaderId === 'string' && isLoaded
}

export const baselineOf = ({ baseline, lastReport, fate = 'unobserved' }: MemberRecord): Baseline | undefined =>
  baseline ?? (isInService(lastReport) ? { report: lastReport, fate } : undefined)

function heldIn(report: NodeObservation | undefined): Held | undefined {
  const group = dataGroupOf(report)
  return group && { group, persistence: report?.persistence }
}

/** Undefined if the reports do not say. */
function hasRestarted({ report: before, fate }: Baseline, after: NodeObservation): boolean | undefined {
  if (after.persistence) return after.persistence.runId !== before.persistence?.runId
  if (fate === 'ended' || before.nodeId !== after.nodeId) return true
  if (before.startedAtMs === undefined || after.startedAtMs === undefined) return undefined
  return Math.abs(after.startedAtMs - before.startedAtMs) > START_JITTER_MS
}

/** A Raft group changes its voters through a majority of them, so one that has shed a majority at once was forced. */
function abandonedVoters(before: GroupObservation, after: GroupObservation): Pick<Restart, 'abandoned'> {
  const votersOf = ({ members }: GroupObservation) => knownOr(members, []).filter(({ voter }) => voter)
  const [former, present] = [votersOf(before), votersOf(after)]
  const gone = former.filter(({ id }) => !present.some((each) => each.id === id))
  const isShrunk = present.length > 0 && present.length + gone.length === former.length
  const isForced = knownOr(after.fence, null)?.kind === 'raft-term' && isShrunk && gone.length >= present.length
  return isForced ? { abandoned: gone.map(({ id, name }) => ({ id, name })) } : {}
}

/** Until then, another member may turn out to have replaced it, or to hold more. */
const areOthersPolled = ({ expected, observations }: ClusterMoment, sinceMs: number): boolean =>
  expected.every(({ id }) =>
    observations.some(({ nodeId, reachability, atMs }) => nodeId === id && (reachability !== 'ok' || atMs >= sinceMs)),
  )

/** Returns what the others hold of the leader's former run. One that follows the new run may be ahead of its poll. */
function copiesOf(before: NodeObservation, groupId: string, { members }: Known, moment: ClusterMoment): Held[] {
  const reports = Object.values(members).flatMap(({ baseline, lastReport }) => [baseline?.report, lastReport])
  return [...reports, ...moment.observations].flatMap((report) => {
    const held = heldIn(report)
    if (!report || held?.group.groupId !== groupId || report.nodeId === before.nodeId || isLeaderRole(held.group))
      return []
    return held.persistence || held.group.leaderId === null || report.atMs <= before.atMs ? held : []
  })
}

function restartOf(baseline: Baseline, report: NodeObservation, known: Known, moment: ClusterMoment): Restart[] {
  const [{ nodeId: memberId }, before, after] = [report, heldIn(baseline.report), heldIn(report)]
  if (before === undefined || after === undefined) return []
  const { groupId, rule } = after.group
  const hasRival = moment.observations.some((each) => {
    const group = dataGroupOf(each)
    return each !== report && group?.groupId === groupId && isLeaderRole(group)
  })
  // What a promotion loses is measured from its fork point.
  const wasPrimary =
    isLeaderRole(before.group) && !wasReplaced(baseline.report.nodeId, { terms: termsOf(known.terms, groupId) })
  if (rule === 'primary' && (hasRival || !wasPrimary)) return []
  const isCurrent = baseline.fate === 'responding' || baseline.fate === 'ended'
  const found = compareRestart(before, after, copiesOf(baseline.report, groupId, known, moment), isCurrent)
  const forced = abandonedVoters(before.group, after.group)
  const isProven = hasRestarted(baseline, report) === true
  if (!isProven && found.verdict !== 'lost') return []
  // An outdated report can prove a loss, but not that there was none.
  const isInDoubt = found.verdict === 'kept' && (!isCurrent || forced.abandoned !== undefined)
  const comparison = isInDoubt ? ({ verdict: 'unknown' } as const) : found
  return [{ ...comparison, ...forced, memberId, groupId, atMs: baseline.returnedAtMs ?? report.atMs }]
}

/** A reinitialized server may get another id, and takes the place of the member that had its address. */
function predecessorAt(memberId: string, { members }: Known, { expected }: ClusterMoment): Baseline | undefined {
  const endpoint = expected.find(({ id }) => id === memberId)?.endpoint
  return Object.entries(members)
    .flatMap(([id, record]) => (expected.some((each) => each.id === id) ? [] : (baselineOf(record) ?? [])))
    .find(({ report }) => report.source.endpoint === endpoint)
}

/** `known` is the history before the poll, and `polled` are the members with it. */
export function withRestarts(known: Known, polled: Members, moment: ClusterMoment): Omit<Known, 'terms'> {
  const found: Restart[] = []
  const members = Object.entries(polled).map(([id, record]): [string, MemberRecord] => {
    const earlier = recordOf(known.members, id)
    const baseline = Object.hasOwn(known.members, id) ? baselineOf(earlier) : predecessorAt(id, known, moment)
    const report = moment.observations.find(({ nodeId, reachability }) => nodeId === id && reachability === 'ok')
    if (baseline === undefined || baseline.report === report) return [id, record]
    if (report === undefined) return [id, baseline.report.nodeId === id ? record : { ...record, baseline }]
    if (!isInService(report) || (reportsPosition(baseline.report) && !reportsPosition(report)))
      return [id, { ...record, baseline }]
    const { baseline: _baseline, ...settled } = record
    const wasInterrupted = earlier.baseline !== undefined || baseline.fate !== 'responding'
    const group = dataGroupOf(report)
    if (!group || !isLeaderRole(group) || !(hasRestarted(baseline, report) ?? wasInterrupted)) return [id, settled]
    const returned = { returnedAtMs: report.atMs, ...baseline }
    const roundMs = baseline.fate === 'unobserved' ? ROUND_MS.afterGap : ROUND_MS.usual
    if (!areOthersPolled(moment, returned.returnedAtMs - roundMs)) return [id, { ...record, baseline: returned }]
    found.push(...restartOf(returned, report, known, moment))
    return [id, settled]
  })
  return {
    members: Object.fromEntries(members),
    restarts: found.length === 0 ? known.restarts : [...known.restarts, ...found].slice(-RESTARTS_MAX),
  }
}
