/** What an operator asks of the group: leadership moved, members changed. Asked of the leader, as the console does. */
import type { MemberChange } from '../../core/machine'
import type { Cluster } from '../cluster'
import type { SimulatedNode } from '../node'
import { streamOf } from '../streams'

/** A change that is not heard of again is taken for over. */
const CHANGE_MAX_MS = 10_000

/** Who leads in the highest term, as far as it knows. */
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
      if (outcome.kind === 'done') cluster.trace.did('leadership-transfer')
    })
  })
  return () => undefined
}

/** As the console does it once a member is removed. */
function retire(cluster: Cluster, node: SimulatedNode): void {
  node.isGone = true
  cluster.crash(node, 'it was removed')
}

/**
 * Some of those that were removed run on, as where nobody has ended them yet. One that the plan takes back needs its
 * disk.
 */
function isDone({ plan }: Cluster, id: string): boolean {
  const isTakenBack = plan.faults.some(
    (fault) =>
      fault.kind === 'change-members' && fault.changes.some((change) => change.kind === 'set' && change.id === id),
  )
  return !isTakenBack && streamOf(plan.seed, `after ${id}`).next() < 0.7
}

export function changeMembers(
  cluster: Cluster,
  changes: readonly MemberChange[],
  mode: 'auto' | 'joint' | 'single',
): (() => void) | null {
  const leader = leaderOf(cluster)
  if (leader === null || !cluster.adapter.supports.membership) return null
  // The console never gives a name twice. A witness has no state, so it cannot come back as a member with data.
  const wasWitness = (node: SimulatedNode): boolean =>
    node.hasStarted && node.machine.isStateless === true && !leader.machine.members.some(({ id }) => id === node.id)
  if (
    changes.some(
      (change) => change.kind === 'set' && change.member !== 'witness' && wasWitness(cluster.node(change.id)),
    )
  )
    return null
  // Whoever is to be added runs by then, with nothing on its disk.
  for (const change of changes) if (change.kind === 'set') cluster.start(cluster.node(change.id))
  cluster.phases.reconfiguring(cluster.nowMs + CHANGE_MAX_MS)
  cluster.request(leader, (node) => {
    node.driver?.control({ kind: 'change-members', changes, mode }, (outcome) => {
      cluster.phases.reconfiguring(cluster.nowMs)
      cluster.trace.hash.text(outcome.kind)
      if (outcome.kind !== 'done') return
      for (const { kind, id } of changes) {
        cluster.trace.did(kind === 'set' ? 'member-added' : 'member-removed')
        if (kind === 'remove' && isDone(cluster, id)) retire(cluster, cluster.node(id))
      }
    })
  })
  return () => undefined
}
