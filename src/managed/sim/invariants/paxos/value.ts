/**
 * Helpers of the Paxos invariants: reading "facts" (the actions that a machine reports for each turn), comparing
 * values, and finding a slot's configuration.
 *
 * A turn is one batch of a node's inputs, whose effects are handled together.
 */
import {
  ConfigurationHistory,
  decodeConfiguration,
  type Accepted,
  type Configuration,
  type PaxosFact,
  type PaxosMachine,
} from '#managed/core/paxos'
import { eachStep, type Invariant, type NodeView, type World } from '../../invariant'

/** Two values of one slot are the same if they have equal contents and were first proposed in the same ballot. */
export function isSameValue(one: Accepted, other: Accepted): boolean {
  if (one === other) return true
  if (one.origin !== other.origin || one.kind !== other.kind || one.data.length !== other.data.length) return false
  return one.data === other.data || one.data.every((byte, i) => byte === other.data[i])
}

export const describeValue = ({ slot, ballot, origin, kind }: Accepted): string =>
  `${kind} of ballot ${origin} in slot ${slot}, accepted in ballot ${ballot}`

const NO_FACTS: readonly PaxosFact[] = []

/** Returns the facts of each turn once, however often the member is inspected. */
export class FactCursor {
  readonly #seen = new Map<string, readonly PaxosFact[]>()

  unread({ id, machine }: NodeView<PaxosMachine>): readonly PaxosFact[] {
    const { facts } = machine
    if (facts.length === 0 || this.#seen.get(id) === facts) return NO_FACTS
    this.#seen.set(id, facts)
    return facts
  }
}

/** Defines an invariant that checks each fact. */
export const eachFact = (
  name: string,
  source: string,
  begin: (world: World<PaxosMachine>) => (fact: PaxosFact, node: NodeView<PaxosMachine>) => string | null,
): Invariant<PaxosMachine> =>
  eachStep(name, source, (world) => {
    const cursor = new FactCursor()
    const check = begin(world)
    return (node) => {
      for (const fact of cursor.unread(node)) {
        const failure = check(fact, node)
        if (failure !== null) return failure
      }
      return null
    }
  })

/** The configuration of each slot, derived from the chosen values as any member first reports them. */
export class DecidedConfigurations {
  #history: ConfigurationHistory | null = null
  #alpha = 1
  /** Every slot up to here is known to be chosen. */
  chosen = 0
  readonly #outOfOrder = new Map<number, Accepted>()

  /** Call before `record`: takes the initial configuration from a member that has just started. */
  begin(machine: PaxosMachine): void {
    if (this.#history) return
    const { options, history } = machine.inspect
    this.#alpha = options.alpha
    this.#history = new ConfigurationHistory(history.steps)
  }

  /** Records a chosen entry. Entries may arrive in any order. */
  record(entry: Accepted): void {
    if (entry.slot <= this.chosen) return
    this.#outOfOrder.set(entry.slot, entry)
    for (let next = this.#outOfOrder.get(this.chosen + 1); next; next = this.#outOfOrder.get(this.chosen + 1)) {
      this.#outOfOrder.delete(next.slot)
      this.chosen++
      const configuration = next.kind === 'members' ? decodeConfiguration(next.data) : null
      if (configuration) this.#history?.add(next.slot + this.#alpha, configuration)
    }
  }

  at(slot: number): Configuration | null {
    return this.#history?.at(slot) ?? null
  }
}
