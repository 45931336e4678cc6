/** A connection that stays open, and closes with its `MemberConnection`. */
import { PassThrough } from 'node:stream'
import type { MemberConnection } from '#console/engines/connection/member-connection'
import type { Deck, Exchange, Listener } from '../deck'

export function unreachable(): never {
  throw Object.assign(new Error('not recorded'), { code: 'EHOSTUNREACH' })
}

export class Session<Wire> {
  readonly peer: string
  /** The real client. Undefined in a replay. */
  wire: Wire | undefined
  readonly #deck: Deck
  /** Stands in for the socket, through which the member connection closes a session and learns of its loss. */
  readonly #socket = new PassThrough()
  readonly #pending = new Set<(error: Error) => void>()
  readonly #isRejection: (error: unknown) => boolean

  /** `isRejection` tells an error reply from a failure of the connection. */
  constructor(deck: Deck, protocol: string, transport: MemberConnection, isRejection = (_error: unknown) => false) {
    this.peer = `${protocol} ${transport.endpoint}`
    this.#deck = deck
    this.#isRejection = isRejection
    transport.trackSocket(this.#socket).once('close', () => this.#pending.forEach((reject) => reject(this.failure)))
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed
  }

  async connect(
    open: () => Promise<Wire>,
    onPush?: Listener['onPush'],
    concernsLogin?: Exchange<void>['concernsLogin'],
  ): Promise<void> {
    await this.#exchange({
      request: '(connect)',
      role: 'connect',
      concernsLogin,
      send: async () => void (this.wire = await open()),
      unavailable: unreachable,
    })
    const stop = this.#deck.listen?.(this.peer, { onLost: (error) => this.#socket.destroy(error), onPush })
    if (stop) this.#socket.once('close', stop)
  }

  request<Reply>(send: (wire: Wire) => Promise<Reply>, rest: Omit<Exchange<Reply>, 'peer' | 'send'>): Promise<Reply> {
    return this.#exchange({ ...rest, role: 'session', send: () => send(this.wire as Wire) })
  }

  /** Sends a request that connects by itself, and closes the session. */
  requestOnce<Reply>(exchange: Omit<Exchange<Reply>, 'peer'>): Promise<Reply> {
    return this.#exchange(exchange).finally(() => this.close())
  }

  close(): void {
    this.#socket.destroy()
  }

  get failure(): Error {
    return this.#socket.errored ?? new Error('the connection is closed')
  }

  #exchange<Reply>(exchange: Omit<Exchange<Reply>, 'peer'>): Promise<Reply> {
    return this.#whileOpen(() =>
      this.#deck.exchange({
        ...exchange,
        peer: this.peer,
        send: () => this.#whileOpen(exchange.send),
        outcomeOf: (error) => {
          if (!this.isOpen) return 'unanswered'
          if (exchange.outcomeOf) return exchange.outcomeOf(error)
          return exchange.role === 'connect' || this.#isRejection(error) ? 'rejected' : 'broken'
        },
      }),
    )
  }

  #whileOpen<Value>(work: () => Promise<Value>): Promise<Value> {
    if (!this.isOpen) return Promise.reject(this.failure)
    return new Promise((resolve, reject) => {
      this.#pending.add(reject)
      void work()
        .then(resolve, reject)
        .then(() => this.#pending.delete(reject))
    })
  }
}
