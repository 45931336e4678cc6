/** Consistency levels, and the positions that a session tracks to get them (Terry et al., Session Guarantees, 1994). */

/** The strongest first. */
export const LEVELS = ['strong', 'causal', 'read-your-writes', 'eventual'] as const
export type Level = (typeof LEVELS)[number]

/** A version vector; a missing key counts as 0. The leaderless protocol that issues it defines the keys. */
export type PositionVector = ReadonlyMap<string, number>

/**
 * The key under which a vector may carry a member's timestamp. A session sends it at every level except `eventual`;
 * otherwise its own write could lose to a value that it read earlier.
 */
export const POSITION_STAMP = '@stamp'

/**
 * A member's progress: a log index, or a vector in a leaderless group. Positions of different lineages (see
 * `lineageOf`) are not comparable.
 */
export type Position =
  | { readonly lineage: string; readonly index: number }
  | { readonly lineage: string; readonly vector: PositionVector }

/** The consistency that a client requires for one request. */
export interface ConsistencyRequirement {
  readonly level: Level
  /** The member must reach this position before it replies. Null if any state will do. */
  readonly after: Position | null
}

/** Describes the state from which a reply was served. */
export interface Freshness {
  readonly position: Position
  /** Staleness bound: the reply reflects every write acknowledged more than this long ago. Null if unknown. */
  readonly ageMs: number | null
}

/**
 * Why a member rejected a request without executing it. `not-yet`: it has not reached the position, or too few peers
 * respond. `other-lineage`: the position belongs to another history. `no-data`: it is a witness. `level-refused`: this
 * cluster never provides that level.
 */
export type UnmetReason = 'not-yet' | 'other-lineage' | 'no-data' | 'level-refused'

/**
 * Identifies a group's history. A forced recovery may lose writes and reuse their indexes, so it starts a new lineage.
 */
export const lineageOf = (groupId: string, recoveries = 0): string =>
  recoveries === 0 ? groupId : `${groupId}+${recoveries}`

/**
 * Returns the least upper bound of two positions. If they are not comparable it returns `current`, so that members
 * continue to reject the session's position.
 */
export function joinPositions(current: Position | null, next: Position | null): Position | null {
  if (current === null || next === null) return current ?? next
  if (current.lineage !== next.lineage) return current
  if ('index' in current) return 'index' in next && next.index > current.index ? next : current
  if ('index' in next) return current
  const higher = [...next.vector].filter(([name, number]) => number > (current.vector.get(name) ?? 0))
  return higher.length === 0 ? current : { lineage: current.lineage, vector: new Map([...current.vector, ...higher]) }
}

/** What a session has written and seen so far. */
export class SessionPositions {
  /** Covers the writes of the session. */
  written: Position | null = null
  /** Covers its writes and its reads. */
  seen: Position | null = null

  /** Returns the requirement for the session's next request at `level`. */
  requirementFor(level: Level): ConsistencyRequirement {
    if (level === 'eventual') return { level, after: null }
    return { level, after: level === 'read-your-writes' ? this.written : this.seen }
  }

  /** Records the position that a write returned. */
  wrote(position: Position | null): void {
    this.written = joinPositions(this.written, position)
    this.seen = joinPositions(this.seen, position)
  }

  /** Records the position that a read returned. Its timestamp also goes into `written`: see `POSITION_STAMP`. */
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
