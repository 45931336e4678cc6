/**
 * PBFT invariants: a correct replica's view and watermarks never decrease.
 *
 * Each replica records its actions in a trace. A replica `isSilent` while it must not vote, after losing its disk.
 * Checks run after a simulated node's step, and return a description of the violation, or null. `LastSeen.replace`
 * stores a node's value and returns the previous one, or undefined after a restart.
 */
import type { PbftMachine } from '#managed/core/pbft'
import { eachStep, LastSeen } from '../../invariant'
import { TraceCursor } from './trace-cursor'

/**
 * Views only increase. After sending a view-change (trace kind `left`), a replica never acts in an earlier view, even
 * after a crash or the loss of its disk.
 */
export const viewsMonotonic = eachStep<PbftMachine>(
  'Views Are Monotonic',
  'Castro and Liskov, OSDI 1999, section 4.4',
  () => {
    const cursor = new TraceCursor()
    const views = new LastSeen<number>()
    const viewChanges = new Map<string, number>()
    return (node) => {
      if (node.isByzantine) return null
      const { view, isSilent } = node.machine
      const before = views.replace(node, view) ?? view
      if (view < before) return `${node.id} went back from view ${before} to ${view}.`
      const announced = viewChanges.get(node.id) ?? 0
      if (view < announced && !isSilent)
        return `${node.id} is in view ${view} after it said that it left for ${announced}.`
      for (const entry of cursor.unread(node))
        if (entry.kind === 'left') viewChanges.set(node.id, Math.max(viewChanges.get(node.id) ?? 0, entry.view))
      return null
    }
  },
)

/** The low watermark is the last stable checkpoint, and no pre-prepare is accepted above the high one. */
export const watermarks = eachStep<PbftMachine>('Watermarks', 'Castro and Liskov, OSDI 1999, section 4.3', () => {
  const cursor = new TraceCursor()
  const lows = new LastSeen<number>()
  return (node) => {
    if (node.isByzantine) return null
    const { low, high } = node.machine.watermarks
    let stable = lows.replace(node, low) ?? low
    if (low < stable) return `${node.id}'s low watermark went back from ${stable} to ${low}.`
    for (const entry of cursor.unread(node)) {
      if (entry.kind === 'stable') stable = entry.sequence
      if (entry.kind === 'proposed' && entry.sequence > high) {
        return `${node.id} accepted sequence number ${entry.sequence}, above its high watermark ${high}.`
      }
    }
    return stable === low ? null : `${node.id}'s low watermark is ${low}, its last stable checkpoint ${stable}.`
  }
})
