/**
 * Decides whether a login uses TLS, and what the peer may then receive. Every login to an engine whose port can take
 * both TLS and plaintext passes through `negotiate`.
 */
import { X509Certificate } from 'node:crypto'
import { checkServerIdentity, type DetailedPeerCertificate, type TLSSocket } from 'node:tls'
import { bySurface, t, type Text } from '#core/base'
import { CHAIN_MAX, type Handshake, type Verdict } from './certificate'
import { connectionError, DriverError } from './errors'
import type { MemberConnection } from './member-connection'
import { hasNoTlsMode } from './tls-mode'
import { TlsTrust } from './tls-trust'

/** The member runs, but may be an impostor. */
export class UntrustedError extends DriverError {
  constructor(message: Text, hint: Text) {
    super({ ...connectionError('certificate-rejected', 'auth-failed', 'tls', message, hint), isUntrusted: true })
  }
}

export const TRUST_HINT = bySurface(
  'If the new certificate is the right one, trust it with `quorate cluster trust`.',
  t`If the new certificate is the right one, trust it in the member’s details.`,
)

export const WITHDRAWN_HINT = t`Enable TLS on that server again, or disable TLS in the cluster’s address.`

const changedError = (endpoint: string): UntrustedError =>
  new UntrustedError(t`${endpoint} shows a new certificate, which is not trusted yet.`, TRUST_HINT)

const withdrawnError = (endpoint: string): UntrustedError =>
  new UntrustedError(t`${endpoint} no longer offers TLS, so Quorate does not log in.`, WITHDRAWN_HINT)

function handshakeOf(socket: TLSSocket, host: string): Handshake {
  const leaf = socket.getPeerCertificate(true)
  const issuers: X509Certificate[] = []
  // A root is its own issuer, and the last certificate of an incomplete chain has none.
  let last = leaf
  while (issuers.length < CHAIN_MAX) {
    const issuer = last.issuerCertificate as DetailedPeerCertificate | undefined
    if (issuer === undefined || issuer === last) break
    issuers.push(new X509Certificate(issuer.raw))
    last = issuer
  }
  const namesHost = checkServerIdentity(host, leaf) === undefined
  return {
    chain: [new X509Certificate(leaf.raw), ...issuers],
    verified: socket.authorized ? (namesHost ? 'host' : 'chain') : 'nothing',
  }
}

export interface NegotiationOptions {
  /** What the member accepts or rejects over TLS. Default: the user. */
  readonly login?: string
  /** True if the member, after the handshake, may have turned the login away for using TLS. */
  readonly rejectsTls?: (error: unknown) => boolean
}

interface Expectations extends Pick<Handshake, 'ephemeralIssuer'> {
  /** The name that the certificate should have. Default: the member's host. */
  readonly host?: string
}

/** One attempt at a login. The driver reports each stage, and sends nothing more if that throws. */
export class Attempt {
  /** False for a stated mode, which the connection itself enforces. */
  readonly isNegotiated: boolean
  readonly asksForTls: boolean
  readonly #connection: MemberConnection
  readonly #trust: TlsTrust
  readonly #login: string
  #stage: 'plaintext' | 'handshake' | Verdict = 'plaintext'
  #fingerprint = ''
  #proof: 'none' | 'expected' | 'given' = 'none'

  constructor(connection: MemberConnection, trust: TlsTrust, login: string, asksForTls: boolean) {
    this.isNegotiated = hasNoTlsMode(connection.access)
    this.asksForTls = asksForTls
    this.#connection = connection
    this.#trust = trust
    this.#login = login
  }

  /** True if the peer has shown a certificate that is not trusted. */
  get isDoubted(): boolean {
    return this.#stage === 'unproven' || this.#stage === 'changed'
  }

  get isInHandshake(): boolean {
    return this.#stage === 'handshake'
  }

  /** The member does not offer TLS. Throws if it once did. `isCostly`: finding that out took a failed handshake. */
  onDeclined({ isCostly = false } = {}): void {
    const { endpoint } = this.#connection
    this.#stage = 'plaintext'
    if (this.#trust.trustedAt(endpoint) !== undefined && this.#trust.loginAt(endpoint, this.#login) !== 'plaintext') {
      this.#trust.onTlsWithdrawn(endpoint)
      throw withdrawnError(endpoint)
    }
    if (isCostly) this.#trust.setSkipsTls(endpoint, this.#login, true)
  }

