/** What a client needs of the world. The runtime gives it sockets and timers, and the simulator its own. */
import type { Random } from '#core/base'
import type { Demand } from '../machine'
import type { ClientReply } from '../wire'
import type { Member, Operation } from './types'

/** Starts a timer, and returns what cancels it. */
export type StartTimer = (ms: number, run: () => void) => () => void

/**
 * The reply, or null: the connection ended first, and what became of the request is not known. Tentative replies may
 * come before.
 */
export type OnReply = (reply: ClientReply | null) => void

/** An ordered connection to one member. It loses nothing unless it ends. */
export interface Connection {
  readonly member: Member
  /** The member has welcomed the client, and the connection has not ended. */
  readonly isOpen: boolean
  /** The member owes answers and has said nothing for `silenceMs`. */
  readonly isSilent: boolean
  silentForMs(): number
  /** `onReply` is called exactly once but for tentative replies, never before `request` returns. */
  request(
    kind: Operation['kind'] | 'who-leads',
    payload: Uint8Array,
    onReply: OnReply,
    demand?: Demand,
    group?: number,
  ): void
  /** Ends it; everything pending is answered with null. */
  end(reason: string): void
}

export interface ClientPorts {
  readonly nowMs: () => number
  readonly random: Random
  readonly after: StartTimer
  readonly every: StartTimer
  /** Runs it in the next turn. */
  readonly soon: (run: () => void) => void
  /** `protocol`: what the client says that it speaks; empty for any whose leader answers for all. */
  dial(member: Member, protocol: string, onEnd: (reason: string) => void): Connection
}

export interface ClientOptions {
  readonly members: readonly Member[]
  readonly ports: ClientPorts
}
