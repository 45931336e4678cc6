/** One life of a client process: the real router, over the real search for leaders. */
import { CONFIGURATION_GROUP, groupOf, isForMembersOnly, reachWhile, Router, run, type Procedure, type Reach } from '../../core/shards'
import { Calls, MEMBER_LIMITS } from '../../runtime/shards'
import { shuffled, streamOf } from '../streams'
import type { ShardCluster } from './cluster'

export class Caller {
  /** Its address, and the number of its life. */
  readonly name: string
  readonly router: Router
  /** Also carries what only members and consoles may send. */
  readonly reach: Reach
  #isAlive = true

  constructor(cluster: ShardCluster, address: string, life = 0) {
    this.name = life === 0 ? address : `${address}.${life}`
    const random = streamOf(cluster.plan.seed, `caller ${this.name}`)
    const everyone = cluster.nodes.map(({ id }) => id)
    const calls: Calls = new Calls({
      nodeId: address, random, limits: MEMBER_LIMITS, nowMs: () => cluster.nowMs, serve: () => undefined, leaderOf: () => null,
      after: (ms, then) => { cluster.call(cluster.nowMs + ms, () => { if (this.#isAlive) then() }) },
      send: (to, group, frame, kind) => { cluster.send(address, to, group, frame, kind) },
      candidatesOf: (group) => {
        const table = group === CONFIGURATION_GROUP ? null : this.router.knownTable
        return shuffled(random, (table && groupOf(table, group)?.members) ?? everyone)
      },
    })
    cluster.clients.set(address, (from, frame) => { if (this.#isAlive) calls.receive(from, frame) })
    this.reach = reachWhile(calls, () => this.#isAlive)
    this.router = new Router({
      ...this.reach,
      ask: (ask, withinMs, done) => {
        if (ask.kind === 'propose' && isForMembersOnly(ask.payload)) calls.after(0, () => { done({ kind: 'failed', code: 'malformed', message: 'Only members may send this.' }) })
        else this.reach.ask(ask, withinMs, done)
      },
    })
  }

  begin(procedure: Procedure<unknown>, done: () => void): void {
    run(procedure, this.reach, done)
  }

  die(): void {
    this.#isAlive = false
  }
}
