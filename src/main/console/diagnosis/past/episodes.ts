/** Finds the failovers, crashes and outages of an unobserved period, each with its bounds and diagnosis. Pure. */
import type { Diagnosis } from '#contract/diagnosis'
import { LOG_FILES_CLUSTER_ID } from '#contract/log-files'
import type { Text } from '#core/base'
import type { Claim } from '#core/leadership'
import type { GroupObservation } from '#core/observation'
import { isLeaderRole } from '#core/observe/group-state'
import type { Discarded } from '../../engines/cause-table'
import { TIMING, type Capture } from '../causes/capture'
import { diagnose } from '../causes/diagnose'
import { between } from '../causes/finding'
import { absencesOf, isCleanRestart, type Absence } from './absences'
import { captureOf } from './capture'
import { disruptionsOf, type Disruption } from './disruptions'
import {
  groupOf,
  isAbsent,
  signsOf,
  witnessesOf,
  type PastEvidence,
  type Period,
  type Vacancy,
  type Witness,
} from './evidence'
import { claimsOf, hasLaterTerm, wasPromotedBySentinel } from './leadership'

const { slackMs, leadMs, togetherMs, faultMs } = TIMING
/** The newest are kept. */
const EPISODES_MAX = 20
/** A log shows when a leader was ready, but not when its clients found it. */
const RECONNECT_MS = 5_000

type Named = Pick<Witness, 'nodeId' | 'name'>

export interface PastFailover {
  /** Null if nothing names the former leader. */
  readonly from: Named | null
  readonly to: Named
  readonly atMs: number
  /** The former leader's last poll, and the new leader's first, unless another promotion lies between them. */
  readonly before: GroupObservation | undefined
  readonly after: GroupObservation | undefined
  /** What the former leader has logged that it discarded when it rejoined. */
  readonly discarded: Discarded | null
  /** The manager that is proven to have made the promotion. */
  readonly promotedBy?: string
  /** Set if the former leader was absent: its last poll as leader, the first proof of its end, and its failed poll. */
  readonly end?: Readonly<Record<'ledAtMs' | 'downAtMs' | 'unreachableAtMs', number | null>>
}

export interface Episode {
  /** `restart`: it was requested, or no log tells how the process ended. A `switchover` is no failure. */
  readonly kind: 'failover' | 'outage' | 'crash' | 'restart' | 'switchover'
  readonly period: Period
  /** Null: at some time in the period. */
  readonly sinceMs: number | null
  /** Null if it was not over at the end of the period. */
  readonly untilMs: number | null
  /** The members that failed, or else those that stepped down. */
  readonly members: readonly (Named & { readonly host?: string })[]
  /** All of them were shut down in order. */
  readonly isClean: boolean
  readonly failovers: readonly PastFailover[]
  /** A deposed leader ran on, and had not heard of its successor by the end of the period. */
  readonly isStillCutOff: boolean
  /** The leader that had no successor yet at the end of the period. */
  readonly lostLeader: Named | null
  readonly writes: 'unaffected' | 'stopped' | 'resumed' | 'unknown'
  /** When writes were first known to have stopped, and when they resumed. */
  readonly stoppedAtMs: number | null
  readonly resumedAtMs: number | null
  /** Within the period. Null if nothing bounds the start of the stop. */
  readonly bounds: Record<'afterMs' | 'beforeMs' | 'provenMs', number> | null
  /** How the process ended, if its host has recorded that. */
  readonly exit?: Text
  /** False if the leader stayed, or the engine's protocol keeps every acknowledged write. */
  readonly mayLoseWrites: boolean
  /** The leader that came back empty, and whose replicas copied that. */
  readonly wipedBy: Named | null
  readonly capture: Capture
  readonly diagnosis: Diagnosis
}

