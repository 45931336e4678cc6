import { withLevel, type LevelOptions } from '../../core/client'
import type { OperationClient } from './types'

/**
 * Returns a view of `client` whose operations all ask for one level. A view is cheap: it shares the connections of
 * `client`.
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
