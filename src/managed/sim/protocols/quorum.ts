/**
 * The simulator's adapter for Dynamo-style quorum replication.
 *
 * `store` has the run's quorum sizes and conflict policy. `issued` and `behave` are hooks for Byzantine protocols,
 * unused here.
 */
import { present } from '#core/base'
import { quorumProtocol } from '../../core/replication/quorum'
import { QUORUM_INVARIANTS } from '../invariants/quorum'
import type { Adapter } from './adapter'
import { LEADERLESS_ADAPTER } from './leaderless'

export const quorumAdapter: Adapter = {
  ...LEADERLESS_ADAPTER,
  name: 'quorum',
  begin: ({ store }) => ({
    open: (_id, _copy, isRebuild) =>
      quorumProtocol({ ...present(store, 'the plan has leaderless settings'), isRefill: isRebuild }),
    issued: () => undefined,
    behave: () => undefined,
  }),
  invariants: QUORUM_INVARIANTS,
  // A record holds a whole key, with all its siblings.
  segmentBytes: () => 64 * 1024,
}
