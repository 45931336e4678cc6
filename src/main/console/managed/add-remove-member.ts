/** Starts a node and adds it to the group, or removes it from the group and deletes it. */
import { t, textOf, type Result } from '#core/base'
import { fail, ok, present } from '#core/base'
import type { MemberChange, MemberKind } from '#managed/core/machine'
import { PROTOCOLS, soleHolders } from '#managed/core/protocols'
import type { Cluster } from './cluster'
import type { ClusterFile, ClusterFileMember } from './cluster-file'
import { withRetries, type ControlCode } from './control-requests'
import { ensureMemberCredentials } from './credentials'
import { checkConnectivity } from './connectivity'
import { MANAGED_LIMITS } from './limits'
import type { LifecycleCode } from './node'
import { choosePort } from './ports'

export type MemberCode =
  | ControlCode
  | LifecycleCode
  | 'protocol-unsupported'
  | 'wrong-state'
  | 'too-many'
  | 'not-caught-up'
  | 'may-lose-writes'
  | 'not-found'
export type MemberChangeResult = Result<{ readonly nodeId: string }, MemberCode>
/** Called until it gives true or fails. `forMs` is the time since the first call. */
export type Poll = (forMs: number) => Promise<Result<boolean>>

/**
 * Starts a node that the group does not know yet, unless an earlier console already has. Starting it first means the
 * group need not wait for it.
 */
export async function startJoiningNode(
  cluster: Cluster,
  nodeId: string,
  kind: MemberKind,
  place?: Pick<ClusterFileMember, 'host'>,
): Promise<MemberChangeResult> {
  const { file, options } = cluster
  if (cluster.node(nodeId) !== undefined) return ok({ nodeId })
  const room = checkRoom(cluster)
  if (!room.ok) return room
  if (nodeId !== nextNodeId(cluster))
    return fail('wrong-state', t`The addition of ${nodeId} was rolled back.`, t`Add another node.`)
  const { host } = place ?? leastLoadedHost(file.nodes)
  const port = await choosePort({ nodeId, ...(host && { host }) }, file, options.clusters(), options.hostOf)
  if (!port.ok) return port
  // A voter catches up as a learner first. A witness only needs the terms, and never changes its kind.
  const joining = {
    nodeId,
    port: port.value,
    member: kind === 'witness' ? kind : ('learner' as const),
    ...(host && { host }),
  }
  const isNewHost = host !== undefined && !file.nodes.some((each) => options.hostOf(each) === options.hostOf(joining))
  // A firewall that allows the fixed port may block the next one.
  const connectivity =
    isNewHost || file.port !== undefined
      ? await checkConnectivity(
          [joining],
          options.hostOf,
          file.nodes.filter((each) => cluster.observation(each.nodeId)?.reachability === 'ok'),
        )
      : ok(0)
  if (!connectivity.ok) return connectivity
  const among = [
    ...file.nodes.map((each) => ({
      nodeId: each.nodeId,
      port: each.port,
      member: each.member,
      ...(each.host && { host: each.host }),
    })),
    joining,
  ]
  // In a protocol without learners, a member becomes a voter once it has caught up.
  const member =
    joining.member === 'learner' && !PROTOCOLS[cluster.protocol].members.includes('learner') ? 'voter' : joining.member
  const node = cluster.addNode({ ...joining, member, among }, file.nextNode + 1)
  const credentials = await ensureMemberCredentials(options.home, file.clusterId, cluster.folder(nodeId))
  const started = credentials.ok ? await node.untilReady() : credentials
  // A name known to the group must never be reused, even if the console crashes.
  const saved = started.ok ? await options.write() : started
  if (saved.ok) return ok({ nodeId })
  await cluster.removeNode(nodeId)
  return saved
}

export const checkRoom = ({ file }: Cluster): Result<null, 'too-many'> =>
  file.nodes.length < MANAGED_LIMITS.nodesMax
    ? ok(null)
    : fail('too-many', t`A local cluster can have at most ${MANAGED_LIMITS.nodesMax} nodes.`, t`Remove a node first.`)

