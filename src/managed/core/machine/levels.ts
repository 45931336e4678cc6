/** Consistency levels, and the positions by which a session gets them (Terry and others, Session Guarantees, 1994). */

/** The strongest first. */
export const LEVELS = ['strong', 'causal', 'read-your-writes', 'eventual'] as const
export type Level = (typeof LEVELS)[number]

/** Numbers by name; a missing name counts as 0. The store that gives out a vector decides what its names mean. */
export type PositionVector = ReadonlyMap<string, number>

/**
 * The name under which a vector may carry the clock of a store. A session sends it at every level but `eventual`: else
 * its own write could lose to a value that it has read before.
 */
export const POSITION_STAMP = '@stamp'

/**
 * How far a member has come: an index of the log, or a vector where there is no order. Positions of two lineages cannot
 * be compared.
 */
export type Position =
  | { readonly lineage: string; readonly index: number }
  | { readonly lineage: string; readonly vector: PositionVector }

/** What a client asks of one request. */
export interface Demand {
  readonly level: Level
  /** The member must have reached this position before it answers. Null if any state will do. */
  readonly after: Position | null
}

/** What a member says about the state that its answer came from. */
export interface Standing {
  readonly position: Position
  /** The answer holds every write that was acknowledged more than this long ago. Null if the member cannot tell. */
  readonly ageMs: number | null
}

/**
 * Why a member did nothing about a demand. `not-yet`: it has not reached the position, or too few others answer it.
 * `other-lineage`: the position is of another history. `no-data`: it is a witness. `level-refused`: this cluster never
 * gives that level.
 */
export type DemandRefusal = 'not-yet' | 'other-lineage' | 'no-data' | 'level-refused'

/**
 * Names the history of a group. A forced recovery may lose writes and use their indexes again, so it begins a new
 * lineage.
 */
export const lineageOf = (groupId: string, recoveries = 0): string =>
  recoveries === 0 ? groupId : `${groupId}+${recoveries}`

/**
 * Returns the lowest position that covers both. Keeps `kept` if they cannot be compared, so that members go on refusing
 * it.
 */
export function joinPositions(kept: Position | null, next: Position | null): Position | null {
  if (kept === null || next === null) return kept ?? next
  if (kept.lineage !== next.lineage) return kept
  if ('index' in kept) return 'index' in next && next.index > kept.index ? next : kept
  if ('index' in next) return kept
  const higher = [...next.vector].filter(([name, number]) => number > (kept.vector.get(name) ?? 0))
  return higher.length === 0 ? kept : { lineage: kept.lineage, vector: new Map([...kept.vector, ...higher]) }
}

/** What a session has written and seen so far. */
export class SessionPositions {
  /** Covers the writes of the session. */
  written: Position | null = null
  /** Covers its writes and its reads. */
  seen: Position | null = null

  /** Returns what the next request of this level must ask for. */
  demand(level: Level): Demand {
    if (level === 'eventual') return { level, after: null }
    return { level, after: level === 'read-your-writes' ? this.written : this.seen }
  }

  wrote(position: Position | null): void {
    this.written = joinPositions(this.written, position)
    this.seen = joinPositions(this.seen, position)
  }

  read(position: Position | null): void {
    const stamp = position && 'vector' in position ? position.vector.get(POSITION_STAMP) : undefined
    if (position && stamp !== undefined)
      this.written = joinPositions(this.written, {
        lineage: position.lineage,
        vector: new Map([[POSITION_STAMP, stamp]]),
      })
    this.seen = joinPositions(this.seen, position)
  }
}
