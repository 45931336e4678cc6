import { withLevel, type LevelOptions } from '../../core/client'
import type { OperationClient } from './types'

/**
 * Returns a view of `client` that runs every operation at one consistency level. It shares the connections, so it is
 * cheap.
 */
export function atLevel(client: OperationClient, options: LevelOptions): OperationClient {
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
      client.run(withLevel(operation, options))
    },
  }
}
