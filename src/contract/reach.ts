import type { Failure } from '../core/base'

/** Why a host was not reached over SSH. */
export const REACH_CODES = [
  'bad-name',
  'config-unreadable',
  'ssh-failed',
  'host-not-found',
  'not-reached',
  'no-ssh',
  'no-common-algorithm',
  'host-unknown',
  'host-key-changed',
  'host-key-revoked',
  'login-rejected',
  'needs-system-ssh',
  'commands-refused',
  'connection-lost',
  'refused',
  'no-socket-files',
] as const
export type ReachCode = (typeof REACH_CODES)[number]

/** Where the route to a host is broken, and why. */
export interface RouteBreak extends Failure<ReachCode> {
  /** The first hop that does not answer: a jump host, or the host itself. */
  readonly host: string
}

/** A host that was reached refused Quorate, or is not to be trusted: only a person can change that. */
export const REJECTED_CODES = [
  'host-unknown',
  'host-key-changed',
  'host-key-revoked',
  'login-rejected',
] as const satisfies readonly ReachCode[]
export type RejectedCode = (typeof REJECTED_CODES)[number]

/** Quorate could not begin to work on a host that was reached. */
export const ENTER_CODES = ['no-node', 'node-too-old', 'read-only', 'agent-changed'] as const
export type EnterCode = (typeof ENTER_CODES)[number] | 'no-space' | 'start-failed'

export const REACH_STEPS = ['name', 'connection', 'greeting', 'key-exchange', 'host-key', 'login', 'channel'] as const

/** What happened on the way to one host. */
export interface ReachStep<Code extends string = ReachCode> {
  readonly step: (typeof REACH_STEPS)[number]
  readonly ok: boolean
  /** Null if nothing went wrong, or if the next thing is tried. */
  readonly code: Code | null
  readonly text: string
  /** What to do about it. */
  readonly hint: string | null
  /** How much has been sent to the host, from 0 to 1, while that takes long. */
  readonly share?: number
}
