/**
 * As much of the text protocol of NATS as a request takes:
 * https://docs.nats.io/reference/reference-protocols/nats-protocol
 */
import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import * as v from 'valibot'
import type { Line } from '../line'
import { plainToTls, tlsToPlain, tooLarge, TroubleError, wrongPassword } from '../trouble'
import { infoSchema, type Info } from './answers'
import { NATS } from './description'

const CONTROL_LINE_BYTES_MAX = 64 * 1024
const END = '\r\n'
const MESSAGE = /^(H?)MSG +(\S+)(?: +\S+){1,3} +(\d{1,12})$/

export class Wire {
  /** What the server says first. */
  readonly info: Promise<Info>
  /** The server has announced that it shuts down. It tells only clients that were connected before. */
  isLameDuck = false
  readonly #line: Line
  readonly #inbox = `_INBOX.${randomUUID()}`
  /** By what is waited for: `INFO`, `TLS`, `PONG`, or the subject of a reply. */
  readonly #waiting = new Map<
    string,
    { readonly resolve: (text: string | null) => void; readonly reject: (error: Error) => void }
  >()
  #socket: Socket
  #failure: Error | null = null
  #parts: Buffer[] = []
  #bytes = 0
  /** The message whose payload comes next. One with headers only says that nobody listens. */
  #message: { readonly subject: string; readonly bytes: number; readonly hasHeaders: boolean } | null = null
  #requests = 0
  /**
   * One answer does for all pings that came together. Else a server that reads nothing could pile up millions of
   * answers here.
   */
  #owesPong = false

  constructor(line: Line) {
    this.#line = line
    this.#socket = this.#listenTo(line.plain())
    this.info = this.#waitFor('INFO').then((text) => v.parse(infoSchema, JSON.parse(text ?? '')))
  }

  /** Agrees on TLS before any password is sent. */
  async secure({ tls_required: isRequired = false, tls_available: isOffered = false }: Info): Promise<void> {
    const { endpoint, tlsOptions } = this.#line
    if (tlsOptions === null && isRequired) throw new TroubleError(plainToTls(endpoint, NATS))
    if (tlsOptions === null) return
    if (!isRequired && !isOffered) throw new TroubleError(tlsToPlain(endpoint, NATS))
    this.#socket = this.#listenTo(this.#line.secure(this.#socket)).once('secureConnect', () => {
      this.#settle('TLS', '')
    })
    await this.#waitFor('TLS')
  }

  async logIn(): Promise<void> {
    const { auth } = this.#line.access
    const options = {
      name: 'quorate',
      verbose: false,
      protocol: 1,
      headers: true,
      no_responders: true,
      ...(auth && { user: auth.user, pass: auth.password }),
    }
    this.#socket.write(`CONNECT ${JSON.stringify(options)}${END}SUB ${this.#inbox}.* 1${END}`)
    await this.ping()
  }

  async ping(): Promise<void> {
    this.#socket.write(`PING${END}`)
    await this.#waitFor('PONG')
  }

  /** Returns null if nobody in the user's account answers the subject, or the user may not ask. */
  request(subject: string, body: string): Promise<string | null> {
    const reply = `${this.#inbox}.${(this.#requests += 1)}`
    this.#socket.write(`PUB ${subject} ${reply} ${Buffer.byteLength(body)}${END}${body}${END}`)
    return this.#waitFor(reply)
  }

  close(): void {
    this.#fail(new Error('the connection is closed'))
  }

  #waitFor(key: string): Promise<string | null> {
    return this.#failure === null
      ? new Promise((resolve, reject) => {
          this.#waiting.set(key, { resolve, reject })
        })
      : Promise.reject(this.#failure)
  }

  #settle(key: string, text: string | null): void {
    this.#waiting.get(key)?.resolve(text)
    this.#waiting.delete(key)
  }

  #fail(error: Error): void {
    this.#failure ??= error
    for (const { reject } of this.#waiting.values()) reject(this.#failure)
    this.#waiting.clear()
    this.#socket.destroy()
  }

  #listenTo(socket: Socket): Socket {
    return socket
      .on('data', (part: Buffer) => {
        this.#take(part)
      })
      .on('error', (error) => {
        this.#fail(error)
      })
      .on('close', () => {
        if (socket === this.#socket) this.#fail(new Error('the connection ended before the answer did'))
      })
  }

  #take(part: Buffer): void {
    this.#parts.push(part)
    this.#bytes += part.length
    if (this.#message !== null && this.#bytes < this.#message.bytes + END.length) return
    let rest = Buffer.concat(this.#parts)
    while (this.#failure === null) {
      const message = this.#message
      const end = message?.bytes ?? rest.indexOf(END)
      if (end < 0 || rest.length < end + END.length) break
      const text = rest.toString('utf8', 0, end)
      rest = rest.subarray(end + END.length)
      this.#message = null
      if (message === null) this.#follow(text)
      else this.#settle(message.subject, message.hasHeaders ? null : text)
    }
    if (this.#message === null && rest.length > CONTROL_LINE_BYTES_MAX)
      this.#fail(new TroubleError(tooLarge(this.#line.endpoint, CONTROL_LINE_BYTES_MAX)))
    if (this.#owesPong) this.#socket.write(`PONG${END}`)
    this.#owesPong = false
    this.#parts = [rest]
    this.#bytes = rest.length
  }

  #takeInfo(text: string): void {
    this.isLameDuck ||= /"ldm":\s*true/.test(text)
    this.#settle('INFO', text)
  }

  #follow(control: string): void {
    const { endpoint, access, answerBytesMax } = this.#line
    const [, headers, subject, bytes] = MESSAGE.exec(control) ?? []
    if (Number(bytes) > answerBytesMax) this.#fail(new TroubleError(tooLarge(endpoint, answerBytesMax)))
    else if (subject !== undefined) this.#message = { subject, bytes: Number(bytes), hasHeaders: headers === 'H' }
    else if (control.startsWith('INFO ')) this.#takeInfo(control.slice('INFO '.length))
    else if (control === 'PING') this.#owesPong = true
    else if (control === 'PONG') this.#settle('PONG', '')
    else if (control.startsWith("-ERR 'Permissions Violation"))
      for (const key of this.#waiting.keys()) this.#settle(key, null)
    else if (/^-ERR '(Authorization Violation|.*Authentication (Expired|Revoked))/.test(control))
      this.#fail(new TroubleError(wrongPassword(endpoint, access.auth)))
    else if (control !== '+OK')
      this.#fail(new Error(`it says ${JSON.stringify(control.slice(0, 60).replace(/[^\x20-\x7e]/g, '.'))}`))
  }
}
