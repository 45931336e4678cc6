/** Failures of connections and channels, with the same messages for both transports. */
import type { Failure } from '#core/base'
import type { SshErrorCode } from '#contract/ssh-connection'
import type { HostSettings } from '../settings'

type ConnectionFailure = Failure<SshErrorCode>
type Host = Pick<HostSettings, 'name' | 'user'>

export const timeoutFailure = ({ name }: Host, ms: number, stage: string): ConnectionFailure => ({
  code: 'not-reached',
  message: `${name} did not respond within ${ms / 1000} s (${stage}).`,
  hint: 'Check that the host is not overloaded, and that a firewall lets the connection through.',
})

/** The server accepted one of several required factors. */
export const partialSuccessMessage = (attempt: string): string =>
  `The server accepted ${attempt}, and requires further authentication.`

/** The server would have accepted the key, but signing failed. */
export const signingFailedMessage = (attempt: string, reason: string): string =>
  `The ${attempt} could not sign: ${reason.replace(/\.$/, '')}.`

/** The authentication attempts, by outcome. */
export interface AuthAttempts {
  /** Accepted, but not sufficient on their own. */
  readonly accepted: readonly string[]
  readonly rejected: readonly string[]
  /** Messages that explain why local keys were unusable, which is not the server's fault. */
  readonly unusable?: readonly string[]
}

export function loginRejected(
  { name, user }: Host,
  { accepted, rejected, unusable = [] }: AuthAttempts,
): ConnectionFailure {
  const tried =
    rejected.length === 0
      ? `There were no credentials ${accepted.length === 0 ? '' : 'else '}to log in with.`
      : `Tried: ${rejected.join(', ')}.`
  if (accepted.length > 0) {
    return {
      code: 'login-rejected',
      message: `${name} accepted ${accepted.join(' and ')} of ${user}, and requires further authentication. ${tried}`,
      hint: 'The server requires more than one method (AuthenticationMethods in its sshd_config). In its window, Quorate prompts for a password or a code.',
    }
  }
  const localHint =
    'Make that key usable on this machine: correct the file, enter its passphrase, or load it into your SSH agent.'
  const remoteHint = `Check that one of your keys is in ~/.ssh/authorized_keys of ${user} on ${name}, and that User and IdentityFile are right in your SSH configuration.`
  if (unusable.length === 0)
    return { code: 'login-rejected', message: `${name} rejected the login of ${user}. ${tried}`, hint: remoteHint }
  if (rejected.length === 0)
    return {
      code: 'login-rejected',
      message: `No key could be used to log in to ${name} as ${user}. ${unusable.join(' ')}`,
      hint: localHint,
    }
  return {
    code: 'login-rejected',
    message: `${name} rejected the login of ${user}. ${tried} ${unusable.join(' ')}`,
    hint: `${localHint} ${remoteHint}`,
  }
}

export const noCommonAlgorithm = ({ name }: Host, reason: string): ConnectionFailure => ({
  code: 'no-common-algorithm',
  message: `${name} offers no algorithm that is safe to use: ${reason}.`,
  hint: 'Update its SSH server, or enable the algorithm in your SSH configuration.',
})

export const notAnSshServer = ({ name }: Host, reason: string): ConnectionFailure => ({
  code: 'no-ssh',
  message: `${name} did not respond as an SSH server does (${reason}).`,
  hint: 'Check the port. A server that has too many connections closes new ones immediately: try again in a moment.',
})

export const connectionBroken = ({ name }: Host, reason: string): ConnectionFailure => ({
  code: 'connection-lost',
  message: `The connection to ${name} was lost: ${reason}.`,
  hint: 'Check the network, then try again.',
})

export const connectionClosed = ({ name }: Host): ConnectionFailure => ({
  code: 'connection-lost',
  message: `The connection to ${name} was closed.`,
  hint: 'Quorate reconnects automatically.',
})

export const connectionUnresponsive = ({ name }: Host): ConnectionFailure => ({
  code: 'connection-lost',
  message: `${name} no longer responds on this connection.`,
  hint: 'Quorate reconnects automatically.',
})

export const floodFailure = ({ name }: Host): ConnectionFailure => ({
  code: 'connection-lost',
  message: `${name} sent far more data than was requested.`,
  hint: 'Check the SSH server on that host.',
})

export const channelRefused = ({ name }: Host, reason: string): ConnectionFailure => ({
  code: 'refused',
  message: `${name} did not open a channel: ${reason}.`,
  hint: 'The server may forbid it: check AllowTcpForwarding, PermitOpen and MaxSessions in its sshd_config.',
})

export const destinationUnreachable = ({ name }: Host, reason: string): ConnectionFailure => ({
  code: 'not-reached',
  message: `${reason} Nothing responds at this address.`,
  hint: `Check that something listens there, and that ${name} may reach it.`,
})
