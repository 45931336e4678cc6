/** Clients that write numbered keys during an operation. Like a pool, each keeps its connection until a write fails. */
import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { until } from '../../support/until'

/** The waits between two writes of a client and after a failure, and the age at which it replaces its connection. */
const PACE = { clients: 3, writeMs: 5, retryMs: 20, reconnectMs: Infinity }
const PATIENCE_MS = 90_000

export interface WriteConnection {
  /** Whom it leads to, if the store knows. */
  readonly member?: string
  /** Resolves once the engine has acknowledged the write. */
  write(key: string): Promise<unknown>
  /** Must make a write in flight fail. */
  close(): unknown
}

/** An engine as an application uses it. Keys have at most 32 characters of `[0-9a-f-]`. */
export interface Store {
  /** Finds the leader and connects to it, or throws. */
  connect(): Promise<WriteConnection>
  /** Returns all keys that the current leader holds. */
  readAll(): Promise<Iterable<string>>
}

export interface WriteReport {
  readonly acknowledged: number
  /** Acknowledged, and missing on the leader at the end. */
  readonly lost: number
  /** The longest time in which no client had a write acknowledged. */
  readonly longestPauseMs: number
}

export interface Write {
  readonly key: string
  readonly member: string | undefined
  /** When it was acknowledged, by `performance.now()`. */
  readonly atMs: number
}

export class Writer {
  readonly writes: Write[] = []
  readonly #store: Store
  readonly #pace: typeof PACE
  readonly #connections = new Set<WriteConnection>()
  /** By client: when its last acknowledged write was sent. */
  readonly #sentAtMs: number[]
  readonly #clients: Promise<unknown>
  #lastAcknowledgedAtMs = Infinity
  #longestPauseMs = 0
  #lastError: unknown
  #isStopped = false

  /** Resolves once every client has written. It stops with the test at the latest. */
  static async start(store: Store): Promise<Writer> {
    const writer = new Writer(store)
    onTestFinished(() => writer.stop())
    await writer.untilWriting()
    return writer
  }

  /** It writes until `stop` or `finish`. */
  constructor(store: Store, pace = PACE) {
    this.#store = store
    this.#pace = pace
    this.#sentAtMs = Array.from({ length: pace.clients }, () => 0)
    this.#clients = Promise.all(this.#sentAtMs.map((_, client) => this.#run(client)))
  }

  /** Waits until every client has had a write acknowledged that it sent after this call. */
  async untilWriting(): Promise<void> {
    const sinceMs = performance.now()
    await until('writes', PATIENCE_MS, () => this.#sentAtMs.every((atMs) => atMs > sinceMs)).catch(() => {
      throw new Error('Not every client can write.', { cause: this.#lastError })
    })
  }

  /** Waits until `count` further writes have been acknowledged. */
  async untilWritten(count: number): Promise<void> {
    const total = this.writes.length + count
    await until('further writes', PATIENCE_MS, () => this.writes.length >= total)
  }

  /** Waits until writes succeed, stops, and looks for every acknowledged key. */
  async finish(): Promise<WriteReport> {
    await this.untilWriting()
    await this.stop()
    return this.report(new Set(await this.#store.readAll()))
  }

  report(held: ReadonlySet<string>): WriteReport {
    return {
      acknowledged: this.writes.length,
      lost: this.writes.filter(({ key }) => !held.has(key)).length,
      longestPauseMs: Math.round(this.#longestPauseMs),
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all([...this.#connections].map((connection) => this.#close(connection)))
    await this.#clients
  }

  async #close(connection: WriteConnection): Promise<void> {
    if (this.#connections.delete(connection)) await Promise.allSettled([connection.close()])
  }

  async #run(client: number): Promise<void> {
    const prefix = randomBytes(4).toString('hex')
    let connection: WriteConnection | null = null
    let connectedAtMs = 0
    for (let count = 0; !this.#isStopped; count += 1) {
      try {
        if (connection === null || performance.now() - connectedAtMs > this.#pace.reconnectMs) {
          if (connection !== null) await this.#close(connection)
          this.#connections.add((connection = await this.#store.connect()))
          connectedAtMs = performance.now()
        } else await this.#write(client, connection, `${prefix}-${count}`)
        await delay(this.#pace.writeMs)
      } catch (error) {
        this.#lastError = error
        if (connection !== null) await this.#close(connection)
        connection = null
        await delay(this.#pace.retryMs)
      }
    }
    if (connection !== null) await this.#close(connection)
  }

  async #write(client: number, connection: WriteConnection, key: string): Promise<void> {
    const sentAtMs = performance.now()
    await connection.write(key)
    this.writes.push({ key, member: connection.member, atMs: performance.now() })
    this.#sentAtMs[client] = sentAtMs
    this.#longestPauseMs = Math.max(this.#longestPauseMs, performance.now() - this.#lastAcknowledgedAtMs)
    this.#lastAcknowledgedAtMs = performance.now()
  }
}

/** Runs `work` under a new writer. */
export async function underWriter(store: Store, work: () => Promise<unknown>): Promise<WriteReport> {
  const writer = await Writer.start(store)
  await work()
  return writer.finish()
}
