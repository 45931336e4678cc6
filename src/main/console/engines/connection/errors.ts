/** An error in connecting to a member, with a hint on what to do next. Never contains a secret. */
import {
  addressOf,
  isSocketFile,
  type EngineDescription,
  type ConnectionTestStep,
  type ConnectionErrorCode,
  type Target,
} from '#contract/engines'
import {
  localize,
  mapText,
  redactMessage,
  t,
  TextError,
  textOf,
  type Failure,
  type Localized,
  type Text,
} from '#core/base'
import type { Reachability } from '#core/observation'
import { formatBytes } from '#core/observe'
import type { RouteFailure, TunnelFailure } from '../ports'

export interface ConnectionError extends Localized<'message' | 'hint'> {
  readonly code: ConnectionErrorCode
  readonly reachability: Exclude<Reachability, 'ok'>
  readonly step: ConnectionTestStep['step']
  readonly message: string
  readonly hint: string
  readonly lacksSecret?: true
  readonly isUnpolled?: true
  /** The login failed because a password is missing, was rejected or could not be sent safely. */
  readonly needsPassword?: true
  /**
   * The member runs, and turns every new client away: at its connection limit, or with an expired certificate.
   * `if-followed`: a proxy before a dead member fails alike, so it counts only while others name it as their leader.
   */
  readonly rejectsClients?: true | 'if-followed'
  /** A limit on the monitoring user turned it away. Other users may still connect. */
  readonly isOwnLimit?: true
  /** For 'tunnel-down': the first hop of the route that does not respond. */
  readonly unreachedHost?: string
  /** The driver has found that the endpoint serves another cluster. */
  readonly isOtherCluster?: true
  /** For 'wrong-engine': the id of the engine that runs there, if the driver can tell. */
  readonly otherEngine?: string
}

export const connectionError = (
  code: ConnectionErrorCode,
  reachability: Exclude<Reachability, 'ok'>,
  step: ConnectionTestStep['step'],
  message: Text,
  hint: Text,
): ConnectionError => ({
  code,
  reachability,
  step,
  ...localize({ message: mapText(message, (each) => redactMessage(each)), hint }),
})

/** An exception that carries a `ConnectionError` out of a driver, through any library in between. */
export class DriverError extends TextError {
  readonly connectionError: ConnectionError

  constructor(details: ConnectionError) {
    super(textOf(details, 'message'))
    this.connectionError = details
  }
}

export const timeoutError = (endpoint: string, step: ConnectionTestStep['step'], timeoutMs: number): ConnectionError =>
  connectionError(
    'unreachable',
    'timeout',
    step,
    `${endpoint} did not respond within ${String(timeoutMs)} ms.`,
    'The member may hang or be stopped, or a firewall drops the packets. Check the process and the route to it.',
  )

export const connectionRefusedError = (endpoint: string): ConnectionError =>
  connectionError(
    'unreachable',
    'refused',
    'tcp',
    `${endpoint} refuses connections.`,
    'Nothing listens there. Check that the member runs, and that host and port are where it listens for clients.',
  )

const TRY_SSH = 'Try the same host with `quorate ssh-debug`.'

export const fromRouteBreak = ({ host, code, message, hint = TRY_SSH }: RouteFailure): ConnectionError => ({
  ...connectionError(code, 'tunnel-down', 'ssh', message, hint),
  unreachedHost: host,
})

const SOCKET_HINT = 'Check the path, that the member runs, and that the user may write to the file.'

/** Converts the failure of a tunnel. */
export function fromTunnelFailure(
  endpoint: string,
  via: string,
  { isBehindHost, code, message, hint = TRY_SSH, isRefused = /refused/i.test(message) }: TunnelFailure,
): ConnectionError {
  if (!isBehindHost) return fromRouteBreak({ host: via, code, message, hint })
  return connectionError(
    'unreachable',
    isRefused ? 'refused' : 'timeout',
    'tcp',
    `${endpoint} is unreachable from ${via}: ${message}`,
    isSocketFile(endpoint) ? SOCKET_HINT : hint,
  )
}

function fromSocketFileError(file: string, { code = '', message }: NodeJS.ErrnoException): ConnectionError {
  if (code === 'EACCES' || code === 'EPERM')
    return connectionError(
      'no-rights',
      'auth-failed',
      'tcp',
      `This user may not open ${file}.`,
      'Add the user to the group that owns the file.',
    )
  // A server removes its socket file when it stops, and leaves it when it is killed.
  if (code === 'ENOENT' || code === 'ECONNREFUSED')
    return connectionError(
      'unreachable',
      'refused',
      'tcp',
      `${file} ${code === 'ENOENT' ? 'does not exist' : 'refuses connections'}.`,
      'Check the path, and that the member runs.',
    )
  // The backlog of a hung server is full.
  return connectionError(
    'unreachable',
    code === 'EAGAIN' ? 'timeout' : 'unknown',
    'tcp',
    `The connection to ${file} failed: ${code || message}.`,
    SOCKET_HINT,
  )
}

