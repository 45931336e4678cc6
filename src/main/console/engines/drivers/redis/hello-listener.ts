/**
 * Subscribes to the hello messages of a server's sentinels. Nothing else on the server reports their addresses or the
 * configuration epoch.
 */
import { MEMBERS_MAX } from '../../limits'
import { parseHello, type SentinelHellos, type Hello } from './sentinel'

export const HELLO_CHANNEL = '__sentinel__:hello'
/** Each sentinel publishes a hello every 2 s. */
const FIRST_HELLO_MS_MAX = 3_000
/** A sentinel that has missed three hellos is no longer heard. */
const HEARD_FOR_MS = 7_000

export class HelloListener {
  readonly #master: string | undefined
  readonly #hellos = new Map<string, Hello>()
  readonly #heardAtMs = new Map<string, number>()
  readonly #unreported = new Set<string>()
  readonly #startedAtMs = performance.now()
  #first: Promise<void> | null = null
  #endWait = (): void => undefined
  #hasWaited = false

  /** If `master` is undefined, hellos about any primary are accepted. */
  constructor(master: string | undefined) {
    this.#master = master
  }

  receive(message: string): void {
    const hello = parseHello(message)
    if (
      hello === null ||
      hello.master !== (this.#master ?? hello.master) ||
      (this.#hellos.size >= MEMBERS_MAX && !this.#hellos.has(hello.address))
    )
      return
    this.#hellos.set(hello.address, hello)
    this.#heardAtMs.set(hello.address, performance.now())
    this.#unreported.add(hello.address)
    this.stopWaiting()
  }

  /** Returns all hellos and those received since the last call. */
  drain(): Pick<SentinelHellos, 'hellos' | 'unreported'> {
    const hellos = [...this.#hellos.values()]
    return { hellos, unreported: hellos.filter(({ address }) => this.#unreported.delete(address)) }
  }

  /** True if a sentinel has recently announced this address. A new subscription first has to wait for the hellos. */
  hears(address: string): boolean {
    return performance.now() - (this.#heardAtMs.get(address) ?? this.#startedAtMs) < HEARD_FOR_MS
  }

  /** Resolves at the first hello, or when that is overdue. Null if either has happened. */
  firstHello(): Promise<void> | null {
    return this.#hasWaited
      ? null
      : (this.#first ??= new Promise((resolve) => {
          const timer = setTimeout(() => {
            this.stopWaiting()
          }, FIRST_HELLO_MS_MAX)
          this.#endWait = () => {
            clearTimeout(timer)
            resolve()
          }
        }))
  }

  stopWaiting(): void {
    this.#hasWaited = true
    this.#endWait()
  }
}
