/** One life of a client process: the real router, over the real search for leaders. */
import { assert } from '#core/base'
import {
  CONFIGURATION_GROUP,
  coordinatorOf,
  decodeLedgerRequest,
  groupOf,
  isForMembersOnly,
  reachWhile,
  Router,
  run,
  type Procedure,
  type Reach,
} from '../../core/shards'
import { Calls, MEMBER_LIMITS } from '../../runtime/shards'
import { shuffled, streamOf } from '../streams'
import type { ShardCluster } from './cluster'

export class Caller {
  /** Its address, and the number of its life. */
  readonly name: string
  readonly router: Router
  readonly #reach: Reach
  #isAlive = true

  constructor(cluster: ShardCluster, address: string, life = 0) {
    this.name = life === 0 ? address : `${address}.${life}`
    const random = streamOf(cluster.plan.seed, `caller ${this.name}`)
    const everyone = cluster.nodes.map(({ id }) => id)
    const calls: Calls = new Calls({
      nodeId: address,
      random,
      limits: MEMBER_LIMITS,
      nowMs: () => cluster.nowMs,
      serve: () => undefined,
      leaderOf: () => null,
      after: (ms, then) => {
        cluster.call(cluster.nowMs + ms, () => {
          if (this.#isAlive) then()
        })
      },
      send: (to, group, frame, kind) => {
        cluster.send(address, to, group, frame, kind)
      },
      candidatesOf: (group) => {
        const table = group === CONFIGURATION_GROUP ? null : this.router.knownTable
        return shuffled(random, (table && groupOf(table, group)?.members) ?? everyone)
      },
    })
    cluster.clients.set(address, (from, frame) => {
      if (this.#isAlive) calls.receive(from, frame)
    })
    const ask: Reach['ask'] = (request, withinMs, done) => {
      const { group, kind, payload } = request
      assert(
        kind !== 'propose' || group === CONFIGURATION_GROUP || !isForMembersOnly(payload),
        'a client sends no step that is for members only',
      )
      const step = decodeLedgerRequest(payload)
      const coordinator = step?.kind === 'pre-commit' ? coordinatorOf(step.id) : group
      if (coordinator !== group) cluster.steps.happened('voted', { coordinator, participant: group, stepping: group })
      calls.ask(request, withinMs, done)
    }
    this.#reach = reachWhile(
      {
        ask,
        random,
        after: (ms, then) => {
          calls.after(ms, then)
        },
        nowMs: () => cluster.nowMs,
      },
      () => this.#isAlive,
    )
    this.router = new Router(this.#reach)
  }

  begin(procedure: Procedure<unknown>, done: () => void): void {
    run(procedure, this.#reach, done)
  }

  die(): void {
    this.#isAlive = false
  }
}
