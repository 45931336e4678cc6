/** The succession of a group's leaders, and how a claim narrows it. */
import type { Epoch, GroupObservation, Position } from '../observation'
import { compareEpochs } from '../observe/group-state'

/** Per group. The oldest are dropped. */
const TERMS_MAX = 32

/** The id of a cluster's only group, while no member has reported it. */
export const UNNAMED_GROUP = ''

/** `poll` and `files` are the leader's own. `peer` is a replica or a watcher that names it. */
export type Source = 'poll' | 'files' | 'peer' | 'log' | 'engine' | 'operation'

/** What a standby has applied of a primary's log, which may go beyond the last poll of that primary. */
export interface Copy {
  readonly memberId: string
  readonly applied: Position | null
  /** It has been seen at every poll since without another source, so `applied` is still read. */
  readonly isFollowing: boolean
}

/** A primary as the polls last saw it before its first failure. */
export interface Tenure {
  readonly atMs: number
  /** Its committed position. */
  readonly position: Position | null
  /** Its position when a client may last have written. Heartbeats move only `position`. */
  readonly written: Position | null
  readonly showsCommits: boolean
  /** A client had just written. */
  readonly wasBusy: boolean
  readonly copies: readonly Copy[]
  /** When it was first seen unreachable or demoted. `isWatched`: no gap in observation came just before. */
  readonly failure?: { readonly atMs: number; readonly isWatched: boolean; readonly hasReturned: boolean }
}

/** What a former leader has logged that it discarded when it rejoined. */
export interface Discarded {
  readonly count: number
  readonly unit: 'bytes' | 'entries'
  /** Any part of it may have been padding. */
  readonly isUpperBound?: boolean
}

export interface Term {
  readonly groupId: string
  /** Null: somebody led, but nothing names the member. */
  readonly leaderId: string | null
  /** Null unless the members' data carries it, as it does a timeline. */
  readonly epoch: Epoch | null
  /** The first and last time at which the term is known to have lasted. Null if only files or replicas show it. */
  readonly seen: { readonly fromMs: number; readonly untilMs: number } | null
  /** The last position of the former leader that this one holds. */
  readonly forkedAt: Position | null
  /** The furthest position that its leader was seen at. */
  readonly lastPosition: Position | null
  readonly sources: readonly Source[]
  /** The label of the epoch that its leader has reported, of whatever kind. */
  readonly fence?: string
  /** Set if the polls saw its leader as a replica before. `fromLineage` is that of the former primary. */
  readonly promotion?: { readonly atMs: number; readonly fromLineage: string | null }
  /** An operation other than a failover began it, and has checked that nothing is lost. */
  readonly isPlanned?: true
  /** Only where members are promoted. An election keeps every acknowledged write. */
  readonly tenure?: Tenure
  readonly discarded?: Discarded
  /** The first time at which a log names its leader. Clients can write to logs, so `seen` does not rest on them. */
  readonly loggedAtMs?: number
}

/** Evidence of one term. */
export interface Claim
  extends Pick<Term, 'groupId' | 'leaderId'>, Partial<Pick<Term, 'epoch' | 'forkedAt' | 'isPlanned'>> {
  readonly source: Source
  /** When the member led. */
  readonly atMs?: number
  readonly position?: Position | null
  /** No term follows this one, whatever the epochs say. Otherwise only an epoch or a time can place a new term. */
  readonly isLatest?: boolean
}

export const isReplicaRole = (group: GroupObservation | undefined): boolean =>
  group?.role === 'standby' || group?.role === 'replica'

const order = (one: Epoch | null | undefined, other: Epoch | null | undefined): number | null =>
  one && other ? compareEpochs(one, other) : null

const isNamedFirstHand = ({ sources }: Term): boolean => sources.some((each) => each !== 'peer')

export const isOnlyLogged = ({ sources }: Term): boolean => sources.length === 1 && sources[0] === 'log'

/** Returns the first time at which the term is known to have lasted. */
export const startOf = ({ seen, loggedAtMs = Infinity }: Term): number => Math.min(seen?.fromMs ?? Infinity, loggedAtMs)

/** Returns the time of a claim about the past. A current poll always says whether its term is the latest. */
const pastTimeOf = ({ isLatest, atMs }: Claim): number | undefined => (isLatest === undefined ? atMs : undefined)

function describes(claim: Claim, term: Term): boolean {
  const byEpoch = order(claim.epoch, term.epoch)
  // A replica may name a cascading source, and two members that are promoted apart may begin the same timeline.
  if (byEpoch === 0) return claim.leaderId === term.leaderId || claim.source === 'peer' || !isNamedFirstHand(term)
  const [own, known] = [claim.position?.lineage, term.lastPosition?.lineage]
  return byEpoch === null && claim.leaderId === term.leaderId && (own === undefined || own === (known ?? own))
}

function narrowed(term: Term, claim: Claim): Term {
  const { leaderId, epoch, forkedAt, position, atMs, source } = claim
  const isOutdated = (pastTimeOf(claim) ?? Infinity) < (term.seen?.untilMs ?? 0)
  return {
    ...term,
    ...(claim.isPlanned && { isPlanned: true }),
    groupId: claim.groupId,
    leaderId: source === 'peer' ? (term.leaderId ?? leaderId) : (leaderId ?? term.leaderId),
    epoch: term.epoch ?? epoch ?? null,
    seen:
      atMs === undefined
        ? term.seen
        : { fromMs: Math.min(atMs, term.seen?.fromMs ?? atMs), untilMs: Math.max(atMs, term.seen?.untilMs ?? atMs) },
    forkedAt: (isOutdated ? term.forkedAt : null) ?? forkedAt ?? term.forkedAt,
    lastPosition: (isOutdated ? term.lastPosition : null) ?? position ?? term.lastPosition,
    sources: term.sources.includes(source) ? term.sources : [...term.sources, source],
  }
}

