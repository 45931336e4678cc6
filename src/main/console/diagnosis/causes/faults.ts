/** Finds what ails a member that runs. A fault counts only if it can lead to one of the incident's alerts. Pure. */
import type { BlockingRow, MemberSessions } from '#contract/sessions'
import { causeByKind, FAULTS, type Fault, type SymptomClass } from '#core/observe/causes'
import { endsFault } from '../runs'
import { TIMING } from './capture'
import { between, cause, firstOf, fullVolume, observed, type Case, type Finding, type Member } from './finding'

export const shows = (incident: Case, ...symptoms: readonly SymptomClass[]): boolean =>
  symptoms.some((symptom) => incident.symptoms.includes(symptom))

export function isLastingFault(kind: string): boolean {
  const { evidence, prevents } = causeByKind(kind) ?? {}
  return evidence === undefined ? prevents !== undefined : evidence !== 'event'
}

export const onlyBreaksReplication = ({ key, member }: Finding): boolean =>
  member.downtime?.isOver !== false && causeByKind(key)?.leadsTo?.every((each) => each === 'replication') === true

/** No stall makes a member refuse connections. */
function couldExplain({ key, atMs, member: { downtime } }: Finding, { sinceMs }: Case): boolean {
  if (causeByKind(key)?.evidence !== 'event') return true
  if (key === 'switchover' || downtime === null) return atMs <= sinceMs + TIMING.togetherMs
  return downtime.refusedAtMs !== downtime.downAtMs && atMs <= downtime.untilMs + TIMING.togetherMs
}

function withCommand(finding: Finding): Finding {
  const { command, isInferred } = finding.member.counters?.find(({ kind }) => kind === finding.key) ?? {}
  return command
    ? { ...finding, parameters: { command }, ...(isInferred && { key: 'slow-command.inferred' }) }
    : finding
}

function evidenceFor(kind: Fault, member: Member, incident: Case, untilMs: number): Finding | undefined {
  const { sinceMs, earliestMs, isOnsetUnseen } = incident
  const isLoggedOnce = causeByKind(kind)?.evidence === 'logged-once'
  // However old its line is, such a fault holds until a start or a later line ends it.
  const lines = between(member.lines, isOnsetUnseen && isLoggedOnce ? 0 : earliestMs, untilMs)
  const overAt = lines.findLastIndex((line) => line.atMs < sinceMs - TIMING.slackMs && endsFault(line, kind))
  const logged = firstOf([kind], member, lines.slice(overAt + 1))
  const full = kind === 'disk-full' ? fullVolume(member, 'data', untilMs) : undefined
  if (full && logged) return { ...full, atMs: logged.atMs, lines: logged.lines }
  // A member that has no space may reject every login.
  const rejectsLogin = incident.codes.includes('not-observed') && member.downtime === null
  if (full && (rejectsLogin || shows(incident, 'disk', 'writes', 'replication'))) return full
  const isCurrent = logged?.lines.some(({ atMs }) => isLoggedOnce || atMs >= sinceMs - TIMING.togetherMs)
  return logged && isCurrent && couldExplain(logged, incident) ? withCommand(logged) : undefined
}

export function findFault(member: Member, incident: Case, untilMs: number): Finding | undefined {
  const faults = FAULTS.flatMap(({ kind, leadsTo }) =>
    shows(incident, ...leadsTo) ? (evidenceFor(kind, member, incident, untilMs) ?? []) : [],
  )
  // A leader's replication breaks only after whatever has deposed it.
  return faults.find((each) => !member.wasLeader || !onlyBreaksReplication(each)) ?? faults[0]
}

const LASTING_MS = 2_000

/** Returns the lock queues that are no passing contention, each with its root first. */
export function queuesOf(sessions: MemberSessions | null): BlockingRow[][] {
  const queues: BlockingRow[][] = []
  for (const row of sessions?.blocking ?? [])
    if (row.depth === 0) queues.push([row])
    else queues.at(-1)?.push(row)
  return queues.filter(
    (rows) =>
      // A holder that waits for a replica or the disk is a victim itself.
      (rows[0]?.state === 'waiting' ? /\block\b/i.test(rows[0].waitsFor ?? '') : rows.length > 1) &&
      rows.some(({ stateMs, transactionMs }) => Math.max(stateMs ?? 0, transactionMs ?? 0) >= LASTING_MS),
  )
}

function polledLock(member: Member, incident: Case): Finding | undefined {
  if (member.polledQueue === undefined || !shows(incident, 'writes', 'connections')) return undefined
  const { sinceMs, session, count, isPresent } = member.polledQueue
  const queue = observed('queue', member, sinceMs)
  return session === undefined
    ? { ...cause('lock.unknown', member, sinceMs, queue), isPresent }
    : { ...cause('lock', member, sinceMs, queue), isPresent, parameters: { session, count } }
}

/** Only `lock` leads to the advice to terminate the root. */
function lockKeyOf(root: BlockingRow, waiter: BlockingRow | undefined): Finding['key'] {
  if (root.state === 'waiting') return 'lock.unknown'
  if (waiter?.isInferred) return 'lock.inferred'
  return root.whyNot.terminate ? 'lock.protected' : 'lock'
}

export function findLock(member: Member, incident: Case): Finding | undefined {
  const { sessions } = member
  if (sessions === null) return polledLock(member, incident)
  const [root, ...waiters] =
    queuesOf(sessions).find((rows) =>
      // Replay that merely holds a lock is not held up by the readers that wait for it.
      rows.some(({ kind, depth, state }) => kind === 'replay' && (depth > 0 || state === 'waiting'))
        ? shows(incident, 'replication', 'writes')
        : shows(incident, 'writes', 'connections'),
    ) ?? []
  if (root === undefined) return sessions.blocking.length === 0 ? polledLock(member, incident) : undefined
  const atMs =
    sessions.atMs - Math.max(root.transactionMs ?? 0, ...[root, ...waiters].map(({ stateMs }) => stateMs ?? 0))
  return {
    ...cause(lockKeyOf(root, waiters[0]), member, Math.round(atMs), observed('queue', member, sessions.atMs)),
    isPresent: !member.isQueueOver,
    parameters: { session: root.id, ref: root.ref, count: root.blocks },
  }
}
