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
  bySurface,
  errorText,
  fail,
  joined,
  localize,
  mapText,
  redactMessage,
  t,
  TextError,
  textOf,
  withStatement,
  type Failure,
  type Localized,
  type Text,
  type Translations,
} from '#core/base'
import type { NodeObservation, Reachability } from '#core/observation'
import { formatBytes } from '#core/observe'
import type { RouteFailure, TunnelFailure } from '../ports'

export interface ConnectionError extends Localized<'message' | 'hint'> {
  readonly code: ConnectionErrorCode
  readonly reachability: Exclude<Reachability, 'ok'>
  readonly step: ConnectionTestStep['step']
  readonly message: string
  readonly hint: string
  readonly lacksSecret?: true | 'locked'
  readonly isUnpolled?: true
  /** It was not found through the member's tunnel, so that tunnel's last failure does not explain it. */
  readonly isBesideTunnel?: boolean
  /** What the member's manager says of its absence. */
  readonly intent?: Pick<NodeObservation, 'plannedStop' | 'isSwitchingOver' | 'isReportedReady'>
  /** The login failed because a password is missing, was rejected or could not be sent safely. */
  readonly needsPassword?: true
  /**
   * The member runs, and turns every new client away: at its connection limit, or with an expired certificate.
   * `if-followed`: a proxy before a dead member fails alike, so it counts only while others name it as their leader.
   */
  readonly rejectsClients?: true | 'if-followed'
  readonly hasInvalidCertificate?: true
  /** The login was not made, because the member's TLS has changed. */
  readonly isUntrusted?: true
  /** A limit on the monitoring user turned it away. Other users may still connect. */
  readonly isOwnLimit?: true
  /** For 'tunnel-down': the first hop of the route that does not respond. */
  readonly unreachedHost?: string
  /** The driver has found that the endpoint serves another cluster. */
  readonly isOtherCluster?: true
  /** The server runs as this engine, and waits to become the member of a cluster. */
  readonly isUnjoined?: true
  /** For 'wrong-engine': the id of the engine that runs there, if the driver can tell. */
  readonly otherEngine?: string
  /** For 'wrong-engine': the unsupported product that speaks the engine's protocol there. */
  readonly relative?: string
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

/** Replaces the message or the hint, and keeps the translations of the other. */
export const reworded = (
  error: ConnectionError,
  { message = textOf(error, 'message'), hint = textOf(error, 'hint') }: { message?: Text; hint?: Text },
): ConnectionError => ({ ...error, ...localize({ message, hint }) })

export const messageWithHint = (failure: Failure): Translations =>
  joined(textOf(failure, 'message'), textOf(failure, 'hint'))

/** Returns only the code and the texts of a failure. */
export const failAs = <Code extends string>(code: Code, failure: Failure) =>
  fail(code, textOf(failure, 'message'), textOf(failure, 'hint'))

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
    t`${endpoint} did not respond within ${timeoutMs} ms.`,
    t`The member may be hung or stopped, or a firewall may be dropping packets. Check the process and the route to it.`,
  )

export const connectionRefusedError = (endpoint: string): ConnectionError =>
  connectionError(
    'unreachable',
    'refused',
    'tcp',
    t`${endpoint} is refusing connections.`,
    t`Nothing is listening at that address. Check that the member is running, and that it listens for clients on this host and port.`,
  )

const TRY_SSH = bySurface('Try the same host with `quorate ssh-debug`.', t`Check the host on the Hosts page.`)

export const fromRouteBreak = (failure: RouteFailure): ConnectionError => ({
  ...connectionError(
    failure.code,
    'tunnel-down',
    'ssh',
    textOf(failure, 'message'),
    textOf(failure, 'hint') ?? TRY_SSH,
  ),
  unreachedHost: failure.host,
})

const SOCKET_HINT = t`Check that the path is correct, that the member is running, and that the user has write permission on the file.`

/** Converts the failure of a tunnel. */
export function fromTunnelFailure(endpoint: string, via: string, failure: TunnelFailure): ConnectionError {
  const { isBehindHost, message, isRefused = /refused/i.test(message) } = failure
  if (!isBehindHost) return fromRouteBreak({ ...failure, host: via })
  return connectionError(
    'unreachable',
    isRefused ? 'refused' : 'timeout',
    'tcp',
    t`${endpoint} is unreachable from ${via}: ${textOf(failure, 'message')}`,
    isSocketFile(endpoint) ? SOCKET_HINT : (textOf(failure, 'hint') ?? TRY_SSH),
  )
}

