/** Health checks that name what is wrong, and the pages that tell more about it. */
import { keyOf, type Queue } from './answers'
import type { Api } from './api'

/** Each status asks every member of the queue. */
const STATUSES_MAX = 32

/** Of a queue for which RabbitMQ counts at most a bare majority of running voters, although more of its nodes run. */
export interface MemberCheck {
  /** How many of its nodes ran at that time. */
  readonly onlineCount: number
  /** Left out if its status was not read: then it is not known which members are missing. */
  readonly stopped?: readonly string[]
  readonly nonVoters?: readonly (readonly [node: string, membership: string])[]
}

/** By `keyOf`. */
export type MemberChecks = ReadonlyMap<string, MemberCheck>

async function statusOf(api: Api, { vhost, name }: Queue): Promise<Partial<MemberCheck>> {
  // The queue may be gone, and 4.2 answers 500 while a node is down.
  const page = await api
    .get('status', `${encodeURIComponent(vhost)}/${encodeURIComponent(name)}/status`)
    .catch(() => null)
  return page === null
    ? {}
    : {
        stopped: page.told.flatMap((row) => (row['Raft State'] === 'noproc' ? [row['Node Name']] : [])),
        nonVoters: page.told.flatMap(({ 'Node Name': node, Membership: membership = '' }) =>
          ['promotable', 'non_voter'].includes(membership) ? [[node, membership] as const] : [],
        ),
      }
}

/**
 * From 3.13 the list of queues counts a member as online if its node runs. `node-is-quorum-critical` asks the members
 * themselves.
 */
export async function checkMembers(api: Api, queues: readonly Queue[]): Promise<MemberChecks> {
  const critical = new Set(
    (await api.get('critical')).told.queues.map(({ name, virtual_host: vhost }) => keyOf({ vhost, name })),
  )
  const checks = new Map<string, MemberCheck>()
  let statusesLeft = STATUSES_MAX
  for (const queue of critical.size === 0 ? [] : queues.filter((each) => critical.has(keyOf(each)))) {
    const [onlineCount, size] = [queue.online.length, queue.members.length]
    // A queue of two members is always critical, so only its status tells whether both run.
    const isSuspect = onlineCount > Math.floor(size / 2) + 1
    const isAsked =
      queue.type === 'quorum' && (isSuspect || (size === 2 && onlineCount === 2)) && (statusesLeft -= 1) >= 0
    const status = isAsked ? await statusOf(api, queue) : {}
    if (isSuspect || status.stopped !== undefined) checks.set(keyOf(queue), { onlineCount, ...status })
  }
  return checks
}

export interface StoppedVhosts {
  readonly here: readonly string[]
  /** Those of them that run on no node. The others still serve their quorum queues, through another node. */
  readonly everywhere: readonly string[]
}

export async function stoppedVhosts(api: Api): Promise<StoppedVhosts> {
  const here = (await api.get('stoppedVhosts')).told['virtual-hosts']
  const all = here.length === 0 ? [] : ((await api.get('vhosts').catch(() => null))?.told ?? [])
  return {
    here,
    everywhere: all.flatMap(({ name, cluster_state }) =>
      here.includes(name) && !Object.values(cluster_state).includes('running') ? [name] : [],
    ),
  }
}
