/** The switchover of a Redis Cluster shard. CLUSTER FAILOVER pauses and drains the primary by itself. */
import { askOrFail } from '#console/operations/members'
import { text, type ClusterSnapshot, type Condition, type VerbRequest } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import type { ClusterNode } from '../cluster'
import { candidateReady, catchUp, primaryCanFollow, whyNotReady, type Handover, type Roles } from './candidate'
import type { RedisControl } from './control'
import { electionAllowed } from './election'
import type { Group } from './group'
import { bystandersRespond, permitted, PROBES } from './members'
import { failOver, GOSSIP, isPromoted, MANUAL_FAILOVER_MS, primariesVote, readNodes, settleShard } from './shard'

const EXPECTED_PAUSE_MS = 300

const shardReady = ({ primary, candidate }: Roles): Condition<RedisControl> => ({
  code: 'shard-ready',
  text: text(
    'No slot of the shard is migrating, and its configuration allows the promotion',
    '分片没有正在迁移的槽位，且其配置允许此次提升',
  ),
  timeoutMs: 10_000,
  async check(context) {
    // The primary ignores the request of a node that it does not know as its replica.
    const isUnknownReplica = (all: readonly ClusterNode[]): boolean =>
      !all.some(({ id, primaryId }) => id === candidate.id && primaryId === primary.id)
    const nodes = await retry(() => askOrFail(context, primary, readNodes), isUnknownReplica, GOSSIP)
    if (isUnknownReplica(nodes))
      return {
        message: text(
          `${primary.name} does not list ${candidate.name} as its replica.`,
          `${primary.name} 未将 ${candidate.name} 列为其副本。`,
        ),
        advice: text('Wait a few seconds, or check the cluster bus.', '请等待几秒，或检查集群总线。'),
      }
    const [own, replica] = [primary, candidate].map(({ id }) => nodes.find((node) => node.id === id))
    if (own !== undefined && own.migrating.length > 0)
      return {
        message: text(`${primary.name} has slots in migration.`, `${primary.name} 有槽位正在迁移。`),
        advice: text(
          'Let the migration finish, or close it with redis-cli --cluster fix.',
          '请等待迁移完成，或用 redis-cli --cluster fix 结束迁移。',
        ),
      }
    if (own?.slots.length === 0)
      return {
        message: text(
          `${primary.name} has no slots, so Redis holds no election for it.`,
          `${primary.name} 没有槽位，Redis 不会为它举行选举。`,
        ),
        advice: text('Assign slots to it first.', '请先为它分配槽位。'),
      }
    if (!replica?.flags.includes('nofailover')) return null
    return {
      message: text(
        `${candidate.name} may not be promoted: it has cluster-replica-no-failover yes.`,
        `${candidate.name} 不可被提升：它设置了 cluster-replica-no-failover yes。`,
      ),
      advice: text(
        'Change the setting, or choose another replica with --to.',
        '请修改该设置，或用 --to 选择其他副本。',
      ),
    }
  },
})

export function clusterSwitchover(
  cluster: ClusterSnapshot,
  roles: Roles,
  { servers, others }: Group,
  request: VerbRequest,
): Handover {
  const { primary, candidate, bystanders } = roles
  const fixedBudget = text(
    'Redis Cluster cannot end the pause early: if the hand-over fails, writes pause for 5 s, whatever --max-pause says.',
    'Redis Cluster 无法提前结束暂停：如果移交失败，无论 --max-pause 如何设置，写入都会暂停 5 秒。',
  )
  return {
    pause: { expectedMs: EXPECTED_PAUSE_MS, capMs: MANUAL_FAILOVER_MS },
    warnings: (request.maxPauseMs ?? Infinity) < MANUAL_FAILOVER_MS ? [fixedBudget] : [],
    conditions: [
      candidateReady(roles),
      primaryCanFollow(roles),
      shardReady(roles),
      electionAllowed(cluster, roles),
      primariesVote(candidate, primary, [...servers, ...others]),
      permitted([[candidate, PROBES.clusterFailover]]),
      bystandersRespond([...bystanders, ...others]),
    ],
    steps: [
      catchUp(roles),
      {
        id: 'hand-over',
        memberId: candidate.id,
        title: text(`Pause writes, and hand over to ${candidate.name}`, `暂停写入，并移交给 ${candidate.name}`),
        command: 'CLUSTER FAILOVER',
        pausesWrites: true,
        resumesWrites: true,
        isPointOfNoReturn: true,
        timeoutMs: 3 * MANUAL_FAILOVER_MS,
        send: (context) => failOver(context, candidate),
        isDone: (context) => isPromoted(context, candidate),
      },
      settleShard(candidate, { replicas: [primary, ...bystanders], others }, request),
    ],
    guard: async (context, { id }) => (id === 'hand-over' ? whyNotReady(context, roles) : null),
  }
}
