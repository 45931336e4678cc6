/** Requests at a consistency level, in a session, at a chosen member. */
import type { Level, SessionPositions } from '../machine'
import type { Operation, Source } from './types'

export interface LevelOptions {
  readonly level: Level
  /** Every answer moves them on. */
  readonly positions: SessionPositions
  /** The only member to ask. Left out: whoever can answer. */
  readonly member?: string | undefined
  /** See `Operation`. */
  readonly lane?: number
  /** Told where each answer came from, before its operation ends. */
  readonly onSource?: (source: Source) => void
}

/** Returns the operation with the demand of the session's position. Its answer moves that position on. */
export function withLevel(operation: Operation, { level, positions, member, lane, onSource }: LevelOptions): Operation {
  if (operation.kind === 'look') return { ...operation, member }
  return {
    ...operation,
    member,
    lane,
    demand: positions.demand(level),
    done: (outcome) => {
      if (outcome.kind === 'ok' && outcome.source !== undefined) {
        if (operation.kind === 'propose') positions.wrote(outcome.source.position)
        else positions.read(outcome.source.position)
        onSource?.(outcome.source)
      }
      operation.done(outcome)
    },
  }
}
