/** Requests at a consistency level, in a session, at a chosen member. */
import type { Level, SessionPositions } from '../../core/machine'
import type { OperationClient, Source } from './types'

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

/**
 * Returns a view of `client` whose operations all ask for one level. A view is cheap: it shares the connections of
 * `client`.
 */
export function atLevel(
  client: OperationClient,
  { level, positions, member, lane, onSource }: LevelOptions,
): OperationClient {
  return {
    nowMs: client.nowMs,
    isLeaderless: client.isLeaderless === true,
    shards: client.shards,
    leader: (key) => client.leader(key),
    setMembers: (members) => {
      client.setMembers(members)
    },
    outvoted: () => client.outvoted(),
    close: () => {
      client.close()
    },
    run: (operation) => {
      if (operation.kind === 'look') return client.run({ ...operation, member })
      client.run({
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
      })
    },
  }
}
