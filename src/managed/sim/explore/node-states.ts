/**
 * The state graph of single nodes, built lazily for the model checker. States are interned by fingerprint and
 * transitions are memoised, so each step runs on a real machine once, however many cluster states contain it.
 *
 * A fingerprint serialises all state that determines a node's behaviour. The `Subject` adapts a protocol. A claim is a
 * binding statement, such as a vote, whose topic is `about`. `led` lists the terms that a node has led, and `broken` is
 * a violated invariant, or null. With `isWriteLost`, the node crashes before the step's write is durable.
 */
import { AssertionError, present, toHex } from '#core/base'
import type { ProtocolMachine } from '../../core/machine'
import { noContradiction, committedIsFinal, termsOnlyRise, type InvariantViolation, type NodeState } from './invariants'
import type { Messages } from './messages'
import { NodeRun, type NodeInput, type NodeStep } from './node-run'
import { PairMemo } from './pair-memo'
import type { Audit, Claim, ExploreScope, Subject } from './types'

/** The result of one step of one node. */
export interface NodeTransition {
  readonly after: NodeState
  /** Message numbers, without duplicates. */
  readonly sent: readonly number[]
  readonly hasWritten: boolean
  readonly broken: InvariantViolation | null
}

/** Memo codes of the inputs other than messages. They are negative, so they cannot collide with a message number. */
const INPUTS = { timeout: -1, beat: -2, crash: -3, propose: -4 } as const

/** The number of additional edges into a state that are retained for `audit`. */
const OTHER_EDGES_MAX = 3

/** Only a cycle in the graph reaches this height. */
const HEIGHT_MAX = 400

interface Edge {
  readonly before: NodeState
  readonly step: NodeStep
}

export class NodeStates<Machine extends ProtocolMachine> {
  readonly all: NodeState[] = []
  readonly #subject: Subject<Machine>
  readonly #ids: readonly string[]
  readonly #messages: Messages
  readonly #rename: readonly ((id: string) => string)[]
  readonly #crashesMax: number
  readonly #hasHeartbeats: boolean
  readonly #byKey = new Map<string, NodeState>()
  readonly #fingerprintIds = new Map<string, number>()
  readonly #texts: string[] = []
  readonly #transitions: NodeTransition[] = []
  /** The source state and step of each transition. */
  readonly #edges: Edge[] = []
  /** By state number: the edges into it, other than the first. */
  readonly #otherEdges: Edge[][] = []
  readonly #transitionOf = new PairMemo()
  /** By state number: its height (see `heightOf`) and its successors. */
  readonly #heights: number[] = []
  readonly #successors: number[][] = []

  constructor(
    subject: Subject<Machine>,
    ids: readonly string[],
    permutations: readonly (readonly number[])[],
    messages: Messages,
    scope: ExploreScope,
  ) {
    this.#subject = subject
    this.#ids = ids
    this.#messages = messages
    this.#crashesMax = scope.crashesMax
    this.#hasHeartbeats = scope.beatsMax > 0
    this.#rename = permutations.map((order) => (id) => ids[order[ids.indexOf(id)] as number] ?? id)
  }

  /** The length of the longest known path to this state, without crashes. It measures how far the node has advanced. */
  heightOf(number: number): number {
    return this.#heights[number] as number
  }

