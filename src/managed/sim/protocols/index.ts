/** The protocols that can be simulated. */
import type { ProtocolName } from '../../core/machine'
import type { Adapter } from './adapter'
import { multiPrimaryAdapter } from './multi-primary'
import { orderedAdapter } from './ordered'
import { paxosAdapter } from './paxos'
import { pbftAdapter } from './pbft'
import { quorumAdapter } from './quorum'
import { raftAdapter } from './raft'

export { raftAdapter }
export type { ProtocolUnderTest, Adapter, ReplyCount } from './adapter'

const ADAPTERS: Readonly<Record<ProtocolName, Adapter>> = {
  raft: raftAdapter,
  paxos: paxosAdapter,
  pbft: pbftAdapter,
  'primary-backup': orderedAdapter('primary-backup'),
  chain: orderedAdapter('chain'),
  quorum: quorumAdapter,
  'multi-primary': multiPrimaryAdapter,
}

export const PROTOCOLS = Object.keys(ADAPTERS) as readonly ProtocolName[]

export const adapterOf = (name: ProtocolName): Adapter => ADAPTERS[name]
