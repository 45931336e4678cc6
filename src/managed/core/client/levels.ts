/** The client's side of session guarantees: a request carries the session's position, and its reply advances it. */
import type { Level, SessionPositions } from '../machine'
import type { Operation, Source } from './types'

export interface LevelOptions {
  readonly level: Level
  /** How far the session has written and read. Every reply advances them. */
  readonly positions: SessionPositions
  /** Pins requests to this member. Default: any member that can serve them. */
  readonly member?: string | undefined
  /** Affinity: operations with the same number go to the same member while it responds. */
  readonly lane?: number
  /** Called with the source of each reply, before its operation completes. */
  readonly onSource?: (source: Source) => void
}

/** Attaches the level and the session's position to the operation, and advances the position on success. */
export function withLevel(operation: Operation, { level, positions, member, lane, onSource }: LevelOptions): Operation {
  // `look` is a local read without any guarantee.
  if (operation.kind === 'look') return { ...operation, member }
  return {
    ...operation,
    member,
    lane,
    requirement: positions.requirementFor(level),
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