  /** Adds an edge, and propagates the increase in height. */
  #addEdge(from: number, to: number): void {
    ;(this.#successors[from] ??= []).push(to)
    const raised = [from]
    for (let at = raised.pop(); at !== undefined; at = raised.pop()) {
      const height = (this.#heights[at] as number) + 1
      if (height > HEIGHT_MAX) continue
      for (const next of this.#successors[at] ?? []) {
        if ((this.#heights[next] as number) >= height) continue
        this.#heights[next] = height
        raised.push(next)
      }
    }
  }

  get steps(): number {
    return this.#transitions.length
  }

  get(number: number): NodeState {
    return present(this.all[number], 'a state is known by its number')
  }

  /** Returns the full text of a fingerprint id. */
  fingerprintOf(key: number): string {
    return present(this.#texts[key], 'the fingerprint exists')
  }

  first(member: number): NodeState {
    return this.#intern(new NodeRun(this.#subject, this.#ids, this.#ids[member] as string), member, null, null).after
  }

  deliver(state: NodeState, message: number, isWriteLost: boolean): NodeTransition {
    return this.#transition(state, message, isWriteLost, () => {
      const { from, bytes } = this.#messages.get(message)
      return { kind: 'deliver', from: this.#ids[from] as string, bytes }
    })
  }

  take(state: NodeState, input: Exclude<NodeInput, { kind: 'deliver' }>, isWriteLost: boolean): NodeTransition {
    const code = input.kind === 'propose' ? INPUTS.propose - input.number : INPUTS[input.kind]
    return this.#transition(state, code, isWriteLost, () => input)
  }

  #transition(state: NodeState, code: number, isWriteLost: boolean, input: () => NodeInput): NodeTransition {
    const number = this.#transitionOf.get(state.number, code * 2 + (isWriteLost ? 1 : 0), () => {
      const step: NodeStep = { input: input(), isWriteLost }
      this.#edges.push({ before: state, step })
      const transition = this.#run(state, step)
      if (transition.after !== state && !isWriteLost && step.input.kind !== 'crash')
        this.#addEdge(state.number, transition.after.number)
      return this.#transitions.push(transition) - 1
    })
    return present(this.#transitions[number], 'the transition exists')
  }

  #run(state: NodeState, step: NodeStep): NodeTransition {
    const id = this.#ids[state.member] as string
    const run = this.#replay(state)
    try {
      run.take(step)
    } catch (error) {
      if (!(error instanceof AssertionError)) throw error
      return {
        after: state,
        sent: [],
        hasWritten: false,
        broken: { invariant: 'Assertion', message: `${id} finds broken: ${error.message}.` },
      }
    }
    return this.#intern(run, state.member, state, step)
  }

  #replay(state: NodeState): NodeRun<Machine> {
    const run = new NodeRun(this.#subject, this.#ids, this.#ids[state.member] as string)
    for (const each of historyOf(state)) run.take(each)
    return run
  }

