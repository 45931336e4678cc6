/** One attempt to connect to a host, and the connection that comes of it. Hops form a chain through the jump hosts. */
import type { Failure, Result } from '../../core/base'
import type { ReachCode, RouteBreak } from '../../contract/reach'
import type { Connection } from './connection'
import { within } from './within'

export type Reached = Result<Connection, ReachCode>

const HINT = 'Check that it runs, and that you are in the right network or VPN.'

export class Hop {
  readonly reached: Promise<Reached>
  /** The jump host. Null also where the system's `ssh` makes the jumps itself. */
  before: Hop | null = null
  private readonly name: string
  private connection: Connection | null = null
  private ping: Promise<boolean> | null = null
  /** Why it failed or ended. */
  private failure: Failure<ReachCode> | null = null
  /** The cause of that failure, found once: a jump host that is back stays the cause until the next attempt. */
  private cause: RouteBreak | null = null

  constructor(name: string, open: (hop: Hop) => Promise<Reached>) {
    this.name = name
    this.reached = open(this).then((reached) => {
      if (reached.ok) {
        this.connection = reached.value
        reached.value.onClose((why) => void (this.failure = why))
      } else this.failure = reached.error
      return reached
    })
  }

  get isOpen(): boolean {
    return this.connection !== null && this.failure === null
  }

  /** Returns null if the host answers within `ms`. Opens and ends no connection. */
  async findBreak(ms: number): Promise<RouteBreak | null> {
    if (this.cause !== null) return this.cause
    const [earlier, answers] = await Promise.all([this.before?.findBreak(ms), this.answers(ms)])
    if (answers) return null
    const found = earlier ?? { host: this.name, ...(this.failure ?? this.silence()) }
    if (this.failure !== null) this.cause = found
    return found
  }

  private silence(): Failure<ReachCode> {
    const message =
      this.connection === null ? `${this.name} has not answered yet.` : `${this.name} does not answer over SSH.`
    return { code: 'not-reached', message, hint: HINT }
  }

  /** At most one ping is in flight. */
  private async answers(ms: number): Promise<boolean> {
    if (this.connection === null || this.failure !== null) return false
    this.ping ??= this.connection.ping().finally(() => void (this.ping = null))
    return (await within(this.ping, ms)) === true
  }
}
