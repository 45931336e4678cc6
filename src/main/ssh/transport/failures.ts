/** Failures of connections and channels, with the same messages for both transports. */
import { joined, listed, localize, mapText, t, type Failure, type Text } from '#core/base'
import type { SshErrorCode } from '#contract/ssh-connection'
import type { HostSettings } from '../settings'

type ConnectionFailure = Failure<SshErrorCode>
type Host = Pick<HostSettings, 'name' | 'user'>

export const timeoutFailure = ({ name }: Host, ms: number, stage: string): ConnectionFailure => ({
  code: 'not-reached',
  ...localize({
    message: t`${name} did not respond within ${ms / 1000} s (stage: ${stage}).`,
    hint: t`Check that the host is not overloaded, and that no firewall is blocking the connection.`,
  }),
})

/** The server accepted one of several required factors. */
export const partialSuccessMessage = (attempt: Text): Text =>
  t`The server accepted ${attempt}, and requires further authentication.`

/** The server would have accepted the key, but signing failed. */
export const signingFailedMessage = (attempt: Text, reason: Text): Text =>
  t`The ${attempt} could not sign: ${mapText(reason, (each) => each.replace(/\.$/, ''))}.`

/** The authentication attempts, by outcome. */
export interface AuthAttempts {
  /** Accepted, but not sufficient on their own. */
  readonly accepted: readonly Text[]
  readonly rejected: readonly Text[]
  /** Messages that explain why local keys were unusable, which is not the server's fault. */
  readonly unusable?: readonly Text[]
}

export function loginRejected(
  { name, user }: Host,
  { accepted, rejected, unusable = [] }: AuthAttempts,
): ConnectionFailure {
  const tried =
    rejected.length === 0
      ? accepted.length === 0
        ? t`There were no credentials to log in with.`
        : t`There were no other credentials to log in with.`
      : t`Tried: ${listed(rejected)}.`
  if (accepted.length > 0) {
    const methods = accepted.reduce((all, each) => t`${all} and ${each}`)
    return {
      code: 'login-rejected',
      ...localize({
        message: t`${name} accepted ${methods} for ${user}, and requires further authentication. ${tried}`,
        hint: t`Connect from the Quorate window, and enter the password or code when prompted. AuthenticationMethods in the server’s sshd_config requires more than one login method.`,
      }),
    }
  }
  const localHint = t`Make that key usable on this machine: correct the file, enter its passphrase, or load it into your SSH agent.`
  const remoteHint = t`Check that one of your keys is in ${user}’s ~/.ssh/authorized_keys on ${name}, and that User and IdentityFile are correct in your SSH configuration.`
  if (unusable.length === 0)
    return {
      code: 'login-rejected',
      ...localize({ message: t`${name} rejected the login as ${user}. ${tried}`, hint: remoteHint }),
    }
  if (rejected.length === 0)
    return {
      code: 'login-rejected',
      ...localize({
        message: t`No key could be used to log in to ${name} as ${user}. ${joined(...unusable)}`,
        hint: localHint,
      }),
    }
  return {
    code: 'login-rejected',
    ...localize({
      message: t`${name} rejected the login as ${user}. ${tried} ${joined(...unusable)}`,
      hint: joined(localHint, remoteHint),
    }),
  }
}

export const noCommonAlgorithm = ({ name }: Host, reason: Text): ConnectionFailure => ({
  code: 'no-common-algorithm',
  ...localize({
    message: t`${name} offers no algorithm that is safe to use: ${reason}.`,
    hint: t`Update the host’s SSH server, or enable the algorithm in your SSH configuration.`,
  }),
})

export const notAnSshServer = ({ name }: Host, reason: Text): ConnectionFailure => ({
  code: 'no-ssh',
  ...localize({
    message: t`${name} did not respond like an SSH server (${reason}).`,
    hint: t`Check the port. If the server has too many connections, it closes new ones immediately, so try again in a moment.`,
  }),
})

export const connectionBroken = ({ name }: Host, reason: Text): ConnectionFailure => ({
  code: 'connection-lost',
  ...localize({
    message: t`The connection to ${name} was lost: ${reason}.`,
    hint: t`Check the network, then try again.`,
  }),
})

export const connectionClosed = ({ name }: Host): ConnectionFailure => ({
  code: 'connection-lost',
  ...localize({
    message: t`The connection to ${name} was closed.`,
    hint: t`Wait for Quorate to reconnect automatically.`,
  }),
})

export const connectionUnresponsive = ({ name }: Host): ConnectionFailure => ({
  code: 'connection-lost',
  ...localize({
    message: t`${name} is no longer responding on this connection.`,
    hint: t`Wait for Quorate to reconnect automatically.`,
  }),
})

export const floodFailure = ({ name }: Host): ConnectionFailure => ({
  code: 'connection-lost',
  ...localize({
    message: t`${name} sent far more data than was requested.`,
    hint: t`Check the SSH server on that host.`,
  }),
})

export const channelRefused = ({ name }: Host, reason: Text): ConnectionFailure => ({
  code: 'refused',
  ...localize({
    message: t`${name} did not open a channel: ${reason}.`,
    hint: t`The server may not allow this channel: check AllowTcpForwarding, PermitOpen and MaxSessions in its sshd_config.`,
  }),
})

export const destinationUnreachable = ({ name }: Host, reason: Text): ConnectionFailure => ({
  code: 'not-reached',
  ...localize({
    message: t`${reason} Nothing is responding at this address.`,
    hint: t`Check that a service is listening at that address, and that ${name} can reach it.`,
  }),
})