/** Converts a socket or DNS error. */
export function fromSocketError(endpoint: string, error: NodeJS.ErrnoException): ConnectionError {
  if (isSocketFile(endpoint)) return fromSocketFileError(endpoint, error)
  const host = endpoint.replace(/:\d+$/, '')
  switch (error.code) {
    case 'ECONNREFUSED':
      return connectionRefusedError(endpoint)
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
    case 'EAI_NODATA':
      return connectionError(
        'unreachable',
        'unknown',
        'dns',
        `The name ${host} is unknown (${error.code}).`,
        'Check the spelling, or specify the IP address.',
      )
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
    case 'EADDRNOTAVAIL':
      return connectionError(
        'unreachable',
        'unknown',
        'tcp',
        `There is no route to ${endpoint} (${error.code}).`,
        process.platform === 'darwin'
          ? 'Check the address, the network and the VPN, and allow Quorate in System Settings > Privacy & Security > Local Network.'
          : 'Check the address, the network and the VPN.',
      )
    case 'ETIMEDOUT':
      return connectionError(
        'unreachable',
        'timeout',
        'tcp',
        `${endpoint} did not accept the connection.`,
        'A firewall may drop the packets, or the host is down.',
      )
    case undefined:
    default:
      return connectionError(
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
/**
 * Matches the peer's rejection of the client certificate, as an OpenSSL message ("alert bad certificate") or a Node
 * error code.
 */
const PEER_ALERT =
  /alert[ _](certificate.(required|unknown|expired)|bad.certificate|unknown.ca|access.denied|decrypt.error)/i

function serverCertificateError(endpoint: string, what: Text, hint: string): ConnectionError {
  return connectionError('certificate-rejected', 'auth-failed', 'tls', t`The certificate of ${endpoint} ${what}.`, hint)
}

/** Converts a TLS handshake error. `given` has the CA and the client certificate that were used. */
export function fromTlsError(
  endpoint: string,
  error: NodeJS.ErrnoException,
  given: { readonly ca?: unknown; readonly certificate?: unknown },
  spec: EngineDescription,
): ConnectionError {
  const code = error.code ?? ''
  if (EXPIRED.includes(code)) {
    // No other credentials would help: every client that verifies it fails.
    return {
      ...connectionError(
        'certificate-rejected',
        'unknown',
        'tls',
        `The certificate of ${endpoint} ${code === 'CERT_HAS_EXPIRED' ? 'has expired' : 'is not valid yet'}.`,
        "Renew the member's certificate, and check the clocks of both machines.",
      ),
      rejectsClients: true,
    }
  }
  if (SELF_SIGNED.includes(code) || (UNKNOWN_ISSUER.includes(code) && !given.ca)) {
    return serverCertificateError(
      endpoint,
      `is signed by an authority that was not provided${given.ca ? '' : ', and that the system does not trust'}`,
      'Specify the CA file that the cluster was set up with, or the self-signed certificate itself.',
    )
  }
  if (UNKNOWN_ISSUER.includes(code)) {
    return serverCertificateError(
      endpoint,
      'was not issued by the provided CA',
      'Check that the CA file belongs to this cluster.',
    )
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return serverCertificateError(
      endpoint,
      'is for another name',
      'Use a name in the certificate as the endpoint, or set it as the server name.',
    )
  }
  if (PEER_ALERT.test(`${code} ${error.message}`)) {
    const rejects = (message: string, hint: string): ConnectionError =>
      connectionError('certificate-rejected', 'auth-failed', 'tls', message, hint)
    return given.certificate
      ? rejects(
          `${endpoint} rejects the provided client certificate.`,
          'Specify a certificate that the CA of the cluster issued for client authentication.',
        )
      : rejects(
          `${endpoint} requires a client certificate and none was provided.`,
          'Specify a client certificate and its key.',
        )
  }
  if (
    /wrong.version.number|packet length too long|WRONG_VERSION_NUMBER|PACKET_LENGTH|http request/i.test(
      `${code} ${error.message}`,
    )
  ) {
    return tlsNotSupportedError(endpoint, spec)
  }
  if (['ECONNREFUSED', 'ENOTFOUND', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT', 'EAI_AGAIN'].includes(code))
    return fromSocketError(endpoint, error)
  return connectionError(
    'tls-failed',
    'auth-failed',
    'tls',
    `The TLS handshake with ${endpoint} failed: ${error.message}.`,
    'Check that the port uses TLS for clients.',
  )
}

export const tlsNotSupportedError = (
  endpoint: string,
  engine: Pick<EngineDescription, 'id' | 'tls'>,
): ConnectionError =>
  connectionError(
    'tls-failed',
    'auth-failed',
    'tls',
    `${endpoint} does not use TLS.`,
    `Attach it without TLS (${addressOf(engine, endpoint, false)}), or check the port.`,
  )

export const tlsRequiredError = (endpoint: string, engine: Pick<EngineDescription, 'id' | 'tls'>): ConnectionError =>
  connectionError(
    'tls-failed',
    'auth-failed',
    'tls',
    `${endpoint} expects TLS.`,
    `Attach it with TLS (${addressOf(engine, endpoint, true)}) and specify the CA of the cluster.`,
  )

export const wrongEngineError = (
  endpoint: string,
  { name, defaultPort }: Pick<EngineDescription, 'name' | 'defaultPort'>,
  what: Text,
): ConnectionError =>
  connectionError(
    'wrong-engine',
    'unknown',
    'status',
    t`${endpoint} responds, but it is not ${name}: ${what}.`,
    isSocketFile(endpoint)
      ? 'Check the path of the socket file.'
      : `Check host and port. Clients reach ${name} at port ${String(defaultPort)} unless it was changed.`,
  )

export const otherEngineError = (
  endpoint: string,
  { name, defaultPort }: EngineDescription,
  other: EngineDescription,
  isSecure: boolean,
): ConnectionError =>
  connectionError(
    'wrong-engine',
    'unknown',
    'status',
    `${endpoint} responds, but it is not ${name}: it is ${other.name}.`,
    `Specify the port of ${name} (usually ${String(defaultPort)}), or use the address ${addressOf(other, endpoint, isSecure)}`,
  )

export const noSocketFilesError = ({ name }: EngineDescription): ConnectionError =>
  connectionError(
    'wrong-engine',
    'unknown',
    'tcp',
    `${name} cannot be observed at a socket file.`,
    'Specify host:port.',
  )

export const authFailedError = (endpoint: string, auth: Target['auth']): ConnectionError => ({
  ...(auth === null
    ? connectionError(
        'auth-failed',
        'auth-failed',
        'auth',
        `${endpoint} requires a user and a password.`,
        'Specify the credentials of a monitoring user.',
      )
    : connectionError(
        'auth-failed',
        'auth-failed',
        'auth',
        `${endpoint} does not accept the user name or the password.`,
        'Check both, then authenticate again.',
      )),
  needsPassword: true,
})

export const untrustedHostError = (endpoint: string): ConnectionError =>
  connectionError(
    'auth-failed',
    'auth-failed',
    'auth',
    `${endpoint} requires a password, and none was sent: any client of the cluster could have announced this address.`,
    'If it is a member, specify its address with the others.',
  )

/** `grant` is the command that grants the privilege. */
export const missingPrivilegeError = (endpoint: string, privilege: Text, grant: string): ConnectionError =>
  connectionError(
    'no-rights',
    'auth-failed',
    'auth',
    t`The user lacks ${privilege} at ${endpoint}.`,
    `Grant it: ${grant}`,
  )

export const versionTooOldError = (
  endpoint: string,
  { name }: EngineDescription,
  version: string,
  oldest: string,
): ConnectionError =>
  connectionError(
    'too-old',
    'unknown',
    'status',
    `${endpoint} runs ${name} ${version}, which is too old.`,
    `Quorate supports ${name} ${oldest} and later.`,
  )

export const badResponseError = (endpoint: string, { name }: EngineDescription, reason: Text): ConnectionError =>
  connectionError(
    'bad-answer',
    'unknown',
    'status',
    t`The response of ${endpoint} cannot be read: ${reason}.`,
    `Check that ${name} runs there, and read its log.`,
  )

export const responseTooLargeError = (endpoint: string, bytesMax: number): ConnectionError =>
  connectionError(
    'bad-answer',
    'unknown',
    'status',
    `The response of ${endpoint} is larger than ${formatBytes(bytesMax)}.`,
    'Check what runs at that port.',
  )

export const missingSecretError = (what: Text): ConnectionError => ({
  ...connectionError(
    'auth-failed',
    'auth-failed',
    'auth',
    t`The ${what} was not saved on this machine.`,
    'Enter it again to resume observing.',
  ),
  lacksSecret: true,
})

export const notRelayedError = (name: string): ConnectionError => ({
  ...connectionError(
    'unreachable',
    'unknown',
    'dns',
    `${name} is known only through other members, and none reports on it now.`,
    'To poll it, add its address.',
  ),
  isUnpolled: true,
})

export const unknownEngineError = ({ engine = '' }: Pick<Target, 'engine'>): Failure<ConnectionErrorCode> => ({
  code: 'wrong-engine',
  message: `This version of Quorate does not support the engine ${engine}.`,
  hint: 'Update Quorate, or choose another engine.',
})
