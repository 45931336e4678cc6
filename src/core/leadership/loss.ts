/** Determines what a failover lost, by comparing what is known of the former term with the fork point of the next. */
import type { Position } from '../observation'
import { lostAmount } from '../observe/furthest'
import { IDLE_BYTES_MAX, withinStreamsOf } from './positions'
import { formerTermOf, type Tenure, type Term } from './terms'

export interface Failover {
  /** Undefined if nothing names the former primary. */
  readonly former: Term | undefined
  readonly next: Term
  /** When the new primary was first seen. */
  readonly atMs: number
}

interface Measured {
  readonly count: number
  readonly unit: Position['unit']
  /**
   * Where the former primary's position is from. `both-primary`: a poll after the promotion. `last-poll`: one before a
   * gap in observation. `log`: its own account of what it discarded.
   */
  readonly basis: 'poll' | 'both-primary' | 'standby' | 'last-poll' | 'log'
  /** The standby that holds the writes, if the basis is `standby`. */
  readonly standbyId?: string
}

export type Loss = { readonly fork: Position | null; readonly atMostBytes?: number } & (
  | { readonly verdict: 'unknown'; readonly lacks: 'position' | 'fork' }
  | ({
      readonly verdict: 'lost' | 'none-known'
      /** How long before its failure the former primary was last seen; 0 if that was not observed. */
      readonly beforeMs: number
      /** The missing log holds only the engine's own records, such as heartbeats. */
      readonly isIdle: boolean
    } & Measured)
)

/** Returns the promotions that the polls have seen. Those of one group are in their order. */
export const failoversIn = (terms: readonly Term[]): Failover[] =>
  terms.flatMap((next) => {
    if (next.promotion === undefined) return []
    const former = formerTermOf(next, terms)
    return former?.leaderId === next.leaderId ? [] : { former, next, atMs: next.promotion.atMs }
  })

/**
 * Returns the fork point in the former primary's lineage. A successor that never followed it forked from the parent
 * lineage, and has none of its log beyond that offset. A small surplus proves nothing, since promotions write log too.
 */
function comparableFork(term: Term, end: Position, forkedAt: Position): Position {
  if (forkedAt.lineage !== (term.forkedAt?.lineage ?? term.promotion?.fromLineage)) return forkedAt
  const fork = { ...forkedAt, lineage: end.lineage }
  return (lostAmount(fork, end) ?? 0n) > IDLE_BYTES_MAX ? fork : forkedAt
}

/** Returns the standby that has the most beyond the fork point, if that is more than the primary was `seen` to have. */
function bestWitness({ tenure }: Term, next: Term, fork: Position, end: Position, seen: number): Measured | undefined {
  const copies = tenure?.failure ? tenure.copies.filter(({ memberId }) => memberId !== next.leaderId) : []
  return copies
    .map(({ memberId, applied }): Measured => {
      const count = Number((applied && lostAmount(fork, withinStreamsOf(end, applied))) ?? 0)
      return { count, unit: end.unit, basis: 'standby', standbyId: memberId }
    })
    .filter(({ count }) => count > seen)
    .sort((one, other) => other.count - one.count)[0]
}

/** A poll from before a gap is too old to prove that nothing was lost, so a loss is either proven or unknown. */
function unobservedLoss({ discarded }: Term, fork: Position | null, polled: Measured | undefined): Loss {
  const logged = discarded && !discarded.isUpperBound ? ({ ...discarded, basis: 'log' } as const) : undefined
  const proven = [logged, polled].find((each) => each && each.count > (each.unit === 'bytes' ? IDLE_BYTES_MAX : 0))
  const known = { fork, ...(discarded?.isUpperBound && discarded.count > 0 && { atMostBytes: discarded.count }) }
  return proven
    ? { ...known, ...proven, verdict: 'lost', beforeMs: 0, isIdle: false }
    : { ...known, verdict: 'unknown', lacks: 'position' }
}

/** `unseen` is how much more a standby has than the primary was seen to have. */
function isIdle({ written, showsCommits, wasBusy }: Tenure, fork: Position, unseen: number): boolean {
  const mayBeHeartbeats = showsCommits && !wasBusy && fork.unit === 'bytes' && unseen <= IDLE_BYTES_MAX
  return (unseen === 0 || mayBeHeartbeats) && written !== null && lostAmount(fork, written) === 0n
}

export function lossBetween(term: Term | undefined, next: Term): Loss {
  if (term === undefined) return { verdict: 'unknown', lacks: 'position', fork: next.forkedAt }
  const { tenure } = term
  const end = tenure ? tenure.position : term.lastPosition
  const fork = end && next.forkedAt ? comparableFork(term, end, next.forkedAt) : next.forkedAt
  const missing = end && fork && lostAmount(fork, end)
  const isWatched = tenure !== undefined && tenure.failure?.isWatched !== false
  if (end === null || fork === null || missing === null)
    return isWatched
      ? { verdict: 'unknown', lacks: end ? 'fork' : 'position', fork: null }
      : unobservedLoss(term, fork, undefined)
  const seen = { count: Number(missing), unit: end.unit }
  const witness = bestWitness(term, next, fork, end, seen.count)
  if (!isWatched) return unobservedLoss(term, fork, witness ?? { ...seen, basis: 'last-poll' })
  const promotedAtMs = next.promotion?.atMs ?? Infinity
  const wereBothPrimary = tenure.atMs > promotedAtMs
  // A hung primary may be replaced before the console's request times out.
  const endedAtMs = wereBothPrimary
    ? (tenure.failure?.atMs ?? tenure.atMs)
    : Math.min(tenure.failure?.atMs ?? Infinity, promotedAtMs)
  const measured = witness ?? { ...seen, basis: wereBothPrimary ? 'both-primary' : 'poll' }
  return {
    ...measured,
    fork,
    verdict: measured.count > 0 ? 'lost' : 'none-known',
    beforeMs: Math.round(endedAtMs - tenure.atMs),
    isIdle: isIdle(tenure, fork, measured.count - seen.count),
  }
}