  /** Resolves once the login may be sent. */
  async secure(socket: TLSSocket, { host = this.#connection.host, ephemeralIssuer }: Expectations = {}): Promise<void> {
    const { endpoint, access } = this.#connection
    this.#stage = 'handshake'
    await new Promise((resolve, reject) => {
      const closed = Object.assign(new Error('the connection closed during the TLS handshake'), { code: 'ECONNRESET' })
      socket
        .once('secureConnect', resolve)
        .once('error', reject)
        .once('close', () => reject(closed))
    })
    if (!this.isNegotiated) return
    const handshake = { ...handshakeOf(socket, host), ephemeralIssuer }
    this.#fingerprint = handshake.chain[0].fingerprint256
    this.#stage = this.#trust.onHandshake(endpoint, handshake)
    if (this.isDoubted || !this.#trust.watchesExpiry(endpoint)) this.#connection.certificateExpiresAtMs = Infinity
    if (this.#stage === 'changed' && access.needsTrust) throw changedError(endpoint)
  }

  /** Call it before sending a password in a form that the peer can read. */
  assertMayRevealPassword(): void {
    if (!this.isDoubted) return
    this.#trust.onProofMissing(this.#connection.endpoint)
    throw changedError(this.#connection.endpoint)
  }

  /** The member offers to prove with the password that the certificate is its own. */
  onProofOffered(): void {
    this.#proof = 'expected'
  }

  onProof(): void {
    this.#proof = 'given'
  }

  /** True if a login that has failed so may be repeated in plaintext. */
  mayFallBack(isRejection: boolean): boolean {
    const { endpoint } = this.#connection
    const kind = this.#trust.loginAt(endpoint, this.#login)
    if (this.isInHandshake) return kind === 'plaintext' || this.#trust.trustedAt(endpoint) === undefined
    return this.#stage !== 'plaintext' && isRejection && (kind === 'plaintext' || (!kind && !this.isDoubted))
  }

  /** Returns the error to report. Nothing that a possible impostor says is evidence about the member. */
  onFailed(error: unknown): unknown {
    const { endpoint } = this.#connection
    const hasFailedProof = this.#stage === 'unproven' && this.#proof === 'expected'
    if (hasFailedProof) this.#trust.onProofMissing(endpoint)
    return hasFailedProof || this.#stage === 'changed' ? changedError(endpoint) : error
  }

  /** Returns the error that rules out using the connection, or null. */
  onLoggedIn(): UntrustedError | null {
    const [{ endpoint, access }, trust] = [this.#connection, this.#trust]
    if (this.#stage === 'unproven' && this.#proof === 'given' && trust.accept(endpoint, this.#fingerprint))
      this.#stage = 'trusted'
    // Another connection may have proved the same certificate meanwhile.
    if (trust.trustedAt(endpoint)?.fingerprint === this.#fingerprint) this.#stage = 'trusted'
    if (this.#stage === 'unproven' && trust.loginAt(endpoint, this.#login) === 'bound') trust.onProofMissing(endpoint)
    if (this.#stage === 'trusted') trust.onLogin(endpoint, this.#login, this.#proof === 'none' ? 'tls' : 'bound')
    else
      this.#connection.isSuperseded = () =>
        ['tls', 'bound'].includes(trust.loginAt(endpoint, this.#login) ?? '') && !trust.changeAt(endpoint)
    const mayBeImpostor = this.isDoubted || (this.#stage === 'plaintext' && trust.changeAt(endpoint) !== undefined)
    return mayBeImpostor && access.needsTrust ? changedError(endpoint) : null
  }
}

/** For a login that the address itself asks for without TLS. Nothing is remembered of it. */
export const plaintextAttempt = (connection: MemberConnection): Attempt =>
  new Attempt(connection, new TlsTrust(), '', false)

/** Logs in with TLS if the member offers it. A login that has never been accepted over TLS may fall back once. */
export async function negotiate<Value extends { close(): void }>(
  connection: MemberConnection,
  logIn: (attempt: Attempt) => Promise<Value>,
  { login = connection.access.auth?.user ?? '', rejectsTls }: NegotiationOptions = {},
): Promise<Value> {
  const { endpoint, access } = connection
  const { trust = new TlsTrust() } = access
  const attemptWith = (asksForTls: boolean): Attempt => new Attempt(connection, trust, login, asksForTls)
  if (!hasNoTlsMode(access)) return logIn(attemptWith(access.tls !== null))

  async function run(attempt: Attempt): Promise<Value> {
    const value = await logIn(attempt)
    const refusal = attempt.onLoggedIn()
    if (refusal === null) return value
    value.close()
    throw refusal
  }

  // After a failure the member may have been restarted or reconfigured, so TLS is tried again.
  if (trust.skipsTls(endpoint, login))
    return run(attemptWith(false)).catch((error: unknown) => {
      trust.setSkipsTls(endpoint, login, false)
      throw error
    })
  const first = attemptWith(true)
  return run(first).catch(async (error: unknown) => {
    if (error instanceof UntrustedError) throw error
    if (!first.mayFallBack(rejectsTls?.(error) === true)) throw first.onFailed(error)
    const value = await run(attemptWith(false)).catch((second: unknown) => {
      // If both ways turn the login away, the one that should work is TLS.
      const isRejected = !(second instanceof UntrustedError) && rejectsTls?.(second)
      throw isRejected && !first.isInHandshake ? first.onFailed(error) : second
    })
    trust.onLogin(endpoint, login, 'plaintext')
    trust.setSkipsTls(endpoint, login, true)
    return value
  })
}
