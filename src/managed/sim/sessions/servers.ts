/**
 * The server side of the production client's simulated connections, for a single group and for a sharded cluster.
 *
 * `issued` and `proposed` register a command as a real client's, for authentication and the Validity check.
 */
import { encodeReply } from '../../core/statemachine'
import type { ClientReply } from '../../core/wire'
import type { Driver, ProposalOutcome, ReadOutcome } from '../../runtime/driver'
import { replyOf } from '../../runtime/shards'
import type { Cluster } from '../cluster'
import { EVENTS } from '../events'
import type { SimulatedNode } from '../node'
import type { ShardCluster } from '../shards/cluster'
import type { SessionEnvironment } from './environment'

/** A simulated connection matches replies to requests without their ids. */
const id = 0
/** All Byzantine members send this same wrong reply. */
const BYZANTINE_REPLY = encodeReply({ kind: 'number', value: 1_000_000 })

function leaderReply(driver: Driver | null | undefined): ClientReply {
  const status = driver?.machine.status()
  return status?.isLeader === true
    ? { code: 'leading', id, term: status.term }
    : replyOf(id, { kind: 'not-leader', leaderId: null })
}

export const groupEnvironment = (cluster: Cluster, isStopped: () => boolean): SessionEnvironment => ({
  cluster,
  isStopped,
  kind: cluster.adapter.supports.byzantine ? 'quorum' : 'leader',
  memberIds: cluster.ids,
  thinkMs: 400,
  restartShare: 0.15,
  incarnationOf: (nodeId) => (cluster.node(nodeId).isUp ? cluster.node(nodeId).incarnation : null),
  serve: (nodeId, { kind, payload, requirement }, reply) => {
    const falsified = (bytes: Uint8Array): Uint8Array =>
      cluster.protocolUnderTest.byzantineIds?.includes(nodeId) === true ? BYZANTINE_REPLY : bytes
    const done = (outcome: ProposalOutcome | ReadOutcome): void => {
      reply(replyOf(id, 'reply' in outcome ? { ...outcome, reply: falsified(outcome.reply) } : outcome))
    }
    const onTentative = (tentative: Uint8Array, view: number): void => {
      reply({ code: 'tentative', id, view, payload: falsified(tentative) })
    }
    if (kind === 'propose') {
      cluster.protocolUnderTest.issued(payload)
      cluster.appliedLog.proposed(payload)
    }
    cluster.queue.push(
      cluster.nowMs,
      EVENTS.request,
      cluster.node(nodeId),
      0,
      0,
      'session',
      ({ driver }: SimulatedNode) => {
        if (kind === 'who-leads' || driver === null) reply(leaderReply(driver))
        else if (kind === 'propose') driver.propose(payload, done, onTentative, requirement)
        else driver.read(payload, done, undefined, requirement)
      },
    )
  },
})

export function shardEnvironment(cluster: ShardCluster): SessionEnvironment {
  const nodes = new Map(cluster.nodes.map((node) => [node.id, node]))
  return {
    cluster,
    isStopped: () => cluster.nowMs >= cluster.plan.durationMs,
    kind: 'shards',
    memberIds: [...nodes.keys()],
    thinkMs: 50,
    // A new process may get its table from a member that lags.
    restartShare: 0.7,
    incarnationOf: (nodeId) => {
      const node = nodes.get(nodeId)
      return node?.member ? node.incarnation : null
    },
    serve: (nodeId, { kind, ...request }, reply) => {
      nodes.get(nodeId)?.turn((member) => {
        if (kind === 'who-leads') reply(leaderReply(member.driverOf(request.group)))
        else
          member.serve({ kind, ...request }, (outcome) => {
            reply(replyOf(id, outcome))
          })
      })
    },
  }
}
