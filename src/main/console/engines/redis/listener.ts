/**
 * Listens on a server for the hellos of its sentinels: nothing else there tells where they are, or the configuration
 * epoch.
 */
import { MEMBERS_MAX } from '../limits'
import { helloOf, type Heard, type Hello } from './sentinel'

export const HELLO_CHANNEL = '__sentinel__:hello'
/** Each sentinel says hello every 2 s. */
const FIRST_HELLO_MS_MAX = 3_000

export class Listener {
  readonly #master: string | undefined
  readonly #hellos = new Map<string, Hello>()
  readonly #news = new Set<string>()
  #first: Promise<void> | null = null
  #endWait = (): void => undefined
  #hasWaited = false

  /** `master` undefined: hellos about any primary count. */
  constructor(master: string | undefined) {
    this.#master = master
  }

  hear(message: string): void {
    const hello = helloOf(message)
    if (
      hello === null ||
      hello.master !== (this.#master ?? hello.master) ||
      (this.#hellos.size >= MEMBERS_MAX && !this.#hellos.has(hello.address))
    )
      return
    this.#hellos.set(hello.address, hello)
    this.#news.add(hello.address)
    this.stopWaiting()
  }

  /** After this, nothing that was heard so far is news. */
  take(): Pick<Heard, 'hellos' | 'news'> {
    const hellos = [...this.#hellos.values()]
    return { hellos, news: hellos.filter(({ address }) => this.#news.delete(address)) }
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
