/** A node is started for a group and joins it, or leaves it and is removed. */
import type { Result } from '../../../core/base'
import { fail, ok, present } from '../../../core/base'
import type { MemberChange, MemberKind } from '../../../core/machine'
import { PROTOCOLS, soleHolders } from '../../../core/protocols'
import type { Cluster } from './cluster'
import type { ClusterFile, ClusterFileMember } from './cluster-file'
import { patiently, type ControlCode } from './controls'
import { makeMemberCredentials } from './credentials'
import { hearEachOther } from './hearing'
import { SANDBOX_LIMITS } from './limits'
import type { LifeCode } from './node'
import { choosePort } from './ports'

export type MemberCode =
  | ControlCode
  | LifeCode
  | 'protocol-unsupported'
  | 'wrong-state'
  | 'too-many'
  | 'not-caught-up'
  | 'may-lose-writes'
  | 'not-found'
export type Changed = Result<{ readonly nodeId: string }, MemberCode>

/**
 * Starts a node that the group has not heard of, unless an earlier console has started it. The group does not have to
 * wait for a node that runs.
 */
export async function startJoining(
  cluster: Cluster,
  nodeId: string,
  kind: MemberKind,
  place?: Pick<ClusterFileMember, 'host'>,
): Promise<Changed> {
  const { file, options } = cluster
  if (cluster.node(nodeId) !== undefined) return ok({ nodeId })
  if (file.nodes.length >= SANDBOX_LIMITS.nodesMax)
    return fail('too-many', `A local cluster has at most ${SANDBOX_LIMITS.nodesMax} nodes.`, 'Remove one first.')
  if (nodeId !== nextNode(cluster)) return fail('wrong-state', `${nodeId} was taken back.`, 'Ask for another node.')
  const { host } = place ?? emptiestPlace(file.nodes)
  const port = await choosePort({ nodeId, ...(host && { host }) }, file, options.clusters(), options.hostOf)
  if (!port.ok) return port
  // A voter catches up as a learner first. A witness has nothing to catch up with but terms, and never changes its
  // kind.
  const joining = {
    nodeId,
    port: port.value,
    member: kind === 'witness' ? kind : ('learner' as const),
    ...(host && { host }),
  }
  const isNewHost = host !== undefined && !file.nodes.some((each) => options.hostOf(each) === options.hostOf(joining))
  // A firewall that lets the fixed port through may block the next one.
  const heard =
    isNewHost || file.port !== undefined
      ? await hearEachOther(
          [joining],
          options.hostOf,
          file.nodes.filter((each) => cluster.observation(each.nodeId)?.reachability === 'ok'),
        )
      : ok(0)
  if (!heard.ok) return heard
  const among = [
    ...file.nodes.map((each) => ({
      nodeId: each.nodeId,
      port: each.port,
      member: each.member,
      ...(each.host && { host: each.host }),
    })),
    joining,
  ]
  // In a kind without learners nobody stays one: a member counts once it has caught up.
  const member =
    joining.member === 'learner' && !PROTOCOLS[cluster.protocol].members.includes('learner') ? 'voter' : joining.member
  const node = cluster.addNode({ ...joining, member, among }, file.nextNode + 1)
  const proven = await makeMemberCredentials(options.home, file.clusterId, cluster.folder(nodeId))
  const started = proven.ok ? await node.untilReady() : proven
  // A name that the group has heard must not be given again, whatever becomes of the console.
  const remembered = started.ok ? await options.write() : started
  if (remembered.ok) return ok({ nodeId })
  await cluster.removeNode(nodeId)
  return remembered
}

/** The host of the cluster that has the fewest members of it: the loss of a host should cost as few as possible. */
function emptiestPlace(nodes: ClusterFile['nodes']): Pick<ClusterFileMember, 'host'> {
  const membersOn = ({ host }: ClusterFileMember): number =>
    nodes.filter((each) => each.host?.name === host?.name).length
  return nodes.reduce((best, each) => (membersOn(each) < membersOn(best) ? each : best))
}

/** The name of the node that is added next. */
export const nextNode = ({ file }: Cluster): string => `n${file.nextNode}`

interface AddOptions {
  readonly place?: Pick<ClusterFileMember, 'host'> | undefined
  /** An earlier console may have asked for it: it is asked for again while the group finds itself. */
  readonly isResumed: boolean
}

export async function addMember(
  cluster: Cluster,
  nodeId: string,
  kind: MemberKind,
  { place, isResumed }: AddOptions,
): Promise<Changed> {
  const isNew = cluster.node(nodeId) === undefined
  const started = await startJoining(cluster, nodeId, kind, place)
  if (!started.ok) return started
  const member = kind === 'witness' ? kind : 'learner'
  const ask = () =>
    cluster.control({
      kind: 'change-members',
      mode: 'auto',
      changes: [
        { kind: 'set', id: nodeId, address: memberAddress(cluster, nodeId), member, promote: kind === 'voter' },
      ],
    })
  const added = await (isResumed ? patiently(ask) : ask())
  if (added.ok) return started
  // If nobody knows whether it is a member, its process stays, for the group may count on it.
  if (isNew && added.error.code !== 'unknown-outcome') await cluster.removeNode(nodeId)
  return added
}

/** Where the group finds it. */
export function memberAddress(cluster: Cluster, nodeId: string): string {
  const { host, port } = present(
    cluster.members.find((each) => each.nodeId === nodeId),
    'a member of the cluster',
  )
  return `${host}:${port}`
}

/**
 * Returns the members that may be the only holders of acknowledged writes that this one cannot hand on; none if no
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

/** Without `acceptLoss` a member that dies meanwhile counts as running, so the group keeps it. */
export const removalOf = (cluster: Cluster, id: string, acceptLoss = false): MemberChange => ({
  kind: 'remove',
  id,
  ...(PROTOCOLS[cluster.protocol].leaderless === true && { isRunning: !(acceptLoss && risksWrites(cluster, id)) }),
})

export async function removeMember(cluster: Cluster, nodeId: string, acceptLoss = false): Promise<Changed> {
  if (cluster.file.nodes.length === 1)
    return fail('group-refused', 'The only node cannot be removed.', 'Delete the cluster instead.')
  const ask = async (): Promise<Result<null, ControlCode>> => {
    const asked = await cluster.control({
      kind: 'change-members',
      mode: 'auto',
      changes: [removalOf(cluster, nodeId, acceptLoss)],
    })
    // What the group does not know any more has gone before, unheard: only what is left of it here goes now.
    return !asked.ok && asked.error.code === 'no-such-member' ? ok(null) : asked
  }
  // Without a leader, the member first hands on the writes that it took.
  const removed = await (PROTOCOLS[cluster.protocol].leaderless === true ? patiently(ask) : ask())
  // Where an election came in between, the next leader knows how it ended.
  if (!removed.ok && (removed.error.code !== 'unknown-outcome' || !(await ask()).ok)) return removed
  const gone = await cluster.removeNode(nodeId)
  return gone.ok ? ok({ nodeId }) : gone
}
