/**
 * Whether the keeper on a host can be heard right now. Only then does the silence of a member say anything about the
 * member.
 */
import type { Failure } from '../../../../core/base'
import type { KeeperContract } from '../../../../contract/keeper'
import type { RouteBreak } from '../../../../contract/reach'
import type { ClientOf } from '../../../../wire/client'
import { within } from '../../../ssh'
import type { Route } from '../host'

/** A request that keepers of every version answer from memory, with nothing. */
const PING = { name: 'ping', afterMs: 0 } as const

export class KeeperRoute implements Route {
  connectedAtMs = -Infinity
  private readonly host: string
  private readonly findSshBreak: Route['findBreak']
  private client: ClientOf<KeeperContract> | null = null
  private ping: Promise<boolean> | null = null

  constructor(host: string, findSshBreak: Route['findBreak']) {
    this.host = host
    this.findSshBreak = findSshBreak
  }

  follow(client: ClientOf<KeeperContract>): void {
    this.client = client
    client.onState((state) => void (state === 'connected' && (this.connectedAtMs = performance.now())))
  }

  async findBreak(ms: number): Promise<RouteBreak | null> {
    const answered = this.answers()
    // Usually the keeper answers at once, and SSH is not asked.
    if (await within(answered, ms / 3)) return null
    const [found, isAnswered] = await Promise.all([this.findSshBreak((2 * ms) / 3), within(answered, (2 * ms) / 3)])
    return isAnswered ? null : (found ?? { ...this.failure(), code: 'not-reached', host: this.host })
  }

  private failure(): Failure {
    return this.client?.failure ?? { code: 'not-reached', message: `Quorate's keeper on ${this.host} does not answer.` }
  }

  private answers(): Promise<boolean> {
    if (this.client?.state !== 'connected') return Promise.resolve(false)
    this.ping ??= this.client.call('agent.backlog', PING).then((reply) => {
      this.ping = null
      return reply.ok || !['disconnected', 'too-large'].includes(reply.error.code)
    })
    return this.ping
  }
}
