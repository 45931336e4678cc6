/** Why a connection or a channel did not come about or ended: the same words for both transports. */
import type { Failure } from '../../../core/base'
import type { ReachCode } from '../../../contract/reach'
import type { HostSettings } from '../settings'

type Why = Failure<ReachCode>
type Host = Pick<HostSettings, 'name' | 'user'>

export const unanswered = ({ name }: Host, ms: number, stage: string): Why => ({
  code: 'not-reached',
  message: `${name} did not answer within ${ms / 1000} s (${stage}).`,
  hint: 'Check that the host is not overloaded, and that a firewall lets the connection through.',
})

/** The first of several factors was right. */
export const partlyIn = (attempt: string): string => `The server accepted ${attempt}, and asks for one more proof.`

/** The server would have taken the key. */
export const notSigned = (attempt: string, why: string): string =>
  `The ${attempt} could not sign: ${why.replace(/\.$/, '')}.`

/** What was tried to log in, and how the server took it. */
export interface Attempts {
  /** Right, but not enough. */
  readonly accepted: readonly string[]
  readonly rejected: readonly string[]
  /** Why keys of this machine were of no use, as sentences. That is no fault of the server. */
  readonly unusable?: readonly string[]
}

export function loginRejected({ name, user }: Host, { accepted, rejected, unusable = [] }: Attempts): Why {
  const tried =
    rejected.length === 0
      ? `There was nothing ${accepted.length === 0 ? '' : 'else '}to log in with.`
      : `Tried: ${rejected.join(', ')}.`
  if (accepted.length > 0) {
    return {
      code: 'login-rejected',
      message: `${name} accepted ${accepted.join(' and ')} of ${user}, and asks for one more proof. ${tried}`,
      hint: 'The server wants more than one (AuthenticationMethods in its sshd_config). In its window, Quorate asks for a password or a code.',
    }
  }
  const here =
    'Make that key usable on this machine: correct the file, give its passphrase, or load it into your SSH agent.'
  const there = `Check that one of your keys is in ~/.ssh/authorized_keys of ${user} on ${name}, and that User and IdentityFile are right in your SSH configuration.`
  if (unusable.length === 0)
    return { code: 'login-rejected', message: `${name} did not let ${user} in. ${tried}`, hint: there }
  if (rejected.length === 0)
    return {
      code: 'login-rejected',
      message: `No key could be used to log in to ${name} as ${user}. ${unusable.join(' ')}`,
      hint: here,
    }
  return {
    code: 'login-rejected',
    message: `${name} did not let ${user} in. ${tried} ${unusable.join(' ')}`,
    hint: `${here} ${there}`,
  }
}

export const noCommonAlgorithm = ({ name }: Host, why: string): Why => ({
  code: 'no-common-algorithm',
  message: `${name} offers no algorithm that is safe to use: ${why}.`,
  hint: 'Update its SSH server, or name the algorithm in your SSH configuration.',
})

export const noSsh = ({ name }: Host, why: string): Why => ({
  code: 'no-ssh',
  message: `${name} did not answer as an SSH server does (${why}).`,
  hint: 'Check the port. A server that has too many connections closes new ones at once: try again in a moment.',
})

export const broken = ({ name }: Host, why: string): Why => ({
  code: 'connection-lost',
  message: `The connection to ${name} broke: ${why}.`,
  hint: 'Check the network, then try again.',
})

export const ended = ({ name }: Host): Why => ({
  code: 'connection-lost',
  message: `The connection to ${name} has ended.`,
  hint: 'It is made again by itself.',
})

export const silent = ({ name }: Host): Why => ({
  code: 'connection-lost',
  message: `${name} no longer answers on this connection.`,
  hint: 'It is made again by itself.',
})

export const flooded = ({ name }: Host): Why => ({
  code: 'connection-lost',
  message: `${name} sent far more than it was asked for.`,
  hint: 'Check the SSH server on that host.',
})

export const noChannel = ({ name }: Host, why: string): Why => ({
  code: 'refused',
  message: `${name} did not open a channel: ${why}.`,
  hint: 'The server may forbid it: look at AllowTcpForwarding, PermitOpen and MaxSessions in its sshd_config.',
})

export const nothingThere = ({ name }: Host, why: string): Why => ({
  code: 'not-reached',
  message: `${why} Nothing answers at this address.`,
  hint: `Check that something listens there, and that ${name} may reach it.`,
})
