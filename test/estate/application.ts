/** A client that writes to the primary, and logs each attempt. Its log is the truth. */
import type { Database } from '../bed/database'
import { Writer, type Store } from '../integration/engines/support/operations-writer'

const PACE = { clients: 1, writeMs: 100, retryMs: 200, reconnectMs: Infinity }
/** Behind a pooler, clients keep their connections only briefly. */
const POOLED_PACE = { ...PACE, reconnectMs: 1_000 }

/** A write, or a failure to connect. Times are Unix milliseconds. */
export interface Attempt {
  readonly sentMs: number
  readonly endMs: number
  readonly key?: string
  readonly member?: string | undefined
  /** Omitted if the write was acknowledged. */
  readonly error?: string
}

export class Application {
  readonly db: Database
  readonly #proxyPort: number | undefined
  readonly #log: Attempt[] = []
  #writer: Writer | undefined

  /** Without `proxyPort`, which is on its own host, it connects directly and follows the primary. */
  constructor(db: Database, proxyPort?: number) {
    this.db = db
    this.#proxyPort = proxyPort
  }

  /** Resolves once it has written. */
  async start(): Promise<void> {
    const pace = this.#proxyPort === undefined ? PACE : POOLED_PACE
    this.#writer = new Writer({ ...this.db.store(), connect: () => this.#connect() }, pace)
    await this.#writer.untilWriting()
  }

  async stop(): Promise<void> {
    await this.#writer?.stop()
  }

  logSince(fromMs: number): Attempt[] {
    return this.#log.filter(({ sentMs }) => sentMs >= fromMs)
  }

  /** Whether its last attempt was a recent write that succeeded. */
  get isWriting(): boolean {
    const last = this.#log.at(-1)
    return last !== undefined && last.error === undefined && Date.now() - last.endMs < 1_000
  }

  /** Counts the acknowledged writes that the primary lacks. */
  async countLost(log: readonly Attempt[]): Promise<number> {
    const held = new Set(await this.db.store().readAll())
    return log.filter(({ key, error }) => key !== undefined && error === undefined && !held.has(key)).length
  }

  async #connect(): ReturnType<Store['connect']> {
    const connection = await this.#logged({}, () => this.db.store(this.#proxyPort).connect())
    const write = (key: string) => this.#logged({ key, member: connection.member }, () => connection.write(key))
    return { ...connection, write }
  }

  async #logged<Value>(write: Pick<Attempt, 'key' | 'member'>, attempt: () => Promise<Value>): Promise<Value> {
    const sentMs = Date.now()
    try {
      const value = await attempt()
      if (write.key !== undefined) this.#log.push({ ...write, sentMs, endMs: Date.now() })
      return value
    } catch (error) {
      this.#log.push({ ...write, sentMs, endMs: Date.now(), error: String(error) })
      throw error
    }
  }
}
