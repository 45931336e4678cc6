/** The runtime's additions to the client's types: network addresses, and promises for sharded clusters. */
import type { Duplex } from 'node:stream'
import type { OperationClient as PureClient } from '../../core/client'
import type { Procedure, Router } from '../../core/shards'

export interface MemberAddress {
  readonly nodeId: string
  readonly host: string
  readonly port: number
  /** Opens a tunnel to a member that is not directly reachable. Resolves with null if that fails. */
  readonly tunnel?: () => Promise<Duplex | null>
}

/** What the client of a sharded cluster can do beyond operations. */
export interface Shards {
  /** Resolves with `ifClosed` if the client is closed first. */
  execute<Value>(procedure: (router: Router) => Procedure<Value>, ifClosed: Value): Promise<Value>
  /** Waits for requests in flight, such as those that unlock a transaction's keys. */
  settle(): Promise<void>
  /** The members of the key's group; null before the table is known. */
  membersOf(key: string): readonly string[] | null
}

export interface OperationClient extends PureClient {
  readonly shards?: Shards | undefined
  setMembers(members: readonly MemberAddress[]): void
}
