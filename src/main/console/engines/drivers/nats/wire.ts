/**
 * The subset of the NATS client protocol that request-reply needs:
 * https://docs.nats.io/reference/reference-protocols/nats-protocol
 */
import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import type { MemberConnection } from '../../connection/member-connection'
import {
  tlsRequiredError,
  tlsNotSupportedError,
  responseTooLargeError,
  connectionError,
  DriverError,
  authFailedError,
} from '../../connection/errors'
import { negotiate, type Attempt } from '../../connection/negotiation'
import { ANY_USER, hasNoTlsMode } from '../../connection/tls-mode'
import { infoSchema, type ServerInfo } from './responses'
import { IDENTITY } from './identity'

const CONTROL_LINE_BYTES_MAX = 64 * 1024
const CRLF = '\r\n'
const MESSAGE = /^(H?)MSG +(\S+)(?: +\S+){1,3} +(\d{1,12})$/

const connectionLimitError = (endpoint: string, isOfAccount: boolean): DriverError =>
  new DriverError({
    ...connectionError(
      'bad-answer',
      'unknown',
      'status',
      t`${endpoint} is rejecting new connections: max_connections has been reached.`,
      t`Specify the server’s monitoring port, where /connz lists the clients, or raise max_connections.`,
    ),
    // Either it is the system account's limit, or VARZ shows it.
    isOwnLimit: true,
    ...(!isOfAccount && { rejectsClients: true }),
  })

export class Wire {
  /** The server's initial INFO message. */
  readonly info: Promise<ServerInfo>
  /** True once the server has announced its shutdown. It notifies only clients that were already connected. */
  isLameDuck = false
  readonly #isTlsFirst: boolean
  readonly #connection: MemberConnection
  readonly #inbox = `_INBOX.${randomUUID()}`
  /** Keyed by the awaited event: `INFO`, `TLS`, `PONG`, or a reply subject. */
  readonly #pending = new Map<
    string,
    {
      readonly subject: string
      readonly resolve: (text: string | null) => void
      readonly reject: (error: Error) => void
    }
  >()
  #socket: Socket
  #failure: Error | null = null
  #chunks: Buffer[] = []
  #bytes = 0
  /** The message whose payload comes next. One with headers only means "no responders". */
  #message: { readonly subject: string; readonly bytes: number; readonly hasHeaders: boolean } | null = null
  #requests = 0
  /**
   * One PONG covers all PINGs that arrived together. Otherwise a server that never reads could queue millions of PONGs
   * here.
   */
  #isPongPending = false

  constructor(connection: MemberConnection, isTlsFirst: boolean) {
    this.#isTlsFirst = isTlsFirst
    this.#connection = connection
    this.#socket = this.#attachListeners(isTlsFirst ? connection.openSocket() : connection.openPlainSocket())
    this.info = this.#waitFor('INFO').then((text) => v.parse(infoSchema, JSON.parse(text ?? '')))
  }

