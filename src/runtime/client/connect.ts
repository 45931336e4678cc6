import type { ProtocolName } from '../../core/machine'
import { PROTOCOLS } from '../../core/protocols'
import { ClusterClient, type ClusterClientOptions } from './cluster-client'
import { QuorumClient } from './quorum-client'
import { ShardedClient } from './sharded-client'
import type { OperationClient } from './types'

export interface ConnectOptions extends ClusterClientOptions {
  /** Left out: one whose leader answers for all. A group that tolerates liars refuses a client that does not say so. */
  readonly protocol?: ProtocolName
  readonly isSharded?: boolean | undefined
  /** Signs each command as the members of a group that tolerates liars ask. Left out: they do not. */
  readonly signCommand?: (command: Uint8Array) => Uint8Array
}

/**
 * A client that decides as the protocol of the cluster asks: on the leader's word, or on equal words of enough members.
 */
export function connectCluster(options: ConnectOptions): OperationClient {
  if (options.isSharded === true) return new ShardedClient(options)
  const described = options.protocol === undefined ? undefined : PROTOCOLS[options.protocol]
  return described?.mayLie === true ? new QuorumClient(options) : new ClusterClient(options, described?.leaderless)
}
