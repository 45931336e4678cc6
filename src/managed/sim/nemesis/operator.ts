/**
 * The simulated operator: sends leadership transfers and membership changes to the leader, as the console does.
 *
 * Like other fault injectors, both actions return an undo function (here a no-op), or null if they could not be
 * attempted.
 */
import type { MemberChange } from '../../core/machine'
import type { Cluster } from '../cluster'
import type { SimulatedNode } from '../node'
import { streamOf } from '../streams'

/** A membership change without an outcome counts as over after this time. */
const CHANGE_MAX_MS = 10_000

/** The running, correct node that considers itself leader in the highest term. */
export function leaderOf(cluster: Cluster): SimulatedNode | null {
  let best: SimulatedNode | null = null
  for (const node of cluster.nodes) {
    if (!node.isRunning || node.isByzantine || !node.machine.status().isLeader) continue
    if (best === null || node.machine.status().term > best.machine.status().term) best = node
  }
  return best
}

export function transferLeadership(cluster: Cluster, to: string | null): (() => void) | null {
  const leader = leaderOf(cluster)
  if (leader === null || !(cluster.plan.options.leadershipTransfer ?? cluster.adapter.supports.transfer)) return null
  cluster.request(leader, (node) => {
    node.driver?.control({ kind: 'transfer-leadership', to }, (outcome) => {
      if (outcome.kind === 'done') cluster.trace.cover('leadership-transfer')
    })
  })
  return () => undefined
}

/** Stops a removed member permanently, as the console does. */
function retire(cluster: Cluster, node: SimulatedNode): void {
  node.isGone = true
  cluster.crash(node, 'it was removed')
}

/** Some removed members keep running, as if nobody had stopped them yet. One that the plan re-adds needs its disk. */
function shouldRetire({ plan }: Cluster, id: string): boolean {
  const isReadded = plan.faults.some(
    (fault) =>
      fault.kind === 'change-members' && fault.changes.some((change) => change.kind === 'set' && change.id === id),
  )
  return !isReadded && streamOf(plan.seed, `after ${id}`).next() < 0.7
}

export function changeMembers(
  cluster: Cluster,
  changes: readonly MemberChange[],
  mode: 'auto' | 'joint' | 'single',
): (() => void) | null {
  const leader = leaderOf(cluster)
  if (leader === null || !cluster.adapter.supports.membership) return null
  // The console never reuses a name. A witness has no state, so it cannot return as a member with data.
  const wasWitness = (node: SimulatedNode): boolean =>
    node.hasStarted && node.machine.isStateless === true && !leader.machine.members.some(({ id }) => id === node.id)
  if (
    changes.some(
      (change) => change.kind === 'set' && change.member !== 'witness' && wasWitness(cluster.node(change.id)),
    )
  )
    return null
  // Start the nodes to be added first, on empty disks.
  for (const change of changes) if (change.kind === 'set') cluster.start(cluster.node(change.id))
  cluster.phases.reconfiguring(cluster.nowMs + CHANGE_MAX_MS)
  cluster.request(leader, (node) => {
    node.driver?.control({ kind: 'change-members', changes, mode }, (outcome) => {
      cluster.phases.reconfiguring(cluster.nowMs)
      cluster.trace.hash.text(outcome.kind)
      if (outcome.kind !== 'done') return
      for (const { kind, id } of changes) {
        cluster.trace.cover(kind === 'set' ? 'member-added' : 'member-removed')
        if (kind === 'remove' && shouldRetire(cluster, id)) retire(cluster, cluster.node(id))
      }
    })
  })
  return () => undefined
}
