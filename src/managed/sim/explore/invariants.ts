/**
 * The safety invariants of the model checker, over everything that members have ever led, committed and sent. Each
 * concerns at most two members, so a pair of node states is checked once, however many cluster states contain it.
 */
import type { NodeStep } from './node-run'
import type { Claim, Subject } from './types'

export interface NodeState {
  readonly number: number
  /** The member index. */
  readonly member: number
  /** The predecessor and the step by which this state was first reached. Null in an initial state. */
  readonly before: NodeState | null
  readonly step: NodeStep | null
  readonly isLeader: boolean
  readonly isCandidate: boolean
  readonly term: number
  /** The term, ballot round or view, counted from 1. */
  readonly epoch: number
  /** The terms in which this node has been leader. */
  readonly led: readonly number[]
  /** `term:command` for the indexes 1, 2, ..., up to the highest commit index that this node has ever had. */
  readonly committed: readonly string[]
  /** `term:command` for every entry of its current log. */
  readonly log: readonly string[]
  /** The votes and other binding statements that it has sent for its current term or later ones. */
  readonly claims: readonly Claim[]
  /** The id of the state's fingerprint under each permutation, identity first: with the durable state, and without. */
  readonly fingerprints: Int32Array
  readonly volatileFingerprints: Int32Array
}

export interface InvariantViolation {
  readonly invariant: string
  readonly message: string
}

/** The invariants that apply only to some protocols. */
export type OptionalInvariants = Pick<Subject, 'leaderIsComplete' | 'logsMatch'>

export function checkPair(
  one: NodeState,
  other: NodeState,
  ids: readonly string[],
  claims: OptionalInvariants,
): InvariantViolation | null {
  return (
    electionSafety(one, other, ids) ??
    stateMachineSafety(one, other, ids) ??
    (claims.logsMatch ? logMatching(one, other, ids) : null) ??
    (claims.leaderIsComplete ? (leaderCompleteness(one, other, ids) ?? leaderCompleteness(other, one, ids)) : null)
  )
}

const idOf = (state: NodeState, ids: readonly string[]): string => ids[state.member] ?? ''
/** Strips the term, which differs when a value is chosen again in a later ballot or view. */
const valueOf = (entry: string | undefined): string | undefined => entry?.slice(entry.indexOf(':') + 1)

/** At most one leader in a term, ballot or view. */
function electionSafety(one: NodeState, other: NodeState, ids: readonly string[]): InvariantViolation | null {
  const term = one.led.find((each) => other.led.includes(each))
  return term === undefined
    ? null
    : { invariant: 'Election Safety', message: `${idOf(one, ids)} and ${idOf(other, ids)} both led in ${term}.` }
}

/** No two members commit different values at the same index, slot or sequence number. */
function stateMachineSafety(one: NodeState, other: NodeState, ids: readonly string[]): InvariantViolation | null {
  const length = Math.min(one.committed.length, other.committed.length)
  for (let at = 0; at < length; at++) {
    const [a, b] = [valueOf(one.committed[at]), valueOf(other.committed[at])]
    if (a === b) continue
    return {
      invariant: 'State Machine Safety',
      message: `At ${at + 1} ${idOf(one, ids)} committed ${formatValue(a)} and ${idOf(other, ids)} ${formatValue(b)}.`,
    }
  }
  return null
}

/** If two logs have an entry with the same index and term, they are equal up to that index (Raft, section 5.3). */
function logMatching(one: NodeState, other: NodeState, ids: readonly string[]): InvariantViolation | null {
  const termOf = (entry: string | undefined): string | undefined => entry?.slice(0, entry.indexOf(':'))
  let at = Math.min(one.log.length, other.log.length) - 1
  while (at >= 0 && termOf(one.log[at]) !== termOf(other.log[at])) at--
  for (; at >= 0; at--) {
    if (one.log[at] === other.log[at]) continue
    return {
      invariant: 'Log Matching',
      message: `At ${at + 1} ${idOf(one, ids)} and ${idOf(other, ids)} differ, although their logs agree after it.`,
    }
  }
  return null
}

/**
 * A leader has every entry that a member in the same or an earlier term knows to be committed: once a term has
 * committed an entry, no later leader can be elected without it.
 */
function leaderCompleteness(leader: NodeState, other: NodeState, ids: readonly string[]): InvariantViolation | null {
  if (!leader.isLeader || other.term > leader.term) return null
  for (const [at, entry] of other.committed.entries()) {
    if (valueOf(leader.log[at]) === valueOf(entry)) continue
    const message = `${idOf(leader, ids)} leads in ${leader.term} without entry ${at + 1}, which ${idOf(other, ids)} knows as committed.`
    return { invariant: 'Leader Completeness', message }
  }
  return null
}

/** A committed entry never changes. A member may forget in a crash that it is committed, and learn that again. */
export function committedIsFinal(
  id: string,
  before: readonly string[],
  now: readonly string[],
): InvariantViolation | null {
  const at = now.findIndex((entry, i) => i < before.length && valueOf(entry) !== valueOf(before[i]))
  if (at < 0) return null
  return {
    invariant: 'Committed Is Final',
    message: `At ${at + 1} ${id} knew ${formatValue(valueOf(before[at]))} as committed, and now ${formatValue(valueOf(now[at]))}.`,
  }
}

/** Terms, promised ballots and views never decrease, even across a crash. Dropping stale messages relies on this. */
export function termsOnlyRise(id: string, before: number, now: number): InvariantViolation | null {
  return now < before
    ? { invariant: 'Terms Only Rise', message: `${id} was in ${before}, and now is in ${now}.` }
    : null
}

/** No equivocation: a member never sends two different values for the same vote, acceptance or signed statement. */
export function noContradiction(id: string, earlier: readonly Claim[], now: Claim): InvariantViolation | null {
  const other = earlier.find(({ about, value }) => about === now.about && value !== now.value)
  return other
    ? {
        invariant: 'No Contradiction',
        message: `Of ${now.about} ${id} said ${other.value} before, and now ${now.value}.`,
      }
    : null
}

/** Decodes the hexadecimal commands in a value, for display. */
function formatValue(value: string | undefined): string {
  if (value === undefined || value === '') return 'nothing'
  return value.replaceAll(/\b(?:[0-9a-f]{2})+\b/g, (digits) =>
    String.fromCodePoint(...(digits.match(/../g) ?? []).map((pair) => Number.parseInt(pair, 16))),
  )
}
