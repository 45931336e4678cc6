/** What an incident's stops say of writes as a whole, with the proofs. Pure. */
import type { CauseLink } from '#contract/diagnosis'
import type { Proof, WriteImpact } from '#contract/judgement'
import { causeByKind } from '#core/observe/causes'
import type { Account, WriteStop } from '../account'
import { worstEntryOf } from '../entry-stops'
import { INCIDENT_LIMITS } from '../limits'
import {
  downtimeOf,
  estimateOf,
  firstPolledMs,
  loggedStopOf,
  outageOf,
  polledStopsOf,
  unresolvedStopOf,
} from '../write-stops'
import { Claim, proof, proofOfHead } from './claims'

/** An estimate stands unless its upper bound exceeds it by both. The spacing of polls alone adds seconds to a bound. */
const TOLERANCE = { ms: 5_000, share: 0.5 } as const

/** Returns the stop that the logs show, unless it is a mere fault that the polls have not found to stop writes. */
function loggedStopIn(account: Account): WriteStop | undefined {
  const logged = loggedStopOf(account)
  const isFound = firstPolledMs(account) - account.sinceMs <= INCIDENT_LIMITS.stepMs
  return logged?.why === 'failing' && !isFound ? undefined : logged
}

/** An election can fall into a gap in observation, so that only the members' logs show it. */
function mayHaveMissedStop({ clusterId, blindness, facts, past }: Account, chain: readonly CauseLink[]): boolean {
  if (past && past.kind !== 'fault' && !past.isHarmless) return true
  const isElected = chain.some((link) => link.kind === 'promoted' && link.clusterId === clusterId)
  return blindness?.isWhole === true || facts?.wasInDoubt === true || isElected
}

function stateOf(account: Account, logged: WriteStop | undefined, chain: readonly CauseLink[]): WriteImpact['state'] {
  const { facts, stops, stoppedGroups, isDetached, isCutShort, abandonedKeys } = account
  const [isOpen, isUnresolved] = [account.untilMs === null, unresolvedStopOf(account) !== undefined]
  const isPolled = polledStopsOf(account).length > 0
  if (logged && !isPolled) return logged.untilMs === null ? 'unknown' : 'resumed'
  if (isOpen && (outageOf(account) || (isUnresolved && facts?.writes !== 'unknown'))) return 'stopped'
  if (isUnresolved || (isOpen && facts?.writes === 'unknown')) return 'unknown'
  if (isPolled) return 'resumed'
  if (stoppedGroups === undefined && stops.every(({ source }) => source === 'log'))
    return mayHaveMissedStop(account, chain) ? 'unknown' : 'unaffected'
  return isDetached || isCutShort || abandonedKeys?.length ? 'unknown' : 'resumed'
}

/** True if the polls found writes stopped when they began, and no log dates that stop. */
function isStartUnknown(account: Account, logged: WriteStop | undefined): boolean {
  const firstMs = firstPolledMs(account)
  const wasFound = polledStopsOf(account).some((stop) => stop.wasFound)
  // Polls may see the end of the same stop that the logs bound.
  if (logged && logged.untilMs !== null) return wasFound && firstMs - logged.untilMs > INCIDENT_LIMITS.aftermathMs
  const isEarly = Math.abs(firstMs - account.sinceMs) <= INCIDENT_LIMITS.stepMs
  return isEarly && logged?.sinceMs ? false : wasFound || (isEarly && account.isStartUnknown === true)
}