/** A member that has never responded is put into the group that lists it, or else into the first. */
function groupsOf(witnesses: readonly Witness[]): Witness[][] {
  const ownOf = ({ before, after }: Witness) => groupOf(after) ?? groupOf(before)
  const groups = witnesses.flatMap((each) => ownOf(each) ?? [])
  const listing = ({ nodeId }: Witness) =>
    groups.find(({ members }) => !('unknown' in members) && members.some(({ id }) => id === nodeId))
  const first = groups.find(({ kind }) => kind !== 'watchers')
  return [...Map.groupBy(witnesses, (each) => (ownOf(each) ?? listing(each) ?? first)?.groupId).values()]
}

/** Disruptions belong together while writes are stopped, or if they begin together. So do the turns of a crash loop. */
function joined(disruptions: readonly Disruption[], { clusterId, toMs }: PastEvidence): Disruption[][] {
  const startOf = ({ atMs }: Disruption): number => atMs ?? toMs
  const reaches = (earlier: Disruption, later: Disruption): boolean => {
    if (earlier.isPlanned || later.isPlanned) return false
    const { vacancy } = earlier
    // An outage whose end no log shows must not take in everything that follows.
    const openUntilMs = vacancy?.lastedUntilMs ? vacancy.lastedUntilMs + faultMs : toMs
    const endMs = vacancy ? (vacancy.resumedAtMs ?? openUntilMs) : startOf(earlier)
    const recurs = earlier.member === later.member && startOf(later) <= (earlier.absence?.backAtMs ?? 0) + faultMs
    // What fails after a successor has taken over cannot have caused that failover. A console has one incident for
    // both if its polls missed the first, and needs the whole outage in one episode.
    const isSucceeded =
      clusterId === LOG_FILES_CLUSTER_ID &&
      earlier.promotion !== undefined &&
      earlier.promotion.member !== earlier.member
    return recurs || startOf(later) <= endMs + (isSucceeded ? slackMs : togetherMs)
  }
  const runs: Disruption[][] = []
  for (const each of disruptions.toSorted((one, other) => startOf(one) - startOf(other))) {
    const run = runs.at(-1)
    if (run?.some((earlier) => reaches(earlier, each))) run.push(each)
    else runs.push([each])
  }
  return runs
}

/** `faultAtMs` is the time of the cause, which may have failed writes before it ended the leader. */
function boundsOf(vacancies: readonly Vacancy[], faultAtMs: number, resumedAtMs: number, reconnectMs = RECONNECT_MS) {
  const workedAtMs = Math.min(faultAtMs, ...vacancies.map((each) => each.workedAtMs ?? -Infinity))
  if (workedAtMs === -Infinity) return null
  const proven = vacancies.map(
    ({ stoppedAtMs, lastedUntilMs }) => (lastedUntilMs ?? resumedAtMs) - (stoppedAtMs ?? Infinity),
  )
  const provenMs = Math.floor(Math.max(0, Math.max(...proven) - slackMs))
  return { afterMs: workedAtMs, beforeMs: resumedAtMs + reconnectMs, provenMs }
}

const named = ({ nodeId, name }: Named): Named => ({ nodeId, name })

const membersOf = (some: readonly Disruption[]): Episode['members'] =>
  [...new Set(some.flatMap(({ member }) => member ?? []))].map((each) => ({
    ...named(each),
    ...(each.host !== null && { host: each.host }),
  }))

function endOfLeader(absence: Absence, polled: GroupObservation | undefined): NonNullable<PastFailover['end']> {
  const { member, ending, downAtMs, backAtMs } = absence
  const { before, after } = member
  // A member whose log merely ends, or whose poll times out, may still run.
  const mayRun = ending === 'presumed' || (ending === 'unknown' && after?.reachability === 'timeout')
  const isUnreachable = after !== undefined && backAtMs === null && after.reachability !== 'ok' && isAbsent(after)
  return {
    ledAtMs: before && polled && isLeaderRole(polled) ? before.atMs : null,
    downAtMs: mayRun ? null : downAtMs,
    unreachableAtMs: isUnreachable ? after.atMs : null,
  }
}

