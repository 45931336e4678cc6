/** What a driver exports as `entryProbe`. Its engine then also lists the rule `entry-failing`. */
import { t, TextError } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { ConnectionConfig } from '../engine'
import type { MemberConnection } from './member-connection'

/** What a server says of itself on a new connection. */
export interface Identity {
  /** As in its member's observation. */
  readonly serverKey: string
  readonly isReadOnly: boolean
  readonly isPooled?: boolean
}

/** Returns what a probe that reaches this member finds as its `serverKey`. */
export const serverKeyIn = ({ serverKey, persistence }: NodeObservation): string | undefined =>
  serverKey ?? persistence?.runId

export interface PoolQueue {
  readonly pool: string
  readonly count: number
  /** Of the client that has waited longest. */
  readonly waitedMs: number
}

/** Reads through an entry point. It writes nothing, and leaves nothing behind in a pooled session. */
export interface EntryProbe {
  /** For an engine whose members manage the servers that applications use. */
  accessOf?(access: ConnectionConfig): Promise<ConnectionConfig>
  identify(transport: MemberConnection): Promise<Identity>
  /** Returns the pools that lead to the same server as the probe's database. Throws if the login may not read them. */
  readPools?(transport: MemberConnection): Promise<PoolQueue[]>
}

/** A canary throws this instead of writing. */
export class WrongServerError extends TextError {
  constructor() {
    super(t`The connection has not reached the primary.`)
  }
}