function writesOf(account: Account, chain: readonly CauseLink[]): WriteImpact {
  const { facts, past, stoppedGroups } = account
  const [logged, polled] = [loggedStopIn(account), polledStopsOf(account)]
  const others = account.stops.filter(({ source }) => source !== 'log')
  const state = stateOf(account, logged, chain)
  // A stop that lasted when the logs ended is the first that the polls have seen. Without that, it is in doubt.
  const isContinued = logged?.untilMs === null && polled.length > 0
  const isRefuted = logged?.untilMs === null && !isContinued && facts?.writes === 'accepted'
  const counted = logged && !isRefuted && !(isContinued && downtimeOf(others) === null) ? [logged, ...others] : others
  const present = state === 'stopped' ? (outageOf(account) ?? polled.at(-1)) : undefined
  const dated = present ? [present] : polled
  const beginsInLog = logged && !isRefuted && (!present || (isContinued && present === polled[0]))
  const sinceMs = Math.min(...[...dated, ...(beginsInLog ? [logged] : [])].map((stop) => stop.sinceMs ?? Infinity))
  // No log is read before a member is in sight again.
  const isReading = facts?.isCatchingUp === true && facts.members.some(({ isUnobserved }) => !isUnobserved)
  const downtime = downtimeOf(counted)
  const aboutMs = estimateOf(account, downtime)
  const toleranceMs = Math.max(TOLERANCE.ms, TOLERANCE.share * aboutMs)
  const hasFigure = aboutMs > 0 && downtime && downtime.atMostMs - aboutMs <= toleranceMs
  // Where only a bound is known, a shorter outage of an entry point is just the part that probes have seen.
  const through = worstEntryOf(account, hasFigure ? aboutMs : (downtime?.atMostMs ?? 0))
  return {
    state,
    isPartial: others.length > 0 ? others.every(({ isPartial }) => isPartial) : stoppedGroups !== undefined,
    sinceMs: sinceMs === Infinity ? null : sinceMs,
    untilMs: (polled.length > 0 ? polled.at(-1)?.acceptedAtMs : logged?.untilMs) ?? null,
    downtime,
    ...(hasFigure && { aboutMs }),
    ...(through && { through }),
    ...(isStartUnknown(account, logged) && { isStartUnknown: true }),
    ...(past && account.untilMs === null && isReading && { isProvisional: true }),
  }
}

function proofsInLogs(account: Account, chain: readonly CauseLink[]): Proof[] {
  const { past } = account
  if (past?.isHarmless) return [proof(account, past.sinceMs, 'proof.past.led')]
  const { why, sinceMs = null, untilMs = null } = loggedStopOf(account) ?? {}
  if (why !== 'no-leader') return []
  const linesOf = (matches: (kind: string) => boolean): string[] =>
    chain.find(({ kind, lineIds }) => matches(kind) && lineIds.length > 0)?.lineIds ?? []
  const ended = linesOf((kind) => !!causeByKind(kind)?.ending || kind === 'demoted' || kind === 'quorum-lost')
  const promoted = linesOf((kind) => kind === 'promoted')
  return [
    ...(sinceMs === null ? [] : [proof(account, sinceMs, 'proof.past.stopped', ended)]),
    ...(untilMs === null ? [] : [proof(account, untilMs, 'proof.past.resumed', promoted)]),
  ]
}

function proofsInPolls(account: Account, { state }: WriteImpact): Proof[] {
  if (account.source !== 'polls') return []
  const { sinceMs, outcome, stoppedGroups } = account
  const [stops, polled] = [account.stops.filter(({ source }) => source !== 'log'), polledStopsOf(account)]
  if (state === 'unaffected') return [proof(account, null, 'proof.writes.unaffected')]
  if (stops.length === 0 && stoppedGroups === undefined) return []
  const wasLeaderless = stops.some(({ why }) => why === 'no-leader')
  const reason = stops.find((stop) => stop.reason)?.reason ?? (wasLeaderless ? 'proof.writes.stopped' : undefined)
  const acceptedAtMs = polled.at(-1)?.acceptedAtMs
  return [
    reason ? proof(account, polled.length > 0 ? firstPolledMs(account) : sinceMs, reason) : proofOfHead(account),
    ...(acceptedAtMs === undefined ? [] : [proof(account, acceptedAtMs, 'proof.writes.accepted')]),
    ...(polled.length === 0 && outcome ? [proof(account, null, outcome)] : []),
  ]
}

export function claimWrites(account: Account, chain: readonly CauseLink[]): Claim<WriteImpact> {
  const writes = writesOf(account, chain)
  const proofs = [...proofsInLogs(account, chain), ...proofsInPolls(account, writes)]
  const { aboutMs: _aboutMs, through: _through, ...unmeasured } = writes
  return new Claim<WriteImpact>(writes, proofs, { ...unmeasured, state: 'unknown', downtime: null })
}
