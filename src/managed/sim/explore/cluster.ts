/**
 * The model checker's transition system: the initial state and next-state relation of a small cluster.
 *
 * An instance is one running copy of a member: a correct member has one, a Byzantine twin has two. A state is a tuple
 * of integers: the node state of each instance, then the inbox of each (the set of messages that may reach it), then
 * the number of proposals, crashes and heartbeats used so far.
 *
 * As in a TLA+ model, delivery does not remove a message, so it may arrive at any time, any number of times, or never.
 * That covers loss, delay, duplication and reordering. Replies that change no node are sent eagerly: see `#saturate`.
 *
 * The scope is the bounds of the search. An epoch is a term, ballot round or view. A node's height is the longest path
 * to its state. In a transition, `after` is the new node state and `broken` the violated invariant, or null.
 * `isWriteLost` means that the node crashes before the step's write is durable.
 */
import { assert, present } from '#core/base'
import type { ProtocolMachine } from '../../core/machine'
import type { InvariantViolation, NodeState } from './invariants'
import { Messages, MessageSets } from './messages'
import { Symmetry, symmetriesOf } from './symmetry'
import { ENTRIES_MAX, type NodeInput } from './node-run'
import { NodeStates, type NodeTransition } from './node-states'
import { PairMemo } from './pair-memo'
import type { ExploreScope, Reduction, Subject } from './types'

/** One line of a trace: what an instance received and sent in one step. Messages are given by their numbers. */
export interface TraceStep {
  readonly instance: number
  /** Null if the input was not a message. */
  readonly received: number | null
  readonly sent: readonly number[]
  readonly description: string
}

/** One transition of the cluster. `state` is a shared buffer, which the next transition overwrites. */
export interface Transition {
  readonly instance: number
  readonly state: Int32Array
  readonly broken: InvariantViolation | null
  /** Returns the step, followed by the eager replies that it triggered. */
  readonly trace: () => readonly TraceStep[]
}

/** The possible deliveries from an inbox: `replies` leave the node unchanged, and `steps` are real transitions. */
interface Deliveries {
  readonly replies: readonly { readonly message: number; readonly sent: readonly number[] }[]
  readonly steps: readonly {
    readonly message: number
    readonly isWriteLost: boolean
    readonly transition: NodeTransition
  }[]
}

interface Step {
  readonly instance: number
  readonly received: number | null
  /** The budget that the step consumes, packed as in a state. */
  readonly used: number
  readonly transition: NodeTransition
  readonly description: () => string
}

/** The counts of proposals, crashes and heartbeats are packed into one integer, as digits of this base. */
const USED_MAX = 64
/** The weight of a crash or heartbeat in `progressOf`. It normally exceeds the sum of all nodes' heights. */
const USED_PROGRESS = 400
const LOST_WRITE_SUFFIX = ', and dies before it is durable'

export class Cluster<Machine extends ProtocolMachine> {
  readonly ids: readonly string[]
  /** The member index of each instance. A twin appears twice. */
  readonly instances: readonly number[]
  readonly symmetry: Symmetry
  readonly messages: Messages
  readonly sets: MessageSets
  readonly nodes: NodeStates<Machine>
  readonly width: number
  readonly #scope: ExploreScope
  /** Adjacency matrix of the instances, with one row for each sender. */
  readonly #isLinked: readonly boolean[]
  readonly #isReduced: boolean
  readonly #next: Int32Array
  readonly #budgets = new Map<number, readonly number[]>()
  readonly #deliveriesMemo = new PairMemo()
  readonly #deliveries: Deliveries[] = []

