/** The succession of a group's leaders, and how a claim narrows it. */
import type { Epoch, Position } from '../observation'
import { compareEpochs } from '../observe/group-state'

/** Per group. The oldest are dropped. */
const TERMS_MAX = 32

/** The id of a cluster's only group, while no member has reported it. */
export const UNNAMED_GROUP = ''

/** `poll` and `files` are the leader's own. `peer` is a replica or a watcher that names it. */
export type Source = 'poll' | 'files' | 'peer' | 'log' | 'engine' | 'operation'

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
}

/** Evidence of one term. */
export interface Claim extends Pick<Term, 'groupId' | 'leaderId'>, Partial<Pick<Term, 'epoch' | 'forkedAt'>> {
  readonly source: Source
  /** When the member led. */
  readonly atMs?: number
  readonly position?: Position | null
  /** No term follows this one, whatever the epochs say. Otherwise only an epoch or a time can place a new term. */
  readonly isLatest?: boolean
}

const order = (one: Epoch | null | undefined, other: Epoch | null | undefined): number | null =>
  one && other ? compareEpochs(one, other) : null

const isNamedFirstHand = ({ sources }: Term): boolean => sources.some((each) => each !== 'peer' && each !== 'log')

function describes(claim: Claim, term: Term): boolean {
  const byEpoch = order(claim.epoch, term.epoch)
  // A replica may name a cascading source, and two members that are promoted apart may begin the same timeline.
  if (byEpoch === 0) return claim.leaderId === term.leaderId || claim.source === 'peer' || !isNamedFirstHand(term)
  const [own, known] = [claim.position?.lineage, term.lastPosition?.lineage]
  return byEpoch === null && claim.leaderId === term.leaderId && (own === undefined || own === (known ?? own))
}

function narrowed(term: Term, claim: Claim): Term {
  const { leaderId, epoch, forkedAt, position, atMs, source } = claim
  const isSecondHand = source === 'peer' || source === 'log'
  return {
    groupId: claim.groupId,
    leaderId: isSecondHand ? (term.leaderId ?? leaderId) : (leaderId ?? term.leaderId),
    epoch: term.epoch ?? epoch ?? null,
    seen:
      atMs === undefined
        ? term.seen
        : { fromMs: Math.min(atMs, term.seen?.fromMs ?? atMs), untilMs: Math.max(atMs, term.seen?.untilMs ?? atMs) },
    forkedAt: forkedAt ?? term.forkedAt,
    lastPosition: position ?? term.lastPosition,
    sources: term.sources.includes(source) ? term.sources : [...term.sources, source],
  }
}

const blank = (groupId: string, epoch: Epoch | null = null): Term => ({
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
  return isSkipped ? [blank(groupId, { kind: epoch.kind, value: epoch.value - 1n })] : []
}

function withClaimInGroup(terms: readonly Term[], claim: Claim): readonly Term[] {
  const at = terms.findLastIndex((term) => describes(claim, term))
  const known = terms[at]
  if (known && (!claim.isLatest || at === terms.length - 1)) return terms.with(at, narrowed(known, claim))
  const term = narrowed(blank(claim.groupId), claim)
  const next = claim.isLatest ? -1 : terms.findIndex((each) => precedes(claim, each))
  const place = next < 0 ? terms.length : next
  return terms.toSpliced(place, 0, ...skipped(terms[place - 1], term), term).slice(-TERMS_MAX)
}

const isOf = (term: Term, groupId: string): boolean => term.groupId === groupId || term.groupId === UNNAMED_GROUP

export const termsOf = (terms: readonly Term[], groupId: string): Term[] => terms.filter((each) => isOf(each, groupId))

export const withClaim = (terms: readonly Term[], claim: Claim): readonly Term[] => [
  ...terms.filter((each) => !isOf(each, claim.groupId)),
  ...withClaimInGroup(termsOf(terms, claim.groupId), claim),
]
