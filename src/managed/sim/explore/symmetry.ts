/**
 * Symmetry reduction for the model checker. If members are interchangeable, states that differ only by a permutation of
 * members are equivalent. Their canonical form is the smallest tuple of node fingerprints under all permutations.
 * Inboxes (the messages in flight to each instance of a member) are not part of it: covering.ts compares them.
 */
import type { MessageSets } from './messages'
import type { NodeState } from './invariants'

/** Maps each member index to a new one. */
export type Permutation = readonly number[]

interface Nodes {
  get: (number: number) => NodeState
  fingerprintOf: (form: number) => string
}

export class Symmetry {
  readonly permutations: readonly Permutation[]
  readonly #instances: number
  readonly #nodes: Nodes
  readonly #sets: MessageSets
  readonly #candidate: Int32Array
  /** The permutations that gave the last canonical form. */
  readonly #best: number[] = []

  constructor(permutations: readonly Permutation[], instances: number, nodes: Nodes, sets: MessageSets) {
    this.permutations = permutations
    this.#instances = instances
    this.#nodes = nodes
    this.#sets = sets
    this.#candidate = new Int32Array(instances)
  }

  /**
   * Writes the canonical form of the nodes into `form`. While a crash is still possible, nodes are also distinguished
   * by their durable state.
   */
  canonicalise(state: Int32Array, isCrashLeft: boolean, form: Int32Array): void {
    this.#best.length = 0
    for (let r = 0; r < this.permutations.length; r++) {
      this.#formUnder(r, state, isCrashLeft, this.#candidate)
      const difference = this.#best.length === 0 ? -1 : this.#compare(form)
      if (difference < 0) {
        form.set(this.#candidate)
        this.#best.length = 0
      }
      if (difference <= 0) this.#best.push(r)
    }
  }

  /** The number of permutations that gave the last canonical form. */
  get ties(): number {
    return this.#best.length
  }

  /** Writes the inboxes of the state that was canonicalised last, under one of those permutations. */
  writeInboxes(state: Int32Array, tie: number, inboxes: Int32Array): void {
    const permutation = this.#best[tie] as number
    const order = this.permutations[permutation] as Permutation
    for (let instance = 0; instance < this.#instances; instance++)
      inboxes[order[instance] ?? instance] = this.#sets.permuted(
        permutation,
        state[this.#instances + instance] as number,
      )
  }

  /** Returns the full fingerprints of the nodes under every permutation. Unlike ids, they compare across searches. */
  fingerprintsOf(state: Int32Array): string[] {
    const form = new Int32Array(this.#instances)
    return [...this.permutations.keys()].map((r) => {
      this.#formUnder(r, state, false, form)
      return Array.from(form, (each) => this.#nodes.fingerprintOf(each)).join(' ')
    })
  }

  #formUnder(permutation: number, state: Int32Array, isCrashLeft: boolean, form: Int32Array): void {
    const order = this.permutations[permutation] as Permutation
    for (let instance = 0; instance < this.#instances; instance++) {
      const node = this.#nodes.get(state[instance] as number)
      form[order[instance] ?? instance] = (isCrashLeft ? node.fingerprints : node.volatileFingerprints)[
        permutation
      ] as number
    }
  }

  #compare(form: Int32Array): number {
    for (let instance = 0; instance < this.#instances; instance++) {
      const difference = (this.#candidate[instance] as number) - (form[instance] as number)
      if (difference !== 0) return difference
    }
    return 0
  }
}

/** Returns the identity, followed for a symmetric protocol by every other permutation that preserves the scope. */
export function symmetriesOf(
  ids: readonly string[],
  isSymmetric: boolean,
  preservesScope: (order: Permutation) => boolean,
): Permutation[] {
  const identity = [...ids.keys()]
  return isSymmetric ? permutationsOf(identity).filter(preservesScope) : [identity]
}

/** Returns all permutations, starting with the given order. */
function permutationsOf(members: readonly number[]): number[][] {
  if (members.length === 0) return [[]]
  return members.flatMap((first) =>
    permutationsOf(members.filter((each) => each !== first)).map((rest) => [first, ...rest]),
  )
}
