/** What went wrong on the way to a member, told so that a person knows what to do next. Never holds a secret. */
import {
  addressOf,
  type EngineDescription,
  type ProbeStep,
  type ReachCode,
  type Target,
} from '../../../contract/engines'
import type { RouteBreak } from '../../../contract/reach'
import type { Failure } from '../../../core/base'
import type { Reachability } from '../../../core/observation'
import { bytesInWords } from '../../../core/observe'
import type { TunnelFailure } from './ports'

export interface Trouble {
  readonly code: ReachCode
  readonly reachability: Exclude<Reachability, 'ok'>
  readonly step: ProbeStep['step']
  readonly message: string
  readonly hint: string
  readonly lacksSecret?: true
  /** With 'tunnel-down': the first hop of the route that does not answer. */
  readonly unreachedHost?: string
}

export const trouble = (
  code: ReachCode,
  reachability: Exclude<Reachability, 'ok'>,
  step: ProbeStep['step'],
  message: string,
  hint: string,
): Trouble => ({ code, reachability, step, message, hint })

/** Carries a trouble out of a driver, through whatever library stands between. */
export class TroubleError extends Error {
  readonly trouble: Trouble

  constructor(told: Trouble) {
    super(told.message)
    this.trouble = told
  }
}

export const timedOut = (endpoint: string, step: ProbeStep['step'], timeoutMs: number): Trouble =>
  trouble(
    'unreachable',
    'timeout',
    step,
    `${endpoint} did not answer within ${String(timeoutMs)} ms.`,
    'The member may hang or be stopped, or a firewall drops the packets. Check the process and the route to it.',
  )

export const refused = (endpoint: string): Trouble =>
  trouble(
    'unreachable',
    'refused',
    'tcp',
    `${endpoint} refuses connections.`,
    'Nothing listens there. Check that the member runs, and that host and port are where it listens for clients.',
  )

const TRY_SSH = 'Try the same host with `quorate ssh-debug`.'

export const fromBreak = ({ host, code, message, hint = TRY_SSH }: RouteBreak): Trouble => ({
  ...trouble(code, 'tunnel-down', 'ssh', message, hint),
  unreachedHost: host,
})

/** From the way through another host. */
export function fromTunnel(
  endpoint: string,
  via: string,
  { isBehindHost, code, message, hint = TRY_SSH }: TunnelFailure,
): Trouble {
  if (!isBehindHost) return fromBreak({ host: via, code, message, hint })
  return trouble(
    'unreachable',
    /refused/i.test(message) ? 'refused' : 'timeout',
    'tcp',
    `${endpoint} was not reached from ${via}: ${message}`,
    hint,
  )
}

/** From the error of a socket or of a name look-up. */
export function fromSocket(endpoint: string, error: NodeJS.ErrnoException): Trouble {
  const host = endpoint.replace(/:\d+$/, '')
  switch (error.code) {
    case 'ECONNREFUSED':
      return refused(endpoint)
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
    case 'EAI_NODATA':
      return trouble(
        'unreachable',
        'unknown',
        'dns',
        `The name ${host} is not known (${error.code}).`,
        'Check the spelling, or give the IP address.',
      )
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
    case 'EADDRNOTAVAIL':
      return trouble(
        'unreachable',
        'unknown',
        'tcp',
        `There is no route to ${endpoint} (${error.code}).`,
        'Check the address, the network and the VPN.',
      )
    case 'ETIMEDOUT':
      return trouble(
        'unreachable',
        'timeout',
        'tcp',
        `${endpoint} did not take the connection.`,
        'A firewall may drop the packets, or the host is down.',
      )
    case undefined:
    default:
      return trouble(
        'unreachable',
        'unknown',
        'tcp',
        `The connection to ${endpoint} failed: ${error.message}.`,
        'Check that the member runs there and is reachable from this machine.',
      )
  }
}

const EXPIRED = ['CERT_HAS_EXPIRED', 'CERT_NOT_YET_VALID']
const SELF_SIGNED = ['DEPTH_ZERO_SELF_SIGNED_CERT', 'SELF_SIGNED_CERT_IN_CHAIN']
const UNKNOWN_ISSUER = [
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'CERT_SIGNATURE_FAILURE',
]
/** What the other side says of our certificate, in OpenSSL's words ("alert bad certificate") or in Node's code. */
const PEER_ALERT =
  /alert[ _](certificate.(required|unknown|expired)|bad.certificate|unknown.ca|access.denied|decrypt.error)/i

function serverCertificate(endpoint: string, what: string, hint: string): Trouble {
  return trouble('certificate-rejected', 'auth-failed', 'tls', `The certificate of ${endpoint} ${what}.`, hint)
}

