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
  /** Of a client of this cluster. */
  readonly credentials: Credentials
  readonly nowMs?: () => number
  /** Left out: one whose leader answers for all. A group that tolerates liars refuses a client that does not say so. */
  readonly protocol?: ProtocolName
  readonly isSharded?: boolean | undefined
  /** Signs each command as the members of a group that tolerates liars ask. Left out: they do not. */
  readonly signCommand?: (command: Uint8Array) => Uint8Array
}

class AwaitedShards extends ShardedClient implements Shards {
  carryOut<Value>(procedure: (router: Router) => Procedure<Value>, ifClosed: Value): Promise<Value> {
    return new Promise((resolve) => {
      this.start(procedure(this.router), ifClosed, resolve)
    })
  }

  async settle(): Promise<void> {
    const untilMs = this.nowMs() + CLIENT_LIMITS.settleMsMax
    // The outcome of a transaction leaves one turn after its end.
    do await sleep(CLIENT_LIMITS.busyPauseMs)
    while (!this.groups.isIdle && this.nowMs() < untilMs)
  }
}

/**
 * A client that decides as the protocol of the cluster asks: on the leader's word, or on equal words of enough members.
 */
export function connectCluster(options: ConnectOptions): OperationClient {
  const { members, credentials, nowMs, signCommand } = options
  const ports = realPorts(credentials, nowMs)
  if (options.isSharded === true) return new AwaitedShards({ members, ports })
  const described = options.protocol === undefined ? undefined : PROTOCOLS[options.protocol]
  return described?.mayLie === true
    ? new QuorumClient({ members, ports, signCommand })
    : new ClusterClient({ members, ports }, described?.leaderless)
}
