/**
 * The way on for a cluster whose majority is lost for good: those that are left decide alone, led by the one that holds
 * the most. Explicit, checked against what the members say at this moment, and told to whoever keeps the record.
 */
import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import { derive } from '../../../core/observe'
import { hasConfigurationGroup, supported } from '../../../core/protocols'
import { AGENT_LIMITS } from '../../../contract/agent'
import type { Losses } from '../../../contract/shards'
import type { Cluster } from './cluster'
import { fullestFirst, leadershipOrder, membersByLeader } from './leadership'
import { SANDBOX_LIMITS } from './limits'
import type { MemberCode } from './joining'
import type { LifeCode } from './node'
import { planRecovery, recoverGroups } from './shards/recovery'
import { steadyMoment } from './steady-moment'

export type RecoverCode = Exclude<MemberCode, 'too-many' | 'not-caught-up' | 'may-lose-writes'> | 'still-quorate'

export interface Recovered {
  /** The survivor. */
  readonly nodeId: string
  /** Who was given up. */
  readonly lost: readonly string[]
  /** Left out unless the cluster is sharded. */
  readonly losses?: Losses
}

export async function recoverCluster(cluster: Cluster): Promise<Result<Recovered, RecoverCode>> {
  // A move that waits for a lost group would keep that group from being recovered.
  const losses =
    cluster.operations.refusal !== null && cluster.file.shards !== undefined ? await planRecovery(cluster) : null
  if (losses?.ok === true && losses.value.groups.length > 0) {
    await cluster.operations.abandon(
      fail(
        'wrong-state',
        'A group is being recovered by force.',
        'Look at the shards afterwards: the move goes on, or is taken back.',
      ).error,
    )
  }
  return cluster.operations.start({ kind: 'recover', begin: () => recover(cluster) })
}

async function recover(cluster: Cluster): Promise<Result<Recovered, RecoverCode>> {
  const recoverable = supported(cluster.protocol, 'recover')
  if (!recoverable.ok) return recoverable
  if (cluster.phase !== 'running') return cluster.notRunning('Start it first: its members may all be there.')
  if (cluster.file.shards !== undefined) {
    const losses = await recoverGroups(cluster)
    return losses.ok ? ok({ ...(await forget(cluster)), losses: losses.value }) : losses
  }
  // An earlier console may have ended once the survivor had been told.
  if (cluster.lost.length > 0 && (await isLedWithout(cluster, cluster.lost))) return ok(await forget(cluster))
  const moment = await steadyMoment(cluster)
  const { state, configuration } = derive(moment, moment.atMs)
  if (state !== 'no-quorum') {
    return fail(
      'still-quorate',
      'It is not certain that the majority is lost: enough members answer, or too little is known.',
      'Change its members in the ordinary way, or look again in a moment.',
    )
  }
  // A witness keeps no data and cannot become a member that does: it is given up with the lost, and another added
  // afterwards.
  const witnesses = new Set(cluster.file.nodes.flatMap(({ nodeId, member }) => (member === 'witness' ? [nodeId] : [])))
  const answering = moment.observations.filter(
    ({ nodeId, reachability, groups }) =>
      reachability === 'ok' && groups.length > 0 && !witnesses.has(nodeId) && cluster.node(nodeId)?.state === 'running',
  )
  // A learner may hold what no voter that is left has.
  const [survivor] = fullestFirst(answering)
  if (survivor === undefined)
    return fail('no-leader', 'No member answers that could go on.', 'Start one of them first.')
  if (configuration && !answering.some(({ nodeId }) => configuration.members.includes(nodeId))) {
    return fail(
      'no-leader',
      'The members that answer were left out, and cannot go on by themselves.',
      `Bring back ${configuration.members.join(' or ')}. Eventual reads still show what the others hold.`,
    )
  }
  const lost = cluster.file.nodes
    .map(({ nodeId }) => nodeId)
    .filter((nodeId) => !answering.some((each) => each.nodeId === nodeId))
  // With their old members they could elect another leader, if a later console started them.
  const written = await cluster.giveUp(lost)
  const forced = !written.ok
    ? written
    : await goOnWith(
        cluster,
        survivor.nodeId,
        Number(survivor.lastIndex),
        answering.map(({ nodeId }) => nodeId),
      )
  if (!forced.ok) {
    await cluster.giveUp([])
    return forced
  }
  // Keep the lost nodes until the group runs without them. If this fails, the operator can repeat it.
  if (!(await isLedWithout(cluster, lost))) {
    return fail(
      'unknown-outcome',
      `${survivor.nodeId} was told to go on without the others, and the group does not do so yet.`,
      'Heal cut links and let all that are left answer. Then look again, and repeat this if nobody leads.',
    )
  }
  return ok(await forget(cluster))
}

/** A folder that cannot be removed costs space only: its node is no longer started. */
async function forget(cluster: Cluster): Promise<Recovered> {
  const { lost } = cluster
  for (const nodeId of lost) await cluster.removeNode(nodeId)
  return { nodeId: leadershipOrder(cluster.moment().observations)[0] ?? '', lost }
}

/** Restarts a node that is to go on with those that stay. `lastIndex` is of its log, as it was seen. */
async function goOnWith(
  cluster: Cluster,
  nodeId: string,
  lastIndex: number,
  staying: readonly string[],
): Promise<Result<null, LifeCode | 'not-found'>> {
  const node = cluster.node(nodeId)
  if (!node) return fail('not-found', `There is no node ${nodeId} in this cluster.`)
  const members = cluster.members.filter((each) => staying.includes(each.nodeId))
  // Tells them the new lineage before any index is used again.
  for (const each of staying) cluster.node(each)?.applyAddresses()
  const forced = await node.restartForced({ forced: { members, lastIndex } })
  if (forced.ok) cluster.divergence.prevails(nodeId)
  // It runs on as it was: nothing was changed.
  else await node.start()
  return forced
}

/** Soon somebody leads whose members are others than `lost`. */
async function isLedWithout(cluster: Cluster, lost: readonly string[]): Promise<boolean> {
  // There the voters were forced, and the data group lets the lost members go in the ordinary way.
  if (hasConfigurationGroup(cluster.protocol))
    return (
      await cluster.control({
        kind: 'change-members',
        mode: 'auto',
        changes: lost.map((id) => ({ kind: 'remove', id })),
      })
    ).ok
  const endMs = performance.now() + AGENT_LIMITS.controlTimeoutMs
  while (performance.now() < endMs && mayElect(cluster, lost)) {
    const members = membersByLeader(cluster.moment().observations)
    if (members.size > 0 && !lost.some((nodeId) => members.has(nodeId))) return true
    await new Promise((resolve) => setTimeout(resolve, SANDBOX_LIMITS.leaderSearchEveryMs))
  }
  return false
}

/** False if none of those that stay runs, or half of them are voters that were killed. */
function mayElect(cluster: Cluster, lost: readonly string[]): boolean {
  const staying = cluster.file.nodes.filter(({ nodeId }) => !lost.includes(nodeId))
  const killed = staying.filter(({ nodeId, member }) => member === 'voter' && cluster.node(nodeId)?.state === 'killed')
  return 2 * killed.length < staying.length && staying.some(({ nodeId }) => cluster.node(nodeId)?.state === 'running')
}
