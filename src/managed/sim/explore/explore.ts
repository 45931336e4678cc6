/**
 * An explicit-state model checker for the real protocol machines: it visits every reachable state of a small cluster,
 * and checks the safety invariants in each. The default order is breadth first, so the first violation has a shortest
 * trace. docs/internals/exhaustive.md explains the reductions.
 *
 * A state is a tuple of integers: the node state and inbox of each instance (running copy of a member), and the budget
 * of proposals, crashes and heartbeats `used`. A state covers another if it has the same nodes and at least its
 * messages, so the other need not be explored. A search by progress expands the least advanced states first. `broken`
 * is a violated invariant.
 */
import { assert, grown, present } from '#core/base'
import type { ProtocolMachine } from '../../core/machine'
import { BucketQueue } from './bucket-queue'
import { Cluster, type Transition, type TraceStep } from './cluster'
import { Covering, NO_STATE } from './covering'
import { checkPair, type InvariantViolation } from './invariants'
import type { NodeState } from './invariants'
import { formatTrace } from './trace'
import { PairMemo } from './pair-memo'
import type { ExploreResult, ExploredViolation, ExploreOptions } from './types'

/** The number of states between two calls of `onProgress`. */
const PROGRESS_STATES = 4096
const FIRST_CAPACITY = 1 << 10

interface Coverage {
  elected: number
  committed: number
  crashed: number
  secondTerm: number
}

export function explore<Machine extends ProtocolMachine>(options: ExploreOptions<Machine>): ExploreResult {
  return new Search(options).run()
}

