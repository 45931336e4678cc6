/** Health checks that identify a fault, and the follow-up requests for its details. */
import { queueKey, type Queue } from './responses'
import type { ManagementApi } from './management-api'

/** Each status request queries every member of the queue. */
const STATUSES_MAX = 32

/**
 * The result for a queue for which RabbitMQ counts at most a bare majority of running voters, although more of its
 * nodes run.
 */
export interface MemberCheck {
  /** How many of its nodes were running at the time of the check. */
  readonly onlineCount: number
  /** Omitted if the queue's status was not read, in which case the missing members are unknown. */
  readonly stopped?: readonly string[]
  readonly nonVoters?: readonly (readonly [node: string, membership: string])[]
}

/** Keyed by `queueKey`. */
export type MemberChecks = ReadonlyMap<string, MemberCheck>

async function fetchQuorumStatus(api: ManagementApi, { vhost, name }: Queue): Promise<Partial<MemberCheck>> {
  // The queue may have been deleted, and 4.2 returns 500 while a node is down.
  const response = await api
    .get('status', `${encodeURIComponent(vhost)}/${encodeURIComponent(name)}/status`)
    .catch(() => null)
  return response === null
    ? {}
    : {
        stopped: response.reported.flatMap((row) => (row['Raft State'] === 'noproc' ? [row['Node Name']] : [])),
        nonVoters: response.reported.flatMap(({ 'Node Name': node, Membership: membership = '' }) =>
          ['promotable', 'non_voter'].includes(membership) ? [[node, membership] as const] : [],
        ),
      }
}

/**
 * Since 3.13 the queue list counts a member as online if its node runs. `node-is-quorum-critical` queries the members
 * themselves.
 */
export async function checkMembers(api: ManagementApi, queues: readonly Queue[]): Promise<MemberChecks> {
  const critical = new Set(
    (await api.get('critical')).reported.queues.map(({ name, virtual_host: vhost }) => queueKey({ vhost, name })),
  )
  const checks = new Map<string, MemberCheck>()
  let statusesLeft = STATUSES_MAX
  for (const queue of critical.size === 0 ? [] : queues.filter((each) => critical.has(queueKey(each)))) {
    const [onlineCount, size] = [queue.online.length, queue.members.length]
    // A queue with two members is always critical, so only its status shows whether both run.
    const isSuspect = onlineCount > Math.floor(size / 2) + 1
    const shouldQuery =
      queue.type === 'quorum' && (isSuspect || (size === 2 && onlineCount === 2)) && (statusesLeft -= 1) >= 0
    const status = shouldQuery ? await fetchQuorumStatus(api, queue) : {}
    if (isSuspect || status.stopped !== undefined) checks.set(queueKey(queue), { onlineCount, ...status })
  }
  return checks
}

export interface StoppedVhosts {
  readonly here: readonly string[]
  /** The subset that runs on no node. The others still serve their quorum queues through another node. */
  readonly everywhere: readonly string[]
}

export async function fetchStoppedVhosts(api: ManagementApi): Promise<StoppedVhosts> {
  const here = (await api.get('stoppedVhosts')).reported['virtual-hosts']
  const all = here.length === 0 ? [] : ((await api.get('vhosts').catch(() => null))?.reported ?? [])
  return {
    here,
    everywhere: all.flatMap(({ name, cluster_state }) =>
      here.includes(name) && !Object.values(cluster_state).includes('running') ? [name] : [],
    ),
  }
}