function failoverOf(disruption: Disruption, all: readonly Disruption[], witnesses: readonly Witness[]): PastFailover[] {
  const { member, absence, promotion } = disruption
  if (promotion === undefined || promotion.member === member) return []
  const { member: successor, atMs } = promotion
  const others = all.flatMap((each) => (each.promotion && each.promotion !== promotion ? each.promotion : []))
  const nextMs = (of: Witness): number =>
    others.find((each) => each.member === of && each.atMs > atMs)?.atMs ?? Infinity
  const lines = member ? between(signsOf(member, 'discards'), atMs, nextMs(member)) : []
  const before = others.some((each) => each.member === member && each.atMs < atMs) ? undefined : groupOf(member?.before)
  const isLatest = nextMs(successor) === Infinity
  return [
    {
      from: member ? named(member) : null,
      to: named(successor),
      atMs,
      before,
      after: isLatest ? groupOf(successor.after) : undefined,
      discarded: successor.table?.past?.countDiscarded?.(lines) ?? null,
      ...(isLatest && wasPromotedBySentinel(successor, witnesses) && { promotedBy: 'Sentinel' }),
      ...(absence && absence.ending !== 'observed' && { end: endOfLeader(absence, before) }),
    },
  ]
}

const isStillCutOff = ({ member, absence, promotion }: Disruption): boolean =>
  absence === undefined &&
  groupOf(member?.after)?.leaderId !== promotion?.member.nodeId &&
  hasLaterTerm({ before: member?.after, after: promotion?.member.after })

function kindOf(run: readonly Disruption[], failovers: readonly PastFailover[]): Episode['kind'] {
  if (run.every(({ isPlanned }) => isPlanned)) return 'switchover'
  if (failovers.length > 0) return 'failover'
  const isUnexplained = ({ ending, backAtMs, hasFailedToStart }: Absence): boolean =>
    ending === 'unknown' && backAtMs !== null && !hasFailedToStart
  const isRestart = ({ absence, promotion, isFullRestart }: Disruption): boolean =>
    isFullRestart ?? (absence !== undefined && (isUnexplained(absence) || (!promotion && isCleanRestart(absence))))
  if (run.every(isRestart)) return 'restart'
  return run.some(({ vacancy }) => vacancy) ? 'outage' : 'crash'
}

/** A majority holds each acknowledged write, unless the engine lets clients wait for less and rolls the rest back. */
function isLossless({ table, members }: PastEvidence): boolean {
  const groups = members.flatMap(({ after }) => after?.groups ?? [])
  const isByMajority = groups.length > 0 && groups.every(({ rule = 'majority' }) => rule === 'majority')
  return table?.past?.isLossless ?? (isByMajority && table?.past?.discards === undefined)
}

const finite = (atMs: number): number | null => (Number.isFinite(atMs) ? Math.round(atMs) : null)

const endOf = ({ absence, vacancy }: Disruption): number =>
  Math.max(absence ? (absence.backAtMs ?? Infinity) : 0, vacancy ? (vacancy.resumedAtMs ?? Infinity) : 0)