  /**
   * Checks that fingerprints capture all relevant state. Repeats every step after other histories with the same
   * fingerprint: it must reach the same state and send the same messages.
   */
  audit(): Audit {
    const edges = [...this.#edges]
    const otherEdges = this.#otherEdges.map((each) => [...each])
    let compared = 0
    for (const [number, { before, step }] of edges.entries()) {
      const transition = this.#transitions[number] as NodeTransition
      if (transition.broken) continue
      for (const other of otherEdges[before.number] ?? []) {
        const run = this.#replay(other.before)
        run.take(other.step)
        run.take(step)
        const again = this.#intern(run, before.member, before, step)
        compared++
        const isSame =
          again.after === transition.after &&
          again.hasWritten === transition.hasWritten &&
          again.sent.length === transition.sent.length &&
          again.sent.every((message) => transition.sent.includes(message))
        if (!isSame)
          return {
            compared,
            difference: `${this.#ids[before.member] ?? ''} in state ${before.number}, ${step.input.kind}${step.isWriteLost ? ', lost' : ''}`,
          }
      }
    }
    return { compared, difference: null }
  }

  #intern(run: NodeRun<Machine>, member: number, before: NodeState | null, step: NodeStep | null): NodeTransition {
    const status = run.machine.status()
    const led =
      status.isLeader && !before?.led.includes(status.term)
        ? [...(before?.led ?? []), status.term]
        : (before?.led ?? [])
    const log = this.#logOf(run.machine)
    const known = log.slice(0, status.committedIndex)
    const id = this.#ids[member] as string
    const epoch = this.#subject.epochOf(status.term)
    const { claims, broken: contradiction } = this.#claimsOf(run, id, before, epoch)
    const broken =
      contradiction ??
      (before && (termsOnlyRise(id, before.epoch, epoch) ?? committedIsFinal(id, before.committed, known)))
    const committed = known.length > (before?.committed.length ?? 0) ? known : (before?.committed ?? [])
    const fingerprints = this.#fingerprintsOf(run, `${led.join('.')}#${committed.join('.')}`, claims)
    const transition = { sent: this.#sentBy(run, member), hasWritten: run.hasWritten, broken }
    const key = `${member}@${fingerprints.full[0] ?? ''}`
    const existing = this.#byKey.get(key)
    if (existing && before && step) {
      const others = (this.#otherEdges[existing.number] ??= [])
      if (others.length < OTHER_EDGES_MAX) others.push({ before, step })
    }
    if (existing) return { ...transition, after: existing }
    const state: NodeState = {
      number: this.all.length,
      member,
      before,
      step,
      isLeader: status.isLeader,
      isCandidate: status.role === 'candidate',
      term: status.term,
      epoch,
      led,
      committed,
      log,
      claims,
      fingerprints: this.#idsOf(fingerprints.full),
      volatileFingerprints: this.#idsOf(fingerprints.volatile),
    }
    this.all.push(state)
    this.#heights.push(0)
    this.#byKey.set(key, state)
    return { ...transition, after: state }
  }

  #sentBy(run: NodeRun<Machine>, member: number): readonly number[] {
    const sent = new Set<number>()
    for (const { to, kind, bytes } of run.sent) {
      if (!this.#subject.lostKinds.includes(kind))
        sent.add(this.#messages.of(member, this.#ids.indexOf(to), kind, bytes))
    }
    return [...sent]
  }

  #claimsOf(
    run: NodeRun<Machine>,
    id: string,
    before: NodeState | null,
    epoch: number,
  ): { claims: readonly Claim[]; broken: InvariantViolation | null } {
    let claims = before?.claims ?? []
    let broken: InvariantViolation | null = null
    for (const { to, kind, bytes } of run.sent) {
      for (const claim of this.#subject.claims(kind, to, bytes)) {
        broken ??= noContradiction(id, claims, claim)
        if (!claims.some(({ about }) => about === claim.about)) claims = [...claims, claim]
      }
    }
    return { claims: claims.filter((claim) => claim.epoch >= epoch), broken }
  }

  /**
   * The state's fingerprint under each permutation: `volatile` omits what a restart would recover, and `full` has it.
   */
  #fingerprintsOf(
    run: NodeRun<Machine>,
    history: string,
    claims: readonly Claim[],
  ): { volatile: readonly string[]; full: readonly string[] } {
    const { fingerprint } = this.#subject
    const beats = this.#hasHeartbeats
    const isCrashAhead = this.#crashesMax > 0
    const restarted = isCrashAhead ? run.restarted : null
    const volatile: string[] = []
    const full: string[] = []
    for (const rename of this.#rename) {
      const suffix = `#${history}#${claims
        .map(({ about, value }) => `${about}=${rename(value)}`)
        .sort()
        .join(',')}`
      volatile.push(`${fingerprint(run.machine, rename, { crash: false, beats })}${suffix}`)
      if (!restarted) continue
      const recovered = fingerprint(restarted, rename, { crash: this.#crashesMax > 1, beats })
      full.push(`${fingerprint(run.machine, rename, { crash: true, beats })}${suffix}#${recovered}`)
    }
    return { volatile, full: restarted ? full : volatile }
  }

  /** Returns `term:command` for each index. A batch of commands shares one index. */
  #logOf(machine: Machine): string[] {
    const { firstIndex, lastIndex } = machine.status()
    const log: string[] = []
    for (const { index, term, kind, command } of machine.entries(firstIndex, lastIndex + 1)) {
      const value = command ? toHex(command) : kind
      for (let at = log.length; at < index - 1; at++) log.push('')
      log[index - 1] = log[index - 1] ? `${log[index - 1] ?? ''}+${value}` : `${term}:${value}`
    }
    return log
  }

  #idsOf(fingerprints: readonly string[]): Int32Array {
    return Int32Array.from(fingerprints, (key) => {
      const known = this.#fingerprintIds.get(key)
      if (known !== undefined) return known
      this.#fingerprintIds.set(key, this.#fingerprintIds.size)
      return this.#texts.push(key) - 1
    })
  }
}

function historyOf(state: NodeState): NodeStep[] {
  const history: NodeStep[] = []
  for (let at: NodeState | null = state; at?.step; at = at.before) history.push(at.step)
  return history.reverse()
}
