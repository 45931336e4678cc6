/**
 * One incarnation of a client process of a sharded cluster: the real router and leader discovery, on the simulated
 * network.
 *
 * `Calls` sends a request to a group's leader and matches the reply. The router maps keys to groups by the shard table,
 * which the configuration group stores. A `Procedure` is a generator that yields its requests and pauses to a runner.
 */
import { assert } from '#core/base'
import {
  CONFIGURATION_GROUP,
  coordinatorOf,
  decodeLedgerRequest,
  groupOf,
  isForMembersOnly,
  environmentWhile,
  Router,
  run,
  type Procedure,
  type Environment,
} from '../../core/shards'
import { Calls, MEMBER_LIMITS } from '../../runtime/shards'
import { shuffled, streamOf } from '../streams'
import type { ShardCluster } from './cluster'

export class Caller {
  /** Its address and incarnation. */
  readonly name: string
  readonly router: Router
  readonly #io: Environment
  #isAlive = true

  constructor(cluster: ShardCluster, address: string, incarnation = 0) {
    this.name = incarnation === 0 ? address : `${address}.${incarnation}`
    const random = streamOf(cluster.plan.seed, `caller ${this.name}`)
    const nodeIds = cluster.nodes.map(({ id }) => id)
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
        return shuffled(random, (table && groupOf(table, group)?.members) ?? nodeIds)
      },
    })
    cluster.clients.set(address, (from, frame) => {
      if (this.#isAlive) calls.receive(from, frame)
    })
    const sendRequest: Environment['sendRequest'] = (request, withinMs, done) => {
      const { group, kind, payload } = request
      assert(
        kind !== 'propose' || group === CONFIGURATION_GROUP || !isForMembersOnly(payload),
        'a client sends no step that is for members only',
      )
      // In three-phase commit, a pre-commit to a participant shows that all voted yes. Faults may wait for that moment.
      const step = decodeLedgerRequest(payload)
      const coordinator = step?.kind === 'pre-commit' ? coordinatorOf(step.id) : group
      if (coordinator !== group) cluster.steps.happened('voted', { coordinator, participant: group, stepping: group })
      calls.sendRequest(request, withinMs, done)
    }
    this.#io = environmentWhile(
      {
        sendRequest,
        random,
        after: (ms, then) => {
          calls.after(ms, then)
        },
        nowMs: () => cluster.nowMs,
      },
      () => this.#isAlive,
    )
    this.router = new Router(this.#io)
  }

  begin(procedure: Procedure<unknown>, done: () => void): void {
    run(procedure, this.#io, done)
  }

  crash(): void {
    this.#isAlive = false
  }
}
