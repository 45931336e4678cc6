/**
 * The acceptor's rule P1a (Paxos Made Simple, section 2.2), including that promises and accepted values survive
 * crashes.
 *
 * A fact is an action that a member reports, such as learning that a value is `chosen`. `granted` means that an accept
 * message of ballot `asked` was admitted, and `accepted` that it is durable. Checks run after a simulated node's step,
 * and return a description of the violation, or null.
 */
import { decodeHardState, type Accepted, type PaxosMachine } from '#managed/core/paxos'
import type { Invariant, NodeView } from '../../invariant'
import { FactCursor, describeValue } from './value'

/** What one acceptor has promised and accepted, across all its incarnations. */
interface AcceptorHistory {
  promised: number
  readonly accepted: Map<number, Accepted>
}

export const promiseRule: Invariant<PaxosMachine> = {
  name: 'Promise: an acceptor accepts nothing below what it has promised, and forgets neither',
  source: 'Lamport, Paxos Made Simple, section 2.2 (P1a), and section 2.5 for what survives a crash',
  begin() {
    const cursor = new FactCursor()
    const histories = new Map<string, AcceptorHistory>()
    const historyOf = (id: string): AcceptorHistory => {
      let found = histories.get(id)
      if (!found) histories.set(id, (found = { promised: 0, accepted: new Map() }))
      return found
    }
    return {
      afterStep(node) {
        const { promised, leaseBallot } = node.machine.inspect
        const history = historyOf(node.id)
        for (const fact of cursor.unread(node)) {
          if (fact.kind === 'promised') history.promised = Math.max(history.promised, fact.ballot)
          else if (fact.kind === 'accepted') history.accepted.set(fact.entry.slot, fact.entry)
          else if (fact.kind === 'chosen') history.accepted.delete(fact.entry.slot)
          // Accepting a value in a ballot implies a promise for that ballot.
          if ((fact.kind === 'accepted' || fact.kind === 'chosen') && fact.entry.ballot > promised) {
            return `${node.id} holds ${describeValue(fact.entry)}, and has promised no more than ballot ${promised}.`
          }
          if (fact.kind === 'promised' && promiseInSnapshot(node.machine) < fact.ballot) {
            return `${node.id} has promised ballot ${fact.ballot}, which a snapshot would not keep.`
          }
          if (fact.kind === 'granted' && fact.asked < fact.promised) {
            return `${node.id} accepts in ballot ${fact.asked}, and has promised ballot ${fact.promised}.`
          }
        }
        if (leaseBallot > promised)
          return `${node.id} grants a lease in ballot ${leaseBallot}, and has promised no more than ballot ${promised}.`
        return promised < history.promised
          ? `${node.id} has promised ballot ${history.promised}, and goes back to ${promised}.`
          : null
      },
      afterRestart: (node) => checkRecovered(node, historyOf(node.id)),
    }
  },
}

/** The promised ballot in the hard state of a snapshot. On recovery, later log records usually mask its loss. */
const promiseInSnapshot = (machine: PaxosMachine): number =>
  Math.max(0, ...machine.hardRecords().map(({ payload }) => decodeHardState(payload)?.promised ?? 0))

function checkRecovered(node: NodeView<PaxosMachine>, { promised, accepted }: AcceptorHistory): string | null {
  const { inspect } = node.machine
  if (inspect.promised < promised)
    return `${node.id} has promised ballot ${promised}, and knows only of ${inspect.promised} after its restart.`
  const { committedIndex } = node.machine.status()
  for (const [slot, entry] of accepted) {
    if (slot <= committedIndex) accepted.delete(slot)
    else if ((inspect.accepted(slot)?.ballot ?? 0) < entry.ballot)
      return `${node.id} has accepted ${describeValue(entry)}, and has lost it after its restart.`
  }
  return null
}