/** From the error of a TLS handshake. `ownCertificate`: a client certificate was offered. */
export function fromTls(
  endpoint: string,
  error: NodeJS.ErrnoException,
  ownCertificate: boolean,
  expected: EngineDescription,
): Trouble {
  const code = error.code ?? ''
  if (EXPIRED.includes(code)) {
    return serverCertificate(
      endpoint,
      code === 'CERT_HAS_EXPIRED' ? 'has expired' : 'is not valid yet',
      "Renew the member's certificate, and check the clocks of both machines.",
    )
  }
  if (SELF_SIGNED.includes(code)) {
    return serverCertificate(
      endpoint,
      'is signed by an authority that was not given',
      'Give the CA file that the cluster was set up with, or the self-signed certificate itself.',
    )
  }
  if (UNKNOWN_ISSUER.includes(code)) {
    return serverCertificate(
      endpoint,
      'was not issued by the CA that was given',
      'Check that the CA file belongs to this cluster.',
    )
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return serverCertificate(
      endpoint,
      'is for another name',
      'Use a name the certificate holds as the endpoint, or give it as the server name.',
    )
  }
  if (PEER_ALERT.test(`${code} ${error.message}`)) {
    const rejects = (message: string, hint: string): Trouble =>
      trouble('certificate-rejected', 'auth-failed', 'tls', message, hint)
    return ownCertificate
      ? rejects(
          `${endpoint} rejects the client certificate that was given.`,
          'Give a certificate that the CA of the cluster issued for client authentication.',
        )
      : rejects(
          `${endpoint} asks for a client certificate and none was given.`,
          'Give a client certificate and its key.',
        )
  }
  if (
    /wrong.version.number|packet length too long|WRONG_VERSION_NUMBER|PACKET_LENGTH|http request/i.test(
      `${code} ${error.message}`,
    )
  ) {
    return tlsToPlain(endpoint, expected)
  }
  if (['ECONNREFUSED', 'ENOTFOUND', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT', 'EAI_AGAIN'].includes(code))
    return fromSocket(endpoint, error)
  return trouble(
    'tls-failed',
    'auth-failed',
    'tls',
    `The TLS handshake with ${endpoint} failed: ${error.message}.`,
    'Check that the port speaks TLS to clients.',
  )
}

export const tlsToPlain = (endpoint: string, engine: EngineDescription): Trouble =>
  trouble(
    'tls-failed',
    'auth-failed',
    'tls',
    `${endpoint} does not speak TLS.`,
    `Attach it without TLS (${addressOf(engine, endpoint, false)}), or check the port.`,
  )

export const plainToTls = (endpoint: string, engine: EngineDescription): Trouble =>
  trouble(
    'tls-failed',
    'auth-failed',
    'tls',
    `${endpoint} expects TLS.`,
    `Attach it with TLS (${addressOf(engine, endpoint, true)}) and give the CA of the cluster.`,
  )

export const wrongEngine = (endpoint: string, { name, defaultPort }: EngineDescription, what: string): Trouble =>
  trouble(
    'wrong-engine',
    'unknown',
    'status',
    `${endpoint} answers, but it is not ${name}: ${what}.`,
    `Check host and port. Clients reach ${name} at port ${String(defaultPort)} unless it was changed.`,
  )

export const otherEngine = (
  endpoint: string,
  { name, defaultPort }: EngineDescription,
  other: EngineDescription,
  isSecure: boolean,
): Trouble =>
  trouble(
    'wrong-engine',
    'unknown',
    'status',
    `${endpoint} answers, but it is not ${name}: it is ${other.name}.`,
    `Give the port of ${name} (usually ${String(defaultPort)}), or use the address ${addressOf(other, endpoint, isSecure)}`,
  )

export const wrongPassword = (endpoint: string, auth: Target['auth']): Trouble =>
  auth === null
    ? trouble(
        'auth-failed',
        'auth-failed',
        'auth',
        `${endpoint} asks for a user and a password.`,
        'Give those of a monitoring user.',
      )
    : trouble(
        'auth-failed',
        'auth-failed',
        'auth',
        `${endpoint} does not accept the user name or the password.`,
        'Check both, then authenticate again.',
      )

export const notVouched = (endpoint: string): Trouble =>
  trouble(
    'auth-failed',
    'auth-failed',
    'auth',
    `${endpoint} asks for a password, and got none: any client of the cluster could have announced this address.`,
    'If it is a member, give its address beside the others.',
  )

/** `grant` is the command that gives the right. */
export const noRights = (endpoint: string, right: string, grant: string): Trouble =>
  trouble('no-rights', 'auth-failed', 'auth', `The user lacks ${right} at ${endpoint}.`, `Grant it: ${grant}`)

export const tooOld = (endpoint: string, { name }: EngineDescription, version: string, oldest: string): Trouble =>
  trouble(
    'too-old',
    'unknown',
    'status',
    `${endpoint} runs ${name} ${version}, which is too old.`,
    `Quorate reads ${name} ${oldest} and later.`,
  )

export const badAnswer = (endpoint: string, { name }: EngineDescription, why: string): Trouble =>
  trouble(
    'bad-answer',
    'unknown',
    'status',
    `The answer of ${endpoint} cannot be read: ${why}.`,
    `Check that ${name} runs there, and read its log.`,
  )

export const tooLarge = (endpoint: string, bytesMax: number): Trouble =>
  trouble(
    'bad-answer',
    'unknown',
    'status',
    `The answer of ${endpoint} is larger than ${bytesInWords(bytesMax)}.`,
    'Check what runs at that port.',
  )

export const noSecrets = (what: string): Trouble => ({
  ...trouble(
    'auth-failed',
    'auth-failed',
    'auth',
    `The ${what} was not kept on this machine.`,
    'Enter it again to go on observing.',
  ),
  lacksSecret: true,
})

export const unknownEngine = ({ engine = '' }: Pick<Target, 'engine'>): Failure<ReachCode> => ({
  code: 'wrong-engine',
  message: `This version of Quorate does not know the engine ${engine}.`,
  hint: 'Update Quorate, or choose another engine.',
})
