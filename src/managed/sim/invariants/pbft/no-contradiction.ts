/**
 * Checks that correct PBFT replicas never equivocate.
 *
 * Each replica records its actions in a trace. `opened` means that a primary sent its new-view, and `proposed` that a
 * pre-prepare was accepted. A replica `isSilent` while it must not vote, after losing its disk. Checks run after a
 * simulated node's step, and return a description of the violation, or null.
 */
import type { PbftMachine, TraceEntry } from '#managed/core/pbft'
import type { Invariant, NodeView } from '../../invariant'
import { TraceCursor } from './trace-cursor'

type SignedStatement = Extract<TraceEntry, { kind: 'said' }>

/**
 * No correct replica signs two different pre-prepares, prepares or commits for one view and sequence number, even
 * across crashes. So a replica that restarts in the same view still has the batches it signed for, and a primary has
 * its new-view. A replica that lost its disk stays silent in that view.
 */
export const noContradiction: Invariant<PbftMachine> = {
  name: 'No Contradiction',
  source: 'Castro and Liskov, OSDI 1999, section 4.2',
  begin() {
    const cursor = new TraceCursor()
    /** Signed statements (trace kind `said`) by replica, then by sequence number. */
    const statements = new Map<string, Map<number, SignedStatement[]>>()
    const newViews = new Map<string, number>()
    const check = (node: NodeView<PbftMachine>): string | null => {
      let ownStatements = statements.get(node.id)
      if (!ownStatements) statements.set(node.id, (ownStatements = new Map<number, SignedStatement[]>()))
      for (const entry of cursor.unread(node)) {
        if (entry.kind === 'opened') newViews.set(node.id, Math.max(newViews.get(node.id) ?? 0, entry.view))
        if (entry.kind !== 'said') continue
        const { view, sequence, digest, statement } = entry
        const atSequence = ownStatements.get(sequence) ?? []
        const known = atSequence.find((each) => each.view === view && each.statement === statement)
        if (known === undefined) ownStatements.set(sequence, [...atSequence, entry])
        else if (known.digest !== digest)
          return `${node.id} signed two different ${statement}s for view ${view}, sequence number ${sequence}.`
      }
      return null
    }
    return {
      afterStep: check,
      afterRestart(node) {
        if (node.isByzantine) return null
        const { machine } = node
        if (machine.isSilent) return check(node)
        const { low } = machine.watermarks
        const view = newViews.get(node.id) ?? 0
        if (machine.view < view || (machine.view === view && !machine.isInView))
          return `${node.id} has forgotten with what it opened view ${view}.`
        if (!machine.isInView) return null
        const proposed = new Set<string>()
        for (const entry of machine.trace.since(0)) {
          if (entry.kind === 'proposed') proposed.add(`${entry.view} ${entry.sequence} ${entry.digest}`)
        }
        for (const { view, sequence, digest } of [...(statements.get(node.id)?.values() ?? [])].flat()) {
          if (view !== machine.view || sequence <= low || proposed.has(`${view} ${sequence} ${digest}`)) continue
          return `${node.id} has forgotten what it said in view ${view} of sequence number ${sequence}.`
        }
        return check(node)
      },
    }
  },
}
