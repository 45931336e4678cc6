/** A cluster on a bed, as its administrator and its applications reach it. Quorate has no part in this. */
import type { Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import type { Store, WriteConnection } from '../integration/engines/support/operations-writer'
import { until } from '../integration/support/until'
import type { Bed } from './bed'
import { MEMBERS, type Engine, type Query } from './engine'
import type { Host } from './host'

export const PATIENCE_MS = 90_000
/** Of a login or a statement. */
export const TIMEOUT_MS = { admin: 30_000, app: 2_000 }
/** A client tries the next address as well once one has been silent for this long. */
const STAGGER_MS = 250

export interface Session {
  readonly query: Query
  close(): void
}

export interface SessionOptions {
  readonly port?: number | undefined
  /** Default: the switch, which no fault of a link affects. */
  readonly from?: Host
  readonly as?: 'admin' | 'app'
  /** A statement that takes longer closes the session. */
  readonly timeoutMs?: number
}

/** A login or a statement that takes longer than `timeoutMs` closes the socket. */
export async function logInOver(
  socket: Socket,
  peer: string,
  logIn: () => Promise<Query>,
  timeoutMs: number,
): Promise<Session> {
  const close = (): void => void socket.destroy()
  const closed = new Promise<never>((_, reject) =>
    socket.once('close', () => reject(new Error(`${peer} refused, closed or timed out.`))),
  )
  function bounded<Value>(work: Promise<Value>): Promise<Value> {
    const timer = setTimeout(close, timeoutMs)
    return Promise.race([work, closed]).finally(() => clearTimeout(timer))
  }
  try {
    const query = await bounded(logIn())
    return { query: (statement) => bounded(query(statement)), close }
  } catch (error) {
    close()
    throw error
  }
}

export class Database {
  readonly bed: Bed
  readonly engine: Engine
  readonly #members: readonly string[]

  /** `members` are the names of their hosts. */
  constructor(bed: Bed, engine: Engine, members: readonly string[] = MEMBERS) {
    this.#members = members
    this.bed = bed
    this.engine = engine
  }

  get hosts(): Host[] {
    return this.#members.map((member) => this.bed.host(member))
  }

  endpoint(member: string, port = this.engine.apiPort ?? this.engine.port): string {
    return `${this.bed.host(member).address}:${port}`
  }

  /** What Quorate calls a member depends on its engine. */
  namesOf(member: string): string[] {
    return [member, this.bed.host(member).address, this.endpoint(member), ...(this.engine.otherNames?.(member) ?? [])]
  }

  /** Of all members, with commas. */
  endpoints(port?: number): string {
    return this.#members.map((member) => this.endpoint(member, port)).join()
  }

  async open(
    name: string,
    { port = this.engine.port, from = this.bed.switch, as = 'admin', timeoutMs = TIMEOUT_MS[as] }: SessionOptions = {},
  ): Promise<Session> {
    const socket = await from.dial(this.bed.host(name).address, port)
    return logInOver(socket, `${name}:${port}`, () => this.engine.logIn(socket, as), timeoutMs)
  }

  async inSession<Value>(
    member: string,
    options: SessionOptions,
    work: (query: Query) => Promise<Value>,
  ): Promise<Value> {
    const { query, close } = await this.open(member, options)
    return work(query).finally(close)
  }

  query(member: string, statement: string, port?: number): Promise<string> {
    return this.inSession(member, { port }, (query) => query(statement))
  }

  /** Repeats a statement until its result matches. */
  async until(member: string, statement: string, pattern: RegExp, port?: number): Promise<void> {
    let last: unknown
    const matches = async (): Promise<boolean> => {
      last = await this.query(member, statement, port).catch((error: unknown) => error)
      return typeof last === 'string' && pattern.test(last)
    }
    await until(`${String(pattern)} from ${statement} on ${member}`, PATIENCE_MS, matches, () => String(last))
  }

  /** The members that respond, and claim to be the primary. */
  async claimants(): Promise<string[]> {
    const claims = this.#members.map((member) =>
      this.inSession(member, { as: 'app' }, (query) => this.engine.identify(query, this)).catch(() => null),
    )
    return (await Promise.all(claims)).flatMap((claim) => (claim?.isPrimary ? claim.member : []))
  }

  /** Waits for the claimant that most sentinels name, or without sentinels for an only claimant. */
  primary(): Promise<string> {
    return until('one primary', PATIENCE_MS, async () => {
      const claimants = await this.claimants()
      if (!this.engine.lookUp) return claimants.length === 1 && claimants[0]
      const named = await Promise.all(
        this.#members.map(async (member) => this.engine.lookUp?.(this, member, this.bed.switch).catch(() => null)),
      )
      return claimants.find((member) => named.filter((each) => each === member).length > this.#members.length / 2)
    })
  }

  keysOn(member: string): Promise<string[]> {
    return this.inSession(member, {}, (query) => this.engine.keys(query))
  }

  /** The application, through this port of its own host, or else as the engine's usual client. */
  store(routePort?: number): Store {
    return {
      connect: () => (routePort === undefined ? this.#connectToPrimary() : this.#connect('app', routePort)),
      readAll: async () => this.keysOn(await this.primary()),
    }
  }

  async #connect(name: string, port?: number): Promise<WriteConnection & { readonly isPrimary: boolean }> {
    const { query, close } = await this.open(name, { port, from: this.bed.host('app'), as: 'app' })
    try {
      return { ...(await this.engine.identify(query, this)), write: (key) => this.engine.write(query, key), close }
    } catch (error) {
      close()
      throw error
    }
  }

  /** Takes the first primary in the order of the addresses, as libpq, connectors and Sentinel's clients do. */
  async #connectToPrimary(): Promise<WriteConnection> {
    let found: WriteConnection | undefined
    const attempt = async (member: string): Promise<WriteConnection> => {
      const connection = await this.#connect((await this.engine.lookUp?.(this, member, this.bed.host('app'))) ?? member)
      if (connection.isPrimary && found === undefined) return (found = connection)
      connection.close()
      throw new Error(`${connection.member} is not the primary.`)
    }
    const attempts: Promise<WriteConnection>[] = []
    // The sentinel on n1 is asked last: cut off with its primary, it would make this client a lax yardstick.
    for (const member of this.engine.lookUp ? this.#members.toReversed() : this.#members) {
      if (found !== undefined) break
      attempts.push(attempt(member))
      await Promise.race([attempts.at(-1), delay(STAGGER_MS)]).catch(() => undefined)
    }
    return Promise.any(attempts)
  }
}
