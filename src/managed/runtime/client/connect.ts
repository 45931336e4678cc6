/** Creates the client that fits a cluster's protocol, on real sockets. */
import { setTimeout as sleep } from 'node:timers/promises'
import { CLIENT_LIMITS, ClusterClient, QuorumClient, ShardedClient } from '../../core/client'
import type { ProtocolName } from '../../core/machine'
import { PROTOCOLS } from '../../core/protocols'
import type { Procedure, Router } from '../../core/shards'
import type { Credentials } from '#trust/credentials'
import { realPorts } from './ports'
import type { MemberAddress, OperationClient, Shards } from './types'

export interface ConnectOptions {
  readonly members: readonly MemberAddress[]
  /** Client credentials of this cluster. */
  readonly credentials: Credentials
  readonly nowMs?: () => number
  /** Default: any crash-tolerant protocol with a leader. A PBFT group rejects clients that do not declare it. */
  readonly protocol?: ProtocolName
  readonly isSharded?: boolean | undefined
  /** Signs each command, for a PBFT group that requires it. Default: unsigned. */
  readonly signCommand?: (command: Uint8Array) => Uint8Array
}

class AsyncShardedClient extends ShardedClient implements Shards {
  execute<Value>(procedure: (router: Router) => Procedure<Value>, ifClosed: Value): Promise<Value> {
    return new Promise((resolve) => {
      this.start(procedure(this.router), ifClosed, resolve)
    })
  }

  async settle(): Promise<void> {
    const untilMs = this.nowMs() + CLIENT_LIMITS.settleMsMax
    // A transaction's outcome is sent one turn after it ends.
    do await sleep(CLIENT_LIMITS.busyPauseMs)
    while (!this.groups.isIdle && this.nowMs() < untilMs)
  }
}

/** Depending on the protocol, the client trusts one member's reply, or waits for enough matching replies. */
export function connectCluster(options: ConnectOptions): OperationClient {
  const { members, credentials, nowMs, signCommand } = options
  const ports = realPorts(credentials, nowMs)
  if (options.isSharded === true) return new AsyncShardedClient({ members, ports })
  const description = options.protocol === undefined ? undefined : PROTOCOLS[options.protocol]
  return description?.toleratesByzantine === true
    ? new QuorumClient({ members, ports, signCommand })
    : new ClusterClient({ members, ports }, description?.leaderless)
}
