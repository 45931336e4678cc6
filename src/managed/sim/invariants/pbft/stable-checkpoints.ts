import type { PbftMachine } from '#managed/core/pbft'
import { hasNeverStarted, type Invariant, type NodeView } from '../../invariant'
import { TraceCursor } from './trace-cursor'

/**
 * A checkpoint has the same digest on all replicas, whether computed or installed. For a stable one, the correct
 * replicas that reached it plus all Byzantine ones form a quorum. A replica that sent a checkpoint message still has
 * that state after a crash.
 *
 * Each replica traces when it computes a checkpoint (`checkpointed`), fetches one by state transfer (`installed`), or
 * considers one `stable`. The hooks return a description of the violation, or null.
 */
export const stableCheckpoints: Invariant<PbftMachine> = {
  name: 'Stable Checkpoints',
  source: 'Castro and Liskov, OSDI 1999, section 4.3',
  begin(world) {
    const cursor = new TraceCursor()
    /** By sequence number: the first digest that a correct replica had for that checkpoint. */
    const digests = new Map<number, string>()
    /** By correct replica: the highest sequence number whose state it has ever had. */
    const reached = new Map<string, number>()
    /** By correct replica: the highest sequence number for which it sent a checkpoint message. */
    const announced = new Map<string, number>()
    const updateReached = (node: NodeView<PbftMachine>): void => {
      if (node.isByzantine || hasNeverStarted(node)) return
      reached.set(node.id, Math.max(reached.get(node.id) ?? 0, node.machine.status().appliedIndex))
    }
    return {
      afterStep(node) {
        for (const entry of cursor.unread(node)) {
          if (entry.kind === 'checkpoint-sent')
            announced.set(node.id, Math.max(announced.get(node.id) ?? 0, entry.sequence))
          if (entry.kind !== 'stable' && entry.kind !== 'checkpointed' && entry.kind !== 'installed') continue
          const known = digests.get(entry.sequence)
          if (known === undefined) digests.set(entry.sequence, entry.digest)
          else if (known !== entry.digest)
            return `${node.id}'s checkpoint ${entry.sequence} is of another state than another replica's.`
          // Record it now: a crash may roll the execution back before the next check. A `stable` entry adds
          // nothing: a replica can learn that a checkpoint is stable without having its state.
          if (!node.isByzantine)
            reached.set(node.id, Math.max(reached.get(node.id) ?? 0, entry.kind === 'stable' ? 0 : entry.sequence))
          if (entry.kind !== 'stable') continue
          // The traces read so far miss snapshots restored at startup, and steps that other nodes have not finished.
          world.nodes.forEach(updateReached)
          const holders = [...reached.values()].filter((sequence) => sequence >= entry.sequence).length
          const byzantineCount = world.nodes.filter((each) => each.isByzantine).length
          if (holders + byzantineCount < node.machine.quorum.size) {
            return `${node.id} took checkpoint ${entry.sequence} for stable, which ${holders} correct replicas have reached.`
          }
        }
        return null
      },
      afterRestart(node) {
        // A replica that restarts from an empty disk is excused: the rest of the quorum has the state.
        if (node.machine.isRebuilding && node.machine.status().appliedIndex === 0) announced.delete(node.id)
        const sequence = announced.get(node.id) ?? 0
        if (node.isByzantine || node.machine.status().appliedIndex >= sequence) return null
        return `${node.id} has forgotten the state of checkpoint ${sequence}, which it vouched for.`
      },
    }
  },
}