/** Returns the cluster's host with the fewest members, to minimize the impact of losing a host. */
function leastLoadedHost(nodes: ClusterFile['nodes']): Pick<ClusterFileMember, 'host'> {
  const membersOn = ({ host }: ClusterFileMember): number =>
    nodes.filter((each) => each.host?.name === host?.name).length
  return nodes.reduce((best, each) => (membersOn(each) < membersOn(best) ? each : best))
}

/** Returns the id of the next node to be added. */
export const nextNodeId = ({ file }: Cluster): string => `n${file.nextNode}`

export async function addMember(
  cluster: Cluster,
  nodeId: string,
  kind: MemberKind,
  place?: Pick<ClusterFileMember, 'host'>,
): Promise<MemberChangeResult> {
  const isNew = cluster.node(nodeId) === undefined
  // A new member may copy its log from any running member. If a diverged one led, an election follows its stop.
  const diverged = cluster.file.nodes.flatMap((each) => (each.lackedBy && cluster.node(each.nodeId)) || [])
  for (const node of diverged) {
    const stopped = await node.stop()
    if (!stopped.ok) return fail('wrong-state', textOf(stopped.error, 'message'), textOf(stopped.error, 'hint'))
  }
  const started = await startJoiningNode(cluster, nodeId, kind, place)
  if (!started.ok) return started
  const member = kind === 'witness' ? kind : 'learner'
  const request = () =>
    cluster.control({
      kind: 'change-members',
      mode: 'auto',
      changes: [
        { kind: 'set', id: nodeId, address: memberAddress(cluster, nodeId), member, promote: kind === 'voter' },
      ],
    })
  const added = await (diverged.length > 0 ? withRetries(request) : request())
  if (added.ok) return started
  // If the outcome is unknown, leave the process running: the group may depend on it.
  if (isNew && added.error.code !== 'unknown-outcome') await cluster.removeNode(nodeId)
  return added
}

/** Returns the member's peer address as `host:port`. */
export function memberAddress(cluster: Cluster, nodeId: string): string {
  const { host, port } = present(
    cluster.members.find((each) => each.nodeId === nodeId),
    'a member of the cluster',
  )
  return `${host}:${port}`
}

/**
 * Returns the members that may hold the only copies of acknowledged writes that this one cannot hand off. Empty if no
 * write is at risk.
 */
export function holdersAtRisk(cluster: Cluster, nodeId: string): readonly string[] {
  const state = cluster.node(nodeId)?.state
  if (state === 'running' || state === 'paused') return []
  const isWhole = (id: string): boolean =>
    cluster.observation(id)?.groups.some(({ refill }) => refill === undefined) === true
  return soleHolders(
    cluster.protocol,
    cluster.file.options ?? {},
    cluster.file.nodes.map(({ nodeId: id }) => ({ id, isWhole: isWhole(id) })),
    nodeId,
  )
}

export const risksWrites = (cluster: Cluster, nodeId: string): boolean => holdersAtRisk(cluster, nodeId).length > 0

/**
 * Builds the change that removes a member. Without `acceptLoss`, a member that dies meanwhile counts as running, so the
 * group retains it.
 */
export const removalOf = (cluster: Cluster, id: string, acceptLoss = false): MemberChange => ({
  kind: 'remove',
  id,
  ...(PROTOCOLS[cluster.protocol].leaderless === true && { isRunning: !(acceptLoss && risksWrites(cluster, id)) }),
})

export async function removeMember(cluster: Cluster, nodeId: string, acceptLoss = false): Promise<MemberChangeResult> {
  if (cluster.file.nodes.length === 1)
    return fail('group-refused', t`The only node cannot be removed.`, t`Delete the cluster instead.`)
  const request = async (): Promise<Result<null, ControlCode>> => {
    const result = await cluster.control({
      kind: 'change-members',
      mode: 'auto',
      changes: [removalOf(cluster, nodeId, acceptLoss)],
    })
    // A member unknown to the group was already removed without confirmation; only the cleanup remains.
    return !result.ok && result.error.code === 'no-such-member' ? ok(null) : result
  }
  // In a leaderless cluster, the member first hands off the writes that it accepted.
  const removed = await (PROTOCOLS[cluster.protocol].leaderless === true ? withRetries(request) : request())
  if (!removed.ok) return removed
  const deleted = await cluster.removeNode(nodeId)
  return deleted.ok ? ok({ nodeId }) : deleted
}
