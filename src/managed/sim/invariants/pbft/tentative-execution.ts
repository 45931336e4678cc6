/**
 * Checks PBFT's tentative execution (Castro and Liskov, OSDI 1999, section 5.1.2).
 *
 * Each replica records its actions in a trace. `said` is a signed message, `proposed` an accepted pre-prepare, and
 * `installed` a state transfer. Checks run after a simulated node's step, and return a description of the violation, or
 * null.
 */
import type { PbftMachine } from '#managed/core/pbft'
import type { Invariant, InvariantCheck, NodeView, World } from '../../invariant'
import { TraceCursor } from './trace-cursor'

interface Batch {
  readonly view: number
  readonly sequence: number
  readonly digest: string
}

class TentativeExecution implements InvariantCheck<PbftMachine> {
  readonly #world: World<PbftMachine>
  readonly #cursor = new TraceCursor()
  /** The last committed sequence number that each node has executed. */
  readonly #last = new Map<string, { readonly incarnation: number; readonly sequence: number }>()
  /** What each node has executed tentatively, above its low watermark at its last restart. */
  readonly #tentative = new Map<string, Batch[]>()
  /** The replicas that executed each batch tentatively, by view, sequence number and digest. */
  readonly #executors = new Map<string, Set<string>>()
  /** What a quorum has executed tentatively in one view, by sequence number. */
  readonly #accepted = new Map<number, Batch>()
  /** What was proposed or committed, by sequence number. */
  readonly #proposals = new Map<number, Batch[]>()

  constructor(world: World<PbftMachine>) {
    this.#world = world
  }

  afterStep(node: NodeView<PbftMachine>): string | null {
    for (const entry of this.#cursor.unread(node)) {
      if (entry.kind === 'executed' || entry.kind === 'installed')
        this.#last.set(node.id, { incarnation: node.incarnation, sequence: entry.sequence })
      const failure =
        entry.kind === 'executed-tentatively'
          ? this.#checkExecution(node, entry)
          : entry.kind === 'proposed' || entry.kind === 'committed'
            ? this.#checkProposal(node.id, entry)
            : null
      if (failure !== null) return failure
    }
    return null
  }

  afterRestart(node: NodeView<PbftMachine>): string | null {
    if (node.isByzantine) return null
    const { machine } = node
    const { low } = machine.watermarks
    const tentative = (this.#tentative.get(node.id) ?? []).filter(({ sequence }) => sequence > low)
    this.#tentative.set(node.id, tentative)
    const resendsCommit = ({ view, sequence, digest }: Batch): boolean =>
      machine.trace
        .since(0)
        .some(
          (entry) =>
            entry.kind === 'said' &&
            entry.statement === 'commit' &&
            entry.view === view &&
            entry.sequence === sequence &&
            entry.digest === digest,
        )
    const lost = tentative.find((each) => machine.isInView && each.view === machine.view && !resendsCommit(each))
    if (lost)
      return `${node.id} has lost the certificate on which it executed sequence number ${lost.sequence} tentatively in view ${lost.view}.`
    return this.afterStep(node)
  }

  #checkExecution(node: NodeView<PbftMachine>, batch: Batch): string | null {
    const { view, sequence, digest } = batch
    const last = this.#last.get(node.id)
    if (last?.incarnation === node.incarnation && sequence !== last.sequence + 1) {
      return `${node.id} executed sequence number ${sequence} tentatively behind ${last.sequence}.`
    }
    const tentative = this.#tentative.get(node.id)
    if (tentative) tentative.push(batch)
    else this.#tentative.set(node.id, [batch])
    const key = `${view} ${sequence} ${digest}`
    const executors = (this.#executors.get(key) ?? new Set<string>()).add(node.id)
    this.#executors.set(key, executors)
    // Twins count as one Byzantine member.
    const byzantineIds = new Set(this.#world.nodes.filter((each) => each.isByzantine).map((each) => each.id))
    if (executors.size + byzantineIds.size < node.machine.quorum.size || this.#accepted.has(sequence)) return null
    this.#accepted.set(sequence, batch)
    return (
      this.#proposals
        .get(sequence)
        ?.map((each) => contradiction(batch, each, node.id))
        .find((each) => each !== null) ?? null
    )
  }

  #checkProposal(by: string, { view, sequence, digest }: Batch): string | null {
    const proposals = this.#proposals.get(sequence) ?? []
    if (!proposals.some((each) => each.view === view && each.digest === digest))
      proposals.push({ view, sequence, digest })
    this.#proposals.set(sequence, proposals)
    const accepted = this.#accepted.get(sequence)
    return accepted ? contradiction(accepted, { view, sequence, digest }, by) : null
  }
}

function contradiction(accepted: Batch, other: Batch, by: string): string | null {
  if (other.digest === accepted.digest || other.view <= accepted.view) return null
  return `${by}: sequence number ${accepted.sequence} is another batch in view ${other.view} than a quorum executed tentatively in view ${accepted.view}.`
}

/**
 * A tentative execution directly follows the last committed one, and its prepared certificate survives a restart in the
 * same view. A batch that a quorum (counting all Byzantine members) executed tentatively in one view is the one that
 * commits and that every later view proposes, so a client may trust such a quorum of replies.
 */
export const tentativeExecution: Invariant<PbftMachine> = {
  name: 'Accepted Tentative Results Are Kept',
  source: 'Castro and Liskov, OSDI 1999, section 5.1.2',
  begin: (world) => new TentativeExecution(world),
}
