import type { Failure, Localized } from '#core/base'

/** Why an SSH connection to a host failed. */
export const SSH_ERROR_CODES = [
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
export type SshErrorCode = (typeof SSH_ERROR_CODES)[number]

/** Where the route to a host is broken, and why. */
export interface SshRouteFailure extends Failure<SshErrorCode> {
  /** The first hop that does not respond: a jump host, or the host itself. */
  readonly host: string
}

/** The host was reached, but rejected the login or is untrusted. Only the user can fix that. */
export const SSH_REJECTED_CODES = [
  'host-unknown',
  'host-key-changed',
  'host-key-revoked',
  'login-rejected',
] as const satisfies readonly SshErrorCode[]
export type SshRejectedCode = (typeof SSH_REJECTED_CODES)[number]

/** The host was reached, but Quorate could not bootstrap on it. */
export const BOOTSTRAP_ERROR_CODES = ['no-node', 'node-too-old', 'read-only', 'agent-changed'] as const
export type BootstrapErrorCode = (typeof BOOTSTRAP_ERROR_CODES)[number] | 'no-space' | 'start-failed'

export const SSH_CONNECTION_STEPS = [
  'name',
  'connection',
  'greeting',
  'key-exchange',
  'host-key',
  'login',
  'channel',
] as const

/** One step in the connection trace of a host. */
export interface SshConnectionStep<Code extends string = SshErrorCode> extends Localized<'text' | 'hint'> {
  readonly step: (typeof SSH_CONNECTION_STEPS)[number]
  readonly ok: boolean
  /** Null if the step succeeded, or if a fallback is tried next. */
  readonly code: Code | null
  readonly text: string
  /** What to do about it. */
  readonly hint: string | null
  /** The progress of a long upload to the host, from 0 to 1. */
  readonly share?: number
  /** Set with the code `host-key-changed`. */
  readonly keyChange?: HostKeyChange
}

/** Each key is its type and fingerprint; `where` is the known_hosts file and line of the known one. */
export interface HostKeyChange {
  readonly known: string
  readonly presented: string
  readonly where: string
}
