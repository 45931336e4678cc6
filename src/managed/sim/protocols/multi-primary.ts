/**
 * The simulator's adapter for multi-primary replication.
 *
 * `store` has the run's conflict policy. `issued` and `behave` are hooks for Byzantine protocols, unused here.
 */
import { present } from '#core/base'
import { multiPrimaryProtocol } from '../../core/replication/multi-primary'
import { MULTI_PRIMARY_INVARIANTS } from '../invariants/multi-primary'
import type { Adapter } from './adapter'
import { LEADERLESS_ADAPTER } from './leaderless'

export const multiPrimaryAdapter: Adapter = {
  ...LEADERLESS_ADAPTER,
  name: 'multi-primary',
  begin: ({ store }) => ({
    open: (_id, _copy, isRebuild) =>
      multiPrimaryProtocol({ ...present(store, 'the plan has leaderless settings'), isRefill: isRebuild }),
    issued: () => undefined,
    behave: () => undefined,
  }),
  invariants: MULTI_PRIMARY_INVARIANTS,
  // A state transfer chunk holds whole keys, with all their siblings.
  segmentBytes: () => 64 * 1024,
}