function fromSocketFileError(file: string, { code = '', message }: NodeJS.ErrnoException): ConnectionError {
  if (code === 'EACCES' || code === 'EPERM')
    return connectionError(
      'no-rights',
      'auth-failed',
      'tcp',
      t`This user does not have permission to open ${file}.`,
      t`Add the user to the group that owns the file.`,
    )
  // A server removes its socket file when it stops, and leaves it when it is killed.
  if (code === 'ENOENT' || code === 'ECONNREFUSED')
    return connectionError(
      'unreachable',
      'refused',
      'tcp',
      code === 'ENOENT' ? t`${file} does not exist.` : t`${file} is refusing connections.`,
      t`Check the path, and that the member is running.`,
    )
  // The backlog of a hung server is full.
  return connectionError(
    'unreachable',
    code === 'EAGAIN' ? 'timeout' : 'unknown',
    'tcp',
    t`The connection to ${file} failed: ${code || message}.`,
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
        t`The name ${host} could not be resolved (${error.code}).`,
        t`Check the spelling, or specify the IP address.`,
      )
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
    case 'EADDRNOTAVAIL':
      return connectionError(
        'unreachable',
        'unknown',
        'tcp',
        t`There is no route to ${endpoint} (${error.code}).`,
        process.platform === 'darwin'
          ? t`Check the address, the network and the VPN, and allow Quorate in System Settings > Privacy & Security > Local Network.`
          : t`Check the address, the network and the VPN.`,
      )
    case 'ETIMEDOUT':
      return connectionError(
        'unreachable',
        'timeout',
        'tcp',
        t`${endpoint} did not accept the connection.`,
        t`A firewall may be dropping packets, or the host may be down.`,
      )
    case undefined:
    default:
      return connectionError(
        'unreachable',
        'unknown',
        'tcp',
        t`The connection to ${endpoint} failed: ${mapText(errorText(error), (text) => text.replace(/\.$/, ''))}.`,
        t`Check that the member is running at that address and is reachable from this machine.`,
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

function serverCertificateError(message: Text, hint: Text): ConnectionError {
  return connectionError('certificate-rejected', 'auth-failed', 'tls', message, hint)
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
        code === 'CERT_HAS_EXPIRED'
          ? t`The certificate of ${endpoint} has expired.`
          : t`The certificate of ${endpoint} is not valid yet.`,
        t`Renew the member's certificate, and check the clocks of both machines.`,
      ),
      rejectsClients: true,
      hasInvalidCertificate: true,
    }
  }
  if (SELF_SIGNED.includes(code) || (UNKNOWN_ISSUER.includes(code) && !given.ca)) {
    return serverCertificateError(
      given.ca
        ? t`The certificate of ${endpoint} is signed by a CA whose certificate was not provided.`
        : t`The certificate of ${endpoint} is signed by a CA that the system does not trust, and whose certificate was not provided.`,
      t`Specify the CA file that the cluster was set up with, or the self-signed certificate itself.`,
    )
  }
  if (UNKNOWN_ISSUER.includes(code)) {
    return serverCertificateError(
      t`The certificate of ${endpoint} was not issued by the provided CA.`,
      t`Check that the CA file belongs to this cluster.`,
    )
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return serverCertificateError(
      t`The certificate of ${endpoint} was issued for another name.`,
      t`Connect using a host name listed in the certificate, or set that name as the server name.`,
    )
  }
  if (PEER_ALERT.test(`${code} ${error.message}`)) {
    const rejects = (message: Text, hint: Text): ConnectionError =>
      connectionError('certificate-rejected', 'auth-failed', 'tls', message, hint)
    return given.certificate
      ? rejects(
          t`${endpoint} rejected the provided client certificate.`,
          t`Specify a certificate that the cluster’s CA issued for client authentication.`,
        )
      : rejects(
          t`${endpoint} requires a client certificate and none was provided.`,
          t`Specify a client certificate and its key.`,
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
    // A port proxy closes the connection if its member is dead, so that does not prove that the member runs.
    ['ECONNRESET', 'EPIPE'].includes(code) ? 'unknown' : 'auth-failed',
    'tls',
    t`The TLS handshake with ${endpoint} failed: ${errorText(error)}.`,
    t`Check that the port uses TLS for clients.`,
  )
}

export const tlsNotSupportedError = (
  endpoint: string,
  engine: Pick<EngineDescription, 'id' | 'tls'>,
  hosts = endpoint,
): ConnectionError =>
  connectionError(
    'tls-failed',
    'auth-failed',
    'tls',
    t`${endpoint} does not use TLS.`,
    t`Attach the cluster without TLS (${addressOf(engine, hosts, false)}), or check the port.`,
  )

