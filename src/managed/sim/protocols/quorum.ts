import { present } from '#core/base'
import { quorumProtocol } from '../../core/replication/quorum'
import { QUORUM_INVARIANTS } from '../invariants/quorum'
import type { Adapter } from './adapter'
import { STORE_ADAPTER } from './store'

export const quorumAdapter: Adapter = {
  ...STORE_ADAPTER,
  name: 'quorum',
  begin: ({ store }) => ({
    open: (_id, _copy, isRefill) => quorumProtocol({ ...present(store, 'the plan is of a store'), isRefill }),
    issued: () => undefined,
    behave: () => undefined,
  }),
  invariants: QUORUM_INVARIANTS,
  // A record holds a whole key, with all its siblings.
  segmentBytes: () => 64 * 1024,
}
