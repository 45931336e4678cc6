/**
 * The client's I/O interfaces. The runtime implements them with sockets and timers, the simulator with virtual ones.
 */
import type { Random } from '#core/base'
import type { ConsistencyRequirement } from '../machine'
import type { ClientReply } from '../wire'
import type { Member, Operation } from './types'

/** Starts a timer, and returns its cancel function. */
export type StartTimer = (ms: number, run: () => void) => () => void

/**
 * Receives the reply, or null if the connection closed first and the outcome is unknown. Tentative replies may precede
 * it.
 */
export type OnReply = (reply: ClientReply | null) => void

/** An ordered connection to one member. It loses nothing unless it ends. */
export interface Connection {
  readonly member: Member
  /** The handshake is complete, and the connection has not closed. */
  readonly isOpen: boolean
  /** Requests are outstanding, and nothing has been received for `silenceMs`. */
  readonly isSilent: boolean
  silentForMs(): number
  /** Apart from tentative replies, `onReply` is called exactly once, and never before `request` returns. */
  request(
    kind: Operation['kind'] | 'who-leads',
    payload: Uint8Array,
    onReply: OnReply,
    requirement?: ConsistencyRequirement,
    group?: number,
  ): void
  /** Closes the connection. Every pending request completes with null. */
  end(reason: string): void
}

export interface ClientPorts {
  readonly nowMs: () => number
  readonly random: Random
  readonly after: StartTimer
  readonly every: StartTimer
  /** Calls `run` in the next turn of the event loop. */
  readonly soon: (run: () => void) => void
  /** `protocol`: the protocol that the client declares; empty accepts any crash-tolerant one. */
  dial(member: Member, protocol: string, onEnd: (reason: string) => void): Connection
}

export interface ClientOptions {
  readonly members: readonly Member[]
  readonly ports: ClientPorts
}