export const tlsRequiredError = (
  endpoint: string,
  engine: Pick<EngineDescription, 'id' | 'tls'>,
  hosts = endpoint,
): ConnectionError =>
  connectionError(
    'tls-failed',
    'auth-failed',
    'tls',
    t`${endpoint} expects TLS.`,
    t`Attach the cluster with TLS (${addressOf(engine, hosts, true)}) and specify its CA.`,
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
    t`${endpoint} responded, but it is not ${name}: ${what}.`,
    isSocketFile(endpoint)
      ? t`Check the path of the socket file.`
      : t`Check the host and port. By default, ${name} listens for clients on port ${defaultPort}.`,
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
    t`${endpoint} responded, but it is not ${name}: it is ${other.name}.`,
    t`Specify the port of ${name} (usually ${defaultPort}), or use the address ${addressOf(other, endpoint, isSecure)}`,
  )

/** Names the product behind a status that the driver cannot read. */
export const relativeError = (
  endpoint: string,
  { name }: Pick<EngineDescription, 'name'>,
  relative: string,
  cause: ConnectionError,
): ConnectionError => ({
  ...reworded(cause, {
    message: joined(t`${endpoint} runs ${relative}, whose status Quorate cannot read.`, textOf(cause, 'message')),
    hint: t`This product speaks the ${name} protocol, but replicates differently. Monitor it with its own tools.`,
  }),
  code: 'wrong-engine',
  relative,
})

export const noSocketFilesError = ({ name }: EngineDescription): ConnectionError =>
  connectionError(
    'wrong-engine',
    'unknown',
    'tcp',
    t`${name} cannot be monitored through a socket file.`,
    t`Specify host:port.`,
  )

export const authFailedError = (endpoint: string, auth: Target['auth']): ConnectionError => ({
  ...(auth === null
    ? connectionError(
        'auth-failed',
        'auth-failed',
        'auth',
        t`${endpoint} requires a user and a password.`,
        t`Specify the credentials of a monitoring user.`,
      )
    : connectionError(
        'auth-failed',
        'auth-failed',
        'auth',
        t`${endpoint} rejected the user name or password.`,
        t`Check the user name and password, then authenticate again.`,
      )),
  needsPassword: true,
})

export const untrustedHostError = (endpoint: string): ConnectionError =>
  connectionError(
    'auth-failed',
    'auth-failed',
    'auth',
    t`${endpoint} requires a password, but Quorate did not send one. The address is not trusted, because any client of the cluster could have announced it.`,
    t`If this server is a member, add its address to the cluster’s addresses.`,
  )

/** `grant` is the command that grants the privilege. */
export const missingPrivilegeError = (endpoint: string, privilege: Text, grant: Text): ConnectionError =>
  connectionError(
    'no-rights',
    'auth-failed',
    'auth',
    t`The user lacks ${privilege} on ${endpoint}.`,
    withStatement(t`Grant it: ${grant}`, grant),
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
    t`${endpoint} runs ${name} ${version}, which is too old.`,
    t`Quorate supports ${name} ${oldest} and later.`,
  )

export const badResponseError = (endpoint: string, { name }: EngineDescription, reason: Text): ConnectionError =>
  connectionError(
    'bad-answer',
    'unknown',
    'status',
    t`The response from ${endpoint} cannot be read: ${reason}.`,
    t`Check that ${name} is running at that address, and read its log.`,
  )

export const responseTooLargeError = (endpoint: string, bytesMax: number): ConnectionError =>
  connectionError(
    'bad-answer',
    'unknown',
    'status',
    t`The response from ${endpoint} is larger than ${formatBytes(bytesMax)}.`,
    t`Check what is listening on that port.`,
  )

/** `why` is given for a secret that is stored, but cannot be decrypted. */
export const missingSecretError = (what: Text, why?: Failure): ConnectionError => ({
  ...connectionError(
    'auth-failed',
    'auth-failed',
    'auth',
    why ? textOf(why, 'message') : t`The ${what} was not saved on this machine.`,
    (why && textOf(why, 'hint')) ?? t`Enter it again to resume monitoring.`,
  ),
  lacksSecret: why?.code === 'locked' ? 'locked' : true,
})

export const notRelayedError = (name: string): ConnectionError => ({
  ...connectionError(
    'unreachable',
    'unknown',
    'dns',
    t`${name} is known only through other members, and none of them is currently reporting on it.`,
    t`To poll this member directly, add its address.`,
  ),
  isUnpolled: true,
})

export const unknownEngineError = ({ engine = '' }: Pick<Target, 'engine'>): Failure<ConnectionErrorCode> =>
  fail(
    'wrong-engine',
    t`This version of Quorate does not support the engine ${engine}.`,
    t`Update Quorate, or choose another engine.`,
  ).error