  constructor(subject: Subject<Machine>, scope: ExploreScope, disabledReductions: readonly Reduction[]) {
    assert(scope.proposalsMax + scope.termsMax <= ENTRIES_MAX, 'the scope stays below the limits of the machines')
    this.#scope = scope
    this.#isReduced = !disabledReductions.includes('covering')
    this.ids = Array.from({ length: scope.nodes }, (_, i) => `n${i + 1}`)
    const twins = (scope.twins ?? []).map((id) => this.ids.indexOf(id))
    this.instances = [...this.ids.keys(), ...twins]
    const isSymmetric = subject.isSymmetric && twins.length === 0 && !disabledReductions.includes('symmetry')
    const permutations = symmetriesOf(this.ids, isSymmetric, (order) => this.#preservesScope(order))
    this.messages = new Messages(permutations, disabledReductions.includes('spent') ? () => null : subject.expiry)
    this.sets = new MessageSets(this.messages, permutations.length)
    this.nodes = new NodeStates(subject, this.ids, permutations, this.messages, scope)
    this.symmetry = new Symmetry(permutations, this.instances.length, this.nodes, this.sets)
    this.width = 2 * this.instances.length + 1
    this.#isLinked = this.instances.flatMap((_, from) =>
      [...this.instances.keys()].map((to) => areLinked(scope.links, this.#idAt(from), this.#idAt(to))),
    )
    this.#next = new Int32Array(this.width)
  }

  /** A permutation of members is a symmetry only if it preserves the scope's candidates and links. */
  #preservesScope(order: readonly number[]): boolean {
    const of = (id: string): string => this.ids[order[this.ids.indexOf(id)] as number] ?? ''
    const { candidates, links } = this.#scope
    return (
      (candidates?.every((id) => candidates.includes(of(id))) ?? true) &&
      (links?.every(([one, other]) => areLinked(links, of(one), of(other))) ?? true)
    )
  }

  start(): Int32Array {
    const state = new Int32Array(this.width)
    for (const [instance, member] of this.instances.entries()) state[instance] = this.nodes.first(member).number
    this.#saturate(state)
    return state
  }

  nodeAt(state: Int32Array, instance: number): NodeState {
    return this.nodes.get(state[instance] as number)
  }

  isCorrect(instance: number): boolean {
    return instance < this.ids.length && !(this.#scope.twins?.includes(this.ids[instance] as string) ?? false)
  }

  #usedIn(state: Int32Array): { proposals: number; crashes: number; heartbeats: number } {
    const used = state[this.width - 1] as number
    return {
      proposals: used % USED_MAX,
      crashes: Math.floor(used / USED_MAX) % USED_MAX,
      heartbeats: Math.floor(used / USED_MAX / USED_MAX),
    }
  }

  /**
   * Returns the packed budget use of `state`, followed by every use within the scope with more crashes or heartbeats.
   */
  budgetsFrom(state: Int32Array): readonly number[] {
    const used = state[this.width - 1] as number
    const known = this.#budgets.get(used)
    if (known) return known
    const { proposals, crashes, heartbeats } = this.#usedIn(state)
    const more: number[] = []
    for (let b = heartbeats; b <= this.#scope.beatsMax; b++)
      for (let c = crashes; c <= this.#scope.crashesMax; c++) more.push(proposals + (c + b * USED_MAX) * USED_MAX)
    this.#budgets.set(used, more)
    return more
  }

  /** The level of a state in a search by progress: crashes and heartbeats used first, then the heights of its nodes. */
  progressOf(state: Int32Array): number {
    const { crashes, heartbeats } = this.#usedIn(state)
    let progress = (crashes + heartbeats) * USED_PROGRESS
    for (let instance = 0; instance < this.instances.length; instance++)
      progress += this.nodes.heightOf(state[instance] as number)
    return progress
  }

  isCrashLeft(used: number): boolean {
    return Math.floor(used / USED_MAX) % USED_MAX < this.#scope.crashesMax
  }

  /** Whether any member has crashed on the path to this state. */
  hasCrashed(state: Int32Array): boolean {
    return this.#usedIn(state).crashes > 0
  }

  /**
   * Sends every reply that leaves its sender unchanged, up to a fixed point. Such a reply uses no budget and disables
   * no transition, so it needs no step of its own. Then drops the stale requests that members in the scope's last term
   * have already replied to. `onReply` is called for each new reply.
   */
  #saturate(state: Int32Array, onReply?: (reply: TraceStep) => void): void {
    const count = this.instances.length
    if (!this.#isReduced) return
    for (let instance = 0, quiet = 0; quiet < count; instance = (instance + 1) % count) {
      quiet++
      const { replies } = this.#deliveriesAt(state[instance] as number, state[count + instance] as number)
      for (const { message, sent } of replies) {
        let isNew = false
        for (const each of sent) if (this.#send(state, instance, each)) isNew = true
        if (!isNew) continue
        quiet = 0
        onReply?.({ instance, received: message, sent, description: this.#describeDelivery(instance, message) })
      }
    }
    for (let instance = 0; instance < count; instance++) {
      const { epoch } = this.nodeAt(state, instance)
      if (epoch === this.#scope.termsMax)
        state[count + instance] = this.sets.withoutRejected(state[count + instance] as number, epoch)
    }
  }

  /** Memoised by node state and inbox. */
  #deliveriesAt(number: number, set: number): Deliveries {
    const index = this.#deliveriesMemo.get(
      number,
      set,
      () => this.#deliveries.push(this.#computeDeliveries(this.nodes.get(number), set)) - 1,
    )
    return this.#deliveries[index] as Deliveries
  }

  #computeDeliveries(node: NodeState, set: number): Deliveries {
    const { crashesMax, termsMax } = this.#scope
    const replies: { message: number; sent: readonly number[] }[] = []
    const steps: { message: number; isWriteLost: boolean; transition: NodeTransition }[] = []
    for (const message of this.sets.get(set)) {
      const transition = this.nodes.deliver(node, message, false)
      const isReplyOnly = transition.after === node && transition.broken === null
      if (!isReplyOnly || (!this.#isReduced && transition.sent.length > 0))
        steps.push({ message, isWriteLost: false, transition })
      else if (transition.sent.length > 0) replies.push({ message, sent: transition.sent })
      if (transition.hasWritten && crashesMax > 0)
        steps.push({ message, isWriteLost: true, transition: this.nodes.deliver(node, message, true) })
    }
    return {
      replies,
      steps: steps.filter(({ transition }) => transition.broken !== null || transition.after.epoch <= termsMax),
    }
  }

  /** Visits every successor of `state`, with its eager replies already sent. */
  eachTransition(state: Int32Array, visit: (transition: Transition) => void): void {
    const count = this.instances.length
    const isCrashLeft = this.isCrashLeft(state[this.width - 1] as number)
    for (let instance = 0; instance < count; instance++) {
      const node = this.nodeAt(state, instance)
      for (const { message, isWriteLost, transition } of this.#deliveriesAt(
        node.number,
        state[count + instance] as number,
      ).steps) {
        if (isWriteLost && !isCrashLeft) continue
        const description = (): string =>
          `${this.#describeDelivery(instance, message)}${isWriteLost ? LOST_WRITE_SUFFIX : ''}`
        this.#visit(
          state,
          { instance, received: message, used: isWriteLost ? USED_MAX : 0, transition, description },
          visit,
        )
      }
      this.#eachInput(state, instance, node, visit)
    }
  }

  /** Visits the steps other than deliveries: election timeouts, proposals, heartbeats and crashes. */
  #eachInput(state: Int32Array, instance: number, node: NodeState, visit: (transition: Transition) => void): void {
    const { termsMax, proposalsMax, crashesMax, beatsMax, candidates } = this.#scope
    const { proposals, crashes, heartbeats } = this.#usedIn(state)
    const id = this.#idAt(instance)
    const input = (what: Exclude<NodeInput, { kind: 'deliver' }>, used: number, description: string): void => {
      const transition = this.nodes.take(node, what, false)
      this.#visit(state, { instance, received: null, used, transition, description: () => description }, visit)
      if (!transition.hasWritten || crashes >= crashesMax) return
      const crashed = this.nodes.take(node, what, true)
      this.#visit(
        state,
        {
          instance,
          received: null,
          used: used + USED_MAX,
          transition: crashed,
          description: () => `${description}${LOST_WRITE_SUFFIX}`,
        },
        visit,
      )
    }
    if (!node.isLeader && node.epoch < termsMax && (candidates?.includes(this.ids[node.member] as string) ?? true))
      input({ kind: 'timeout' }, 0, `${id} stands`)
    if (node.isLeader && proposals < proposalsMax)
      input({ kind: 'propose', number: proposals + 1 }, 1, `${id} is asked for c${proposals + 1}`)
    if (node.isLeader && heartbeats < beatsMax)
      input({ kind: 'beat' }, USED_MAX * USED_MAX, `${id} lets a heartbeat interval pass`)
    if (crashes < crashesMax) {
      const transition = this.nodes.take(node, { kind: 'crash' }, false)
      this.#visit(
        state,
        { instance, received: null, used: USED_MAX, transition, description: () => `${id} crashes and starts again` },
        visit,
      )
    }
  }

  #describeDelivery(instance: number, message: number): string {
    const { from, kind } = this.messages.get(message)
    return `${this.#idAt(instance)} hears ${kind} of ${this.ids[from] ?? ''}`
  }