export const blankTerm = (groupId: string, epoch: Epoch | null = null): Term => ({
  groupId,
  leaderId: null,
  epoch,
  seen: null,
  forkedAt: null,
  lastPosition: null,
  sources: [],
})

/** Clocks may be skewed, so times order only the terms that have no epochs. */
const precedes = (claim: Claim, term: Term): boolean =>
  (order(claim.epoch, term.epoch) ?? (claim.atMs ?? Infinity) - (term.seen?.fromMs ?? Infinity)) < 0

/** Each promotion takes the next timeline, so one that was skipped had a leader. Elections can fail, and skip more. */
function skipped(before: Term | undefined, { groupId, epoch }: Term): Term[] {
  const isSkipped = epoch?.kind === 'pg-timeline' && before?.epoch && epoch.value > before.epoch.value + 1n
  return isSkipped ? [blankTerm(groupId, { kind: epoch.kind, value: epoch.value - 1n })] : []
}

/** True if another member took over between a claim without an epoch and this later term of the same member. */
function isLaterTerm(term: Term, claim: Claim, earlier: readonly Term[]): boolean {
  const atMs = pastTimeOf(claim) ?? Infinity
  if (order(claim.epoch, term.epoch) !== null || atMs >= (term.seen?.fromMs ?? 0)) return false
  return earlier.some(({ leaderId, seen }) => leaderId !== claim.leaderId && seen !== null && seen.fromMs > atMs)
}

/** What happened before the latest term was last seen has not replaced it. */
const lastPlaceAt = (terms: readonly Term[], atMs = Infinity): number =>
  atMs <= (terms.at(-1)?.seen?.untilMs ?? -Infinity) ? terms.length - 1 : terms.length

function withProven(terms: readonly Term[], claim: Claim): readonly Term[] {
  const at = terms.findLastIndex((term, i) => describes(claim, term) && !isLaterTerm(term, claim, terms.slice(0, i)))
  const known = terms[at]
  if (known && (!claim.isLatest || at === terms.length - 1)) return terms.with(at, narrowed(known, claim))
  const term = narrowed(blankTerm(claim.groupId), claim)
  const next = claim.isLatest ? -1 : terms.findIndex((each) => precedes(claim, each))
  const isOrdered = order(claim.epoch, terms.at(-1)?.epoch) !== null
  const place = next < 0 ? lastPlaceAt(terms, isOrdered ? undefined : pastTimeOf(claim)) : next
  return terms.toSpliced(place, 0, ...skipped(terms[place - 1], term), term).slice(-TERMS_MAX)
}

/** A log dates a term, or adds one of its own. It never names, moves or displaces a proven one. */
function withLogged(terms: readonly Term[], logged: Term): readonly Term[] {
  const { leaderId, loggedAtMs = Infinity } = logged
  // A term that nothing dates may be the present one, so it counts as later.
  const place = terms.findLastIndex((each) => startOf(each) <= loggedAtMs) + 1
  const [before, after] = [terms[place - 1], terms[place]]
  const isRepeated = terms.some((each) => each.leaderId === leaderId && each.loggedAtMs === loggedAtMs)
  if (isRepeated || before?.leaderId === leaderId) return terms
  if (after?.leaderId === leaderId) return terms.with(place, { ...after, loggedAtMs })
  const added = terms.toSpliced(Math.min(place, lastPlaceAt(terms, loggedAtMs)), 0, logged)
  return added.length > TERMS_MAX ? added.toSpliced(added.findIndex(isOnlyLogged), 1) : added
}

function withClaimInGroup(terms: readonly Term[], claim: Claim): readonly Term[] {
  const { groupId, leaderId, source, atMs: loggedAtMs } = claim
  if (source === 'log')
    return loggedAtMs === undefined
      ? terms
      : withLogged(terms, { ...blankTerm(groupId), leaderId, loggedAtMs, sources: [source] })
  const proven = terms.filter((each) => !isOnlyLogged(each))
  return terms.filter(isOnlyLogged).reduce(withLogged, withProven(proven, claim))
}

const isOf = (term: Term, groupId: string): boolean => term.groupId === groupId || term.groupId === UNNAMED_GROUP

export const termsOf = (terms: readonly Term[], groupId: string): Term[] => terms.filter((each) => isOf(each, groupId))

/**
 * Returns the term whose writes a failover to `next` may have lost. A successor that no poll saw does not hide the loss
 * of the primary before it, unless an operation has checked that there was none.
 */
export function formerTermOf(next: Term, terms: readonly Term[]): Term | undefined {
  const earlier = termsOf(terms.slice(0, terms.indexOf(next)), next.groupId)
  const others = earlier.filter(
    (each) => each.leaderId !== null && each.leaderId !== next.leaderId && !isOnlyLogged(each),
  )
  return (
    earlier.findLast((each) => each.sources.includes('poll') || (each.isPlanned && others.includes(each))) ??
    others.at(-1)
  )
}

export const withClaim = (terms: readonly Term[], claim: Claim): readonly Term[] => [
  ...terms.filter((each) => !isOf(each, claim.groupId)),
  ...withClaimInGroup(termsOf(terms, claim.groupId), claim),
]

/** True if the member led a term, and a later one has begun. A log line alone proves no such thing. */
export function wasReplaced(memberId: string, { terms }: { readonly terms: readonly Term[] }): boolean {
  const proven = terms.filter(({ sources }) => sources.some((each) => each !== 'log'))
  return proven.some(({ leaderId }) => leaderId === memberId) && proven.at(-1)?.leaderId !== memberId
}