  /** Applies a stated TLS mode, before any password is sent. Without one, the login negotiates TLS. */
  async upgradeToTls({
    tls_required: isRequired = false,
    tls_available: isOffered = false,
  }: ServerInfo): Promise<void> {
    const { endpoint, tlsOptions, access } = this.#connection
    if (hasNoTlsMode(access)) return
    if (tlsOptions === null && isRequired) throw new DriverError(tlsRequiredError(endpoint, IDENTITY))
    if (tlsOptions === null || this.#isTlsFirst) return
    if (!isRequired && !isOffered) throw new DriverError(tlsNotSupportedError(endpoint, IDENTITY))
    this.#socket = this.#attachListeners(this.#connection.upgradeToTls(this.#socket)).once('secureConnect', () => {
      this.#resolvePending('TLS', '')
    })
    await this.#waitFor('TLS')
  }

  async logIn(): Promise<void> {
    if (!hasNoTlsMode(this.#connection.access)) return this.#sendLogin()
    // With TLS 1.3, a demand for a client certificate shows only after the handshake.
    const rejectsTls = (error: unknown): boolean => !(error instanceof DriverError)
    await negotiate(this.#connection, (attempt) => this.#attemptLogin(attempt), { login: ANY_USER, rejectsTls })
  }

  async #attemptLogin(attempt: Attempt): Promise<this> {
    const { tls_required: isRequired, tls_available: isOffered } = await this.info
    if (this.#socket instanceof TLSSocket) await this.#reconnect()
    if (attempt.asksForTls && (isRequired || isOffered)) {
      const secure = this.#connection.upgradeToTls(this.#socket)
      this.#socket = this.#attachListeners(secure)
      await attempt.secure(secure)
    } else if (isRequired) throw new DriverError(tlsRequiredError(this.#connection.endpoint, IDENTITY))
    else if (attempt.asksForTls) attempt.onDeclined()
    if (this.#connection.access.auth?.password) attempt.assertMayRevealPassword()
    await this.#sendLogin()
    return this
  }

  async #reconnect(): Promise<void> {
    this.close()
    this.#failure = null
    this.#socket = this.#attachListeners(this.#connection.openPlainSocket())
    await this.#waitFor('INFO')
  }

  async #sendLogin(): Promise<void> {
    const { auth } = this.#connection.access
    const options = {
      name: 'quorate',
      verbose: false,
      protocol: 1,
      headers: true,
      no_responders: true,
      ...(auth && { user: auth.user, pass: auth.password }),
    }
    this.#socket.write(`CONNECT ${JSON.stringify(options)}${CRLF}SUB ${this.#inbox}.* 1${CRLF}`)
    await this.ping()
  }

  async ping(): Promise<void> {
    this.#socket.write(`PING${CRLF}`)
    await this.#waitFor('PONG')
  }

  async request(subject: string, body: string): Promise<string | null> {
    const reply = `${this.#inbox}.${(this.#requests += 1)}`
    this.#socket.write(`PUB ${subject} ${reply} ${Buffer.byteLength(body)}${CRLF}${body}${CRLF}`)
    return this.#waitFor(reply, subject)
  }

  close(): void {
    this.#fail(new TextError(t`the connection is closed`))
  }

  #waitFor(key: string, subject = ''): Promise<string | null> {
    return this.#failure === null
      ? new Promise((resolve, reject) => {
          this.#pending.set(key, { subject, resolve, reject })
        })
      : Promise.reject(this.#failure)
  }

  #resolvePending(key: string, text: string | null): void {
    this.#pending.get(key)?.resolve(text)
    this.#pending.delete(key)
  }

  #fail(error: Error): void {
    this.#failure ??= error
    for (const { reject } of this.#pending.values()) reject(this.#failure)
    this.#pending.clear()
    this.#socket.destroy()
  }

  #attachListeners(socket: Socket): Socket {
    return socket
      .on('data', (chunk: Buffer) => {
        this.#handleData(chunk)
      })
      .on('error', (error) => {
        if (socket === this.#socket) this.#fail(error)
      })
      .on('close', () => {
        if (socket === this.#socket)
          this.#fail(new TextError(t`the connection closed before the response was complete`))
      })
  }

  #handleData(chunk: Buffer): void {
    this.#chunks.push(chunk)
    this.#bytes += chunk.length
    if (this.#message !== null && this.#bytes < this.#message.bytes + CRLF.length) return
    let rest = Buffer.concat(this.#chunks)
    while (this.#failure === null) {
      const message = this.#message
      const end = message?.bytes ?? rest.indexOf(CRLF)
      if (end < 0 || rest.length < end + CRLF.length) break
      const text = rest.toString('utf8', 0, end)
      rest = rest.subarray(end + CRLF.length)
      this.#message = null
      if (message === null) this.#handleControlLine(text)
      else this.#resolvePending(message.subject, message.hasHeaders ? null : text)
    }
    if (this.#message === null && rest.length > CONTROL_LINE_BYTES_MAX)
      this.#fail(new DriverError(responseTooLargeError(this.#connection.endpoint, CONTROL_LINE_BYTES_MAX)))
    if (this.#isPongPending) this.#socket.write(`PONG${CRLF}`)
    this.#isPongPending = false
    this.#chunks = [rest]
    this.#bytes = rest.length
  }

  #handleInfo(text: string): void {
    this.isLameDuck ||= /"ldm":\s*true/.test(text)
    this.#resolvePending('INFO', text)
  }

  /** The server denies requests in order. If it names none of them, the inbox is denied, and none gets a reply. */
  #handleDenial(control: string): void {
    const [denied] = [...this.#pending].find(([, { subject }]) => control.includes(`"${subject}"`)) ?? []
    for (const key of denied === undefined ? this.#pending.keys() : [denied]) this.#resolvePending(key, null)
  }

  #handleControlLine(control: string): void {
    const { endpoint, access, responseBytesMax } = this.#connection
    const [, headers, subject, bytes] = MESSAGE.exec(control) ?? []
    if (Number(bytes) > responseBytesMax) this.#fail(new DriverError(responseTooLargeError(endpoint, responseBytesMax)))
    else if (subject !== undefined) this.#message = { subject, bytes: Number(bytes), hasHeaders: headers === 'H' }
    else if (control.startsWith('INFO ')) this.#handleInfo(control.slice('INFO '.length))
    else if (control === 'PING') this.#isPongPending = true
    else if (control === 'PONG') this.#resolvePending('PONG', '')
    else if (control.startsWith("-ERR 'Permissions Violation")) this.#handleDenial(control)
    else if (/^-ERR 'maximum .*connections exceeded/i.test(control))
      this.#fail(connectionLimitError(endpoint, /account/i.test(control)))
    else if (/^-ERR '(Authorization Violation|.*Authentication (Expired|Revoked))/.test(control))
      this.#fail(new DriverError(authFailedError(endpoint, access.auth)))
    else if (control !== '+OK')
      this.#fail(new TextError(t`it sent ${JSON.stringify(control.slice(0, 60).replace(/[^\x20-\x7e]/g, '.'))}`))
  }
}