function episodeOf(
  run: readonly Disruption[],
  all: readonly Disruption[],
  witnesses: readonly Witness[],
  evidence: PastEvidence,
): Episode {
  const { fromMs, toMs, engine, table, reconnectMs } = evidence
  const sinceMs = finite(Math.min(...run.map(({ atMs }) => atMs ?? Infinity)))
  const untilMs = finite(Math.max(...run.map(endOf)))
  const members = membersOf(run)
  const failovers = run.flatMap((each) => failoverOf(each, all, witnesses))
  const vacancies = run.flatMap(({ vacancy }) => vacancy ?? [])
  const startMs = sinceMs ?? toMs
  const failures = run.filter(
    ({ absence, atMs }) =>
      absence && (absence.ending !== 'clean' || absence.hasFailedToStart || absence.downAtMs === atMs),
  )
  const settledAtMs = Math.max(startMs, ...run.map(({ vacancy }) => vacancy?.resumedAtMs ?? 0))
  const nextMs = Math.min(
    ...all.flatMap((each) => (each.atMs === null || each.atMs <= settledAtMs || run.includes(each) ? [] : each.atMs)),
  )
  const scope = {
    sinceMs: startMs,
    untilMs: untilMs ?? toMs,
    othersUntilMs: Math.max(settledAtMs + slackMs, nextMs - leadMs),
    earliestMs: Math.max(startMs - faultMs, ...all.map(endOf).filter((each) => each < startMs)),
    nodeIds: members.map(({ nodeId }) => nodeId),
    codes: [failures.length > 0 ? 'refused' : 'stepped-down', ...(vacancies.length > 0 ? ['no-leader'] : [])],
    disruptions: run,
  }
  const capture = captureOf(witnesses, scope, evidence)
  const diagnosis = diagnose(capture, new Map([[engine, table]]))
  const faultAtMs = Math.min(...diagnosis.chain.flatMap(({ isCause, atMs }) => (isCause ? atMs : [])))
  const resumedAtMs = finite(Math.max(...vacancies.map((each) => each.resumedAtMs ?? Infinity)))
  const bounds = vacancies.length > 0 ? boundsOf(vacancies, faultAtMs, resumedAtMs ?? toMs, reconnectMs) : null
  const isHarmless = members.length === 1 && run.every((each) => each.isHarmless)
  const isStopped = vacancies.length > 0 && resumedAtMs === null
  const lostLeader = run.findLast(({ vacancy }) => vacancy?.resumedAtMs === null)?.member
  const wipedBy = run.find(({ isWipe }) => isWipe)?.member
  return {
    kind: kindOf(run, failovers),
    period: { fromMs, toMs },
    sinceMs,
    untilMs,
    members: failures.length > 0 ? membersOf(failures) : members,
    isClean: run.every(({ absence }) => absence?.ending === 'clean' && !absence.hasFailedToStart),
    failovers,
    isStillCutOff: run.some(isStillCutOff),
    lostLeader: lostLeader ? named(lostLeader) : null,
    writes: isHarmless ? 'unaffected' : isStopped ? 'stopped' : bounds ? 'resumed' : 'unknown',
    stoppedAtMs: finite(Math.min(...vacancies.map((each) => each.stoppedAtMs ?? Infinity))),
    resumedAtMs,
    bounds,
    mayLoseWrites: !isHarmless && !isLossless(evidence),
    wipedBy: wipedBy ? named(wipedBy) : null,
    capture,
    diagnosis,
  }
}

export const findClaims = (evidence: PastEvidence): Claim[] =>
  groupsOf(witnessesOf(evidence)).flatMap((members) => claimsOf(members, evidence))

/** Returns the starts before which no log shows an end or a failure. */
export function findUnexplainedStarts(evidence: PastEvidence): { readonly name: string; readonly atMs: number }[] {
  const witnesses = witnessesOf(evidence)
  return witnesses.flatMap((member) => {
    const peers = witnesses.filter((each) => each !== member)
    return absencesOf(member, peers, evidence).flatMap(({ isUnproven, hasFailedToStart, downAtMs }) =>
      isUnproven && !hasFailedToStart && downAtMs !== null ? { name: member.name, atMs: downAtMs } : [],
    )
  })
}

/** Oldest first. A cluster's first start gives none, and nor does a clean restart that clients ride out. */
export function findEpisodes(evidence: PastEvidence): Episode[] {
  const witnesses = witnessesOf(evidence)
  const watchers = witnesses.filter(({ before, after }) => groupOf(after ?? before)?.kind === 'watchers')
  const all = groupsOf(witnesses).flatMap((members) => {
    const peersOf = (member: Witness): Witness[] => members.filter((each) => each !== member)
    const absences = members.flatMap((member) => absencesOf(member, peersOf(member), evidence))
    return disruptionsOf(members, watchers, absences, evidence, isLossless(evidence))
  })
  return joined(all, evidence)
    .slice(-EPISODES_MAX)
    .map((run) => episodeOf(run, all, witnesses, evidence))
}
