/** One connection attempt to a host, and the resulting connection. Hops form a chain through the jump hosts. */
import { localize, t, type Failure, type Result } from '#core/base'
import type { SshErrorCode, SshRouteFailure } from '#contract/ssh-connection'
import type { Connection } from './connection'
import { awaitWithin } from './timeout'

export type ConnectResult = Result<Connection, SshErrorCode>

const HINT = t`Check that the host is running, and that you are on the right network or VPN.`

export class Hop {
  readonly result: Promise<ConnectResult>
  /** The hop to the jump host. Also null if the system's `ssh` handles the jumps itself. */
  jumpHop: Hop | null = null
  private readonly name: string
  private connection: Connection | null = null
  private pendingPing: Promise<boolean> | null = null
  /** Why the connection failed or closed. */
  private failure: Failure<SshErrorCode> | null = null
  /**
   * The root cause of that failure, determined once: a jump host that has recovered remains the cause until the next
   * attempt.
   */
  private cause: SshRouteFailure | null = null

  constructor(name: string, open: (hop: Hop) => Promise<ConnectResult>) {
    this.name = name
    this.result = open(this).then((result) => {
      if (result.ok) {
        this.connection = result.value
        result.value.onClose((why) => void (this.failure = why))
      } else this.failure = result.error
      return result
    })
  }

  get isOpen(): boolean {
    return this.connection !== null && this.failure === null
  }

  /**
   * Returns the first failing hop on the route, or null if the host responds within `ms`. Opens and closes no
   * connection.
   */
  async findBreak(ms: number): Promise<SshRouteFailure | null> {
    if (this.cause !== null) return this.cause
    const [upstreamBreak, isResponding] = await Promise.all([this.jumpHop?.findBreak(ms), this.respondsWithin(ms)])
    if (isResponding) return null
    const found = upstreamBreak ?? { host: this.name, ...(this.failure ?? this.noResponseFailure()) }
    if (this.failure !== null) this.cause = found
    return found
  }

  private noResponseFailure(): Failure<SshErrorCode> {
    const message =
      this.connection === null ? t`${this.name} has not responded yet.` : t`${this.name} is not responding over SSH.`
    return { code: 'not-reached', ...localize({ message, hint: HINT }) }
  }

  /** At most one ping is in flight. */
  private async respondsWithin(ms: number): Promise<boolean> {
    if (this.connection === null || this.failure !== null) return false
    this.pendingPing ??= this.connection.ping().finally(() => void (this.pendingPing = null))
    return (await awaitWithin(this.pendingPing, ms)) === true
  }
}
