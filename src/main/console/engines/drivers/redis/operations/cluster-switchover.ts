/** The switchover of a Redis Cluster shard. CLUSTER FAILOVER pauses and drains the primary by itself. */
import { remedy, t } from '#core/base'
import { askOrFail } from '#console/operations/members'
import type { ClusterSnapshot, Condition, VerbRequest } from '#console/operations/verb'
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
  text: t`The shard has no migrating slots, and its configuration allows the promotion`,
  timeoutMs: 10_000,
  async check(context) {
    // The primary ignores the request of a node that it does not know as its replica.
    const isUnknownReplica = (all: readonly ClusterNode[]): boolean =>
      !all.some(({ id, primaryId }) => id === candidate.id && primaryId === primary.id)
    const nodes = await retry(() => askOrFail(context, primary, readNodes), isUnknownReplica, GOSSIP)
    if (isUnknownReplica(nodes))
      return {
        message: t`${primary.name} does not list ${candidate.name} as its replica.`,
        advice: t`Wait a few seconds, or check the cluster bus.`,
      }
    const [own, replica] = [primary, candidate].map(({ id }) => nodes.find((node) => node.id === id))
    if (own !== undefined && own.migrating.length > 0)
      return {
        message: t`${primary.name} has slots in migration.`,
        advice: t`Let the migration finish, or close it with redis-cli --cluster fix.`,
      }
    if (own?.slots.length === 0)
      return {
        message: t`${primary.name} has no slots, so Redis will not hold an election to replace it.`,
        advice: t`Assign slots to the primary first.`,
      }
    if (!replica?.flags.includes('nofailover')) return null
    return {
      message: t`${candidate.name} is not eligible for promotion: it has cluster-replica-no-failover yes.`,
      advice: t`Change the setting, or choose another replica with ${remedy.flag('--to')}.`,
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
  const fixedBudget = t`Redis Cluster cannot end the write pause early: if the hand-over fails, writes will pause for 5 s, regardless of ${remedy.flag('--max-pause')}.`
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
        title: t`Pause writes, and hand over to ${candidate.name}`,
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
