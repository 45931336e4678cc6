import { present } from '#core/base'
import { multiPrimaryProtocol } from '../../core/replication/multi-primary'
import { MULTI_PRIMARY_INVARIANTS } from '../invariants/multi-primary'
import type { Adapter } from './adapter'
import { STORE_ADAPTER } from './store'

export const multiPrimaryAdapter: Adapter = {
  ...STORE_ADAPTER,
  name: 'multi-primary',
  begin: ({ store }) => ({
    open: (_id, _copy, isRefill) => multiPrimaryProtocol({ ...present(store, 'the plan is of a store'), isRefill }),
    issued: () => undefined,
    behave: () => undefined,
  }),
  invariants: MULTI_PRIMARY_INVARIANTS,
  // A part of a state holds whole keys, with all their siblings.
  segmentBytes: () => 64 * 1024,
}