class Search<Machine extends ProtocolMachine> {
  readonly #options: ExploreOptions<Machine>
  readonly #cluster: Cluster<Machine>
  readonly #covering: Covering
  readonly #usesCovering: boolean
  readonly #isByProgress: boolean
  /**
   * Parallel arrays by state number: the state, its predecessor, its depth, and whether a state of the same or a lower
   * depth covers it.
   */
  #states: Int32Array
  #parents = new Int32Array(FIRST_CAPACITY)
  #depths = new Int32Array(FIRST_CAPACITY)
  #isCovered = new Int32Array(FIRST_CAPACITY)
  #count = 0
  #depthMax = 0
  readonly #queue = new BucketQueue()
  readonly #safePairs = new PairMemo()
  readonly #coverage: Coverage = { elected: 0, committed: 0, crashed: 0, secondTerm: 0 }
  readonly #key: Int32Array
  readonly #inboxes: Int32Array
  #transitions = 0
  #violation: {
    readonly broken: InvariantViolation
    readonly from: number
    readonly trace: readonly TraceStep[]
  } | null = null

  constructor(options: ExploreOptions<Machine>) {
    this.#options = options
    const without = options.without ?? []
    this.#isByProgress = options.order === 'progress'
    this.#usesCovering = !without.includes('covering')
    this.#cluster = new Cluster(options.subject, options.scope, without)
    const { width, instances, sets } = this.#cluster
    // Without the covering reduction, the inboxes are part of the key.
    this.#covering = this.#usesCovering
      ? new Covering(instances.length + 1, instances.length, sets)
      : new Covering(width, 0, sets)
    this.#states = new Int32Array(FIRST_CAPACITY * width)
    this.#key = new Int32Array(width)
    this.#inboxes = new Int32Array(instances.length)
  }

  run(): ExploreResult {
    const { scope, onProgress, isAudited } = this.#options
    const cluster = this.#cluster
    this.#addState(cluster.start(), -1)
    let isStopped = false
    let dequeued = 0
    for (let at = this.#queue.take(); at !== null; at = this.#violation ? null : this.#queue.take()) {
      if (
        this.#count >= scope.statesMax ||
        (dequeued++ % PROGRESS_STATES === 0 && onProgress?.(this.#count, this.#queue.level) === true)
      ) {
        isStopped = true
        break
      }
      if (this.#isCovered[at] === 0) this.#expand(at)
    }
    const violation = this.#violation && this.#withTrace(this.#violation)
    return {
      states: this.#count,
      transitions: this.#transitions,
      nodeStates: cluster.nodes.all.length,
      nodeSteps: cluster.nodes.steps,
      messages: cluster.messages.all.length,
      depth: isStopped ? (this.#isByProgress ? 0 : this.#queue.level) : this.#depthMax,
      isComplete: !isStopped && !violation,
      renamings: cluster.symmetry.permutations.length,
      met: this.#coverage,
      violation,
      audit: isAudited === true ? cluster.nodes.audit() : null,
    }
  }

  #stateAt(number: number): Int32Array {
    const { width } = this.#cluster
    return this.#states.slice(number * width, (number + 1) * width)
  }

  #expand(number: number): void {
    this.#cluster.eachTransition(this.#stateAt(number), (transition) => {
      if (this.#violation) return
      this.#transitions++
      const isNew = this.#addState(transition.state, number)
      const broken = transition.broken ?? (isNew ? this.#checkInvariants(transition.state, transition.instance) : null)
      if (broken) this.#violation = { broken, from: number, trace: transition.trace() }
    })
  }

  /** Stores and enqueues the state unless a visited one covers it. Returns whether it was new. */
  #addState(state: Int32Array, parent: number): boolean {
    const cluster = this.#cluster
    const { width, symmetry } = cluster
    const used = cluster.budgetsFrom(state)
    const key = this.#keyOf(state, used[0] as number)
    if (this.#isSubsumed(state, key)) return false
    const number = this.#count++
    if (this.#count * width > this.#states.length) this.#states = grown(this.#states)
    if (this.#count > this.#parents.length) {
      this.#parents = grown(this.#parents)
      this.#depths = grown(this.#depths)
      this.#isCovered = grown(this.#isCovered)
    }
    this.#states.set(state, number * width)
    this.#parents[number] = parent
    const steps = parent < 0 ? 0 : (this.#depths[parent] as number) + 1
    this.#depths[number] = steps
    if (steps > this.#depthMax) this.#depthMax = steps
    this.#queue.put(number, this.#isByProgress ? cluster.progressOf(state) : steps)
    this.#markVisited(state, key, number, steps)
    // A state with more crashes or heartbeats left also covers the same state with fewer.
    for (let i = 1; i < used.length && this.#usesCovering; i++) {
      const more = this.#keyOf(state, used[i] as number)
      if (!this.#isSubsumed(state, more)) this.#markVisited(state, more, NO_STATE, steps)
    }
    this.#countCoverage(state)
    this.#options.onNodes?.(symmetry.fingerprintsOf(state))
    return true
  }

  #keyOf(state: Int32Array, used: number): number {
    const { instances, symmetry } = this.#cluster
    this.#cluster.canonicalise(state, used, this.#key)
    if (!this.#usesCovering) {
      symmetry.writeInboxes(state, 0, this.#inboxes)
      this.#key.set(this.#inboxes, instances.length + 1)
    }
    return this.#covering.keyOf(this.#key)
  }

  /** Whether a visited state covers this one, under any permutation of members that ties for the canonical form. */
  #isSubsumed(state: Int32Array, key: number): boolean {
    const { symmetry } = this.#cluster
    for (let tie = 0; tie < symmetry.ties; tie++) {
      symmetry.writeInboxes(state, tie, this.#inboxes)
      if (this.#covering.isCovered(key, this.#inboxes)) return true
    }
    return false
  }

  /** Breadth first, a covered state of a lower depth is still expanded: a trace through its cover might be longer. */
  #markVisited(state: Int32Array, key: number, number: number, steps: number): void {
    this.#cluster.symmetry.writeInboxes(state, 0, this.#inboxes)
    this.#covering.add(key, this.#inboxes, number, (covered) => {
      if (this.#isByProgress || (this.#depths[covered] as number) >= steps) this.#isCovered[covered] = 1
    })
  }

  #checkInvariants(state: Int32Array, instance: number): InvariantViolation | null {
    const cluster = this.#cluster
    if (!cluster.isCorrect(instance)) return null
    const changed = cluster.nodeAt(state, instance)
    for (let other = 0; other < cluster.instances.length; other++) {
      if (other === instance || !cluster.isCorrect(other)) continue
      const node = cluster.nodeAt(state, other)
      const [one, two] = changed.number < node.number ? [changed, node] : [node, changed]
      const isSafe = this.#safePairs.get(one.number, two.number, () => (this.#checkPair(one, two) ? 0 : 1))
      if (isSafe === 0) return this.#checkPair(one, two)
    }
    return null
  }

  #checkPair(one: NodeState, two: NodeState): InvariantViolation | null {
    return checkPair(one, two, this.#cluster.ids, this.#options.subject)
  }

  #countCoverage(state: Int32Array): void {
    const { instances } = this.#cluster
    let isElected = false
    let isCommitted = false
    let latest = 0
    let earliest = Infinity
    for (let instance = 0; instance < instances.length; instance++) {
      const { led, committed } = this.#cluster.nodeAt(state, instance)
      if (committed.length > 0) isCommitted = true
      for (const term of led) {
        isElected = true
        if (term > latest) latest = term
        if (term < earliest) earliest = term
      }
    }
    if (isElected) this.#coverage.elected++
    if (isCommitted) this.#coverage.committed++
    if (this.#cluster.hasCrashed(state)) this.#coverage.crashed++
    if (latest > earliest) this.#coverage.secondTerm++
  }

  /** Rebuilds the trace to a violation, by finding again the transition between each state and its predecessor. */
  #withTrace({
    broken,
    from,
    trace,
  }: {
    readonly broken: InvariantViolation
    readonly from: number
    readonly trace: readonly TraceStep[]
  }): ExploredViolation {
    const steps = [trace]
    for (let at = from; (this.#parents[at] as number) >= 0; at = this.#parents[at] as number)
      steps.push(this.#traceOf(at))
    return { ...broken, path: formatTrace(steps.reverse(), this.#cluster) }
  }

  #traceOf(number: number): readonly TraceStep[] {
    const wanted = this.#stateAt(number)
    let found: readonly TraceStep[] | null = null
    this.#cluster.eachTransition(this.#stateAt(this.#parents[number] as number), (transition: Transition) => {
      if (found === null && transition.state.every((value, i) => value === wanted[i])) found = transition.trace()
    })
    assert(found !== null, 'a state was reached from the one before it')
    return present<readonly TraceStep[]>(found, 'the transition has a trace')
  }
}