  /** The second instance of a twin has a prime: n1'. */
  #idAt(instance: number): string {
    const id = present(this.ids[this.instances[instance] as number], 'every instance belongs to a member')
    return instance < this.ids.length ? id : `${id}'`
  }

  #visit(state: Int32Array, step: Step, visit: (transition: Transition) => void): void {
    const {
      instance,
      transition: { after, sent, broken },
    } = step
    const before = state[instance] as number
    const isOutside = after.epoch > this.#scope.termsMax || (after.number === before && sent.length === 0)
    if (isOutside && broken === null) return
    const next = this.#next
    this.#apply(state, step, next)
    if (
      after.number === before &&
      broken === null &&
      next.every((value, i) => value === state[i] || i === this.width - 1)
    )
      return
    this.#saturate(next)
    visit({
      instance,
      state: next,
      broken: this.isCorrect(instance) ? broken : null,
      trace: () => this.#traceOf(state, step),
    })
  }

  #apply(state: Int32Array, { instance, used, transition: { after, sent } }: Step, next: Int32Array): void {
    const count = this.instances.length
    next.set(state)
    next[instance] = after.number
    next[this.width - 1] = (state[this.width - 1] as number) + used
    for (const message of sent) this.#send(next, instance, message)
    next[count + instance] = this.sets.withoutStale(next[count + instance] as number, after.epoch, after.isCandidate)
  }

  #traceOf(state: Int32Array, step: Step): TraceStep[] {
    const {
      instance,
      received,
      transition: { sent },
    } = step
    const trace: TraceStep[] = [{ instance, received, sent, description: step.description() }]
    const after = state.slice()
    this.#apply(state, step, after)
    this.#saturate(after, (reply) => trace.push(reply))
    return trace
  }

  /** Adds a message to the inboxes of its recipients. Returns true if any inbox changed. */
  #send(next: Int32Array, from: number, message: number): boolean {
    const count = this.instances.length
    let isNew = false
    for (let instance = 0; instance < count; instance++) {
      if (!this.canReceive(instance, from, message)) continue
      const { epoch, isCandidate } = this.nodeAt(next, instance)
      const before = next[count + instance] as number
      const after = this.sets.withoutStale(this.sets.with(before, message), epoch, isCandidate)
      next[count + instance] = after
      if (after !== before) isNew = true
    }
    return isNew
  }

  /** Whether the message is addressed to `instance`, and a link leads there from the instance `from`. */
  canReceive(instance: number, from: number, message: number): boolean {
    return (
      this.instances[instance] === this.messages.get(message).to &&
      this.#isLinked[from * this.instances.length + instance] === true
    )
  }

  /** Writes the state's key: the canonical form of its nodes (see symmetry.ts), followed by `used`. */
  canonicalise(state: Int32Array, used: number, key: Int32Array): void {
    this.symmetry.canonicalise(state, this.isCrashLeft(used), key)
    key[this.instances.length] = used
  }
}

const areLinked = (links: ExploreScope['links'], one: string, other: string): boolean =>
  links?.some(([a, b]) => (a === one && b === other) || (a === other && b === one)) ?? true
