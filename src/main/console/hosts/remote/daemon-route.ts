/**
 * Checks whether the host daemon is reachable right now. Only then is a missing response evidence against the member
 * itself.
 */
import { localize, t, type Failure } from '#core/base'
import type { HostDaemonContract } from '#contract/host-daemon'
import type { SshRouteFailure } from '#contract/ssh-connection'
import type { ClientOf } from '#wire/client'
import { awaitWithin } from '#main/ssh'
import type { Route } from '../host'

/** A request that every daemon version serves from memory, with an empty result. */
const PING = { name: 'ping', afterMs: 0 } as const

export class DaemonRoute implements Route {
  connectedAtMs = -Infinity
  private readonly host: string
  private readonly findSshBreak: Route['findBreak']
  private client: ClientOf<HostDaemonContract> | null = null
  private ping: Promise<boolean> | null = null
  /** The break of SSH behind each failure of the client. It remains the cause until the client has tried again. */
  private readonly causes = new WeakMap<Failure, SshRouteFailure>()

  constructor(host: string, findSshBreak: Route['findBreak']) {
    this.host = host
    this.findSshBreak = findSshBreak
  }

  attach(client: ClientOf<HostDaemonContract>): void {
    this.client = client
    client.onState((state) => void (state === 'connected' && (this.connectedAtMs = performance.now())))
  }

  async findBreak(ms: number): Promise<SshRouteFailure | null> {
    const responded = this.responds()
    // Usually the daemon responds immediately and SSH need not be checked.
    if (await awaitWithin(responded, ms / 3)) return null
    const [found, hasResponded] = await Promise.all([
      this.findSshBreak((2 * ms) / 3),
      awaitWithin(responded, (2 * ms) / 3),
    ])
    if (hasResponded) return null
    const failure = this.failure()
    if (found !== null) this.causes.set(failure, found)
    return this.causes.get(failure) ?? { ...failure, code: 'not-reached', host: this.host }
  }

  private failure(): Failure {
    return (
      this.client?.failure ?? {
        code: 'not-reached',
        ...localize({
          message:
            this.connectedAtMs === -Infinity
              ? t`The console is connecting to the member’s host.`
              : t`Quorate's host daemon on ${this.host} is not responding.`,
        }),
      }
    )
  }

  private responds(): Promise<boolean> {
    if (this.client?.state !== 'connected') return Promise.resolve(false)
    this.ping ??= this.client.call('agent.backlog', PING).then((reply) => {
      this.ping = null
      return reply.ok || !['disconnected', 'too-large'].includes(reply.error.code)
    })
    return this.ping
  }
}
