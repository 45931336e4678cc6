/**
 * A property test of the model checker's fingerprints: two random histories that give a node the same fingerprint must
 * behave alike on every next input.
 */
import { describe, expect, it } from 'vitest'
import { AssertionError, toHex, seededRandom, type Random } from '#core/base'
import type { ProtocolMachine } from '#managed/core/machine'
import {
  NodeRun,
  paxosSubject,
  pbftSubject,
  raftSubject,
  type NodeInput,
  type NodeStep,
  type Subject,
} from '#managed/sim/explore'
import { variants } from '../variants'

const STEPS = 30
const HISTORIES_MAX = 4
const INPUTS_MAX = 12
const AHEAD = { crash: true, beats: false }

interface SentMessage {
  readonly from: string
  readonly to: string
  readonly bytes: Uint8Array
}

interface ReachedState {
  readonly nodeId: string
  readonly histories: NodeStep[][]
}

function runOf<M extends ProtocolMachine>(
  subject: Subject<M>,
  ids: readonly string[],
  nodeId: string,
  history: readonly NodeStep[],
): NodeRun<M> {
  const run = new NodeRun(subject, ids, nodeId)
  for (const step of history) run.take(step)
  return run
}

const fingerprintOf = <M extends ProtocolMachine>(subject: Subject<M>, run: NodeRun<M>): string =>
  `${subject.fingerprint(run.machine, (id) => id, AHEAD)}#${subject.fingerprint(run.restarted, (id) => id, AHEAD)}`

const sentBy = <M extends ProtocolMachine>(subject: Subject<M>, run: NodeRun<M>): string[] =>
  [
    ...new Set(
      run.sent
        .filter(({ kind }) => !subject.lostKinds.includes(kind))
        .map(({ to, kind, bytes }) => `${to} ${kind} ${toHex(bytes)}`),
    ),
  ].sort()

const keyOf = (history: readonly NodeStep[]): string =>
  history
    .map(
      ({ input, isWriteLost }) =>
        `${input.kind}${input.kind === 'deliver' ? input.from + toHex(input.bytes) : ''}${isWriteLost ? '!' : ''}`,
    )
    .join()

/** Runs random walks. Returns every node state reached, with some histories that lead to it, and every message sent. */
function walk<M extends ProtocolMachine>(
  subject: Subject<M>,
  ids: readonly string[],
  random: Random,
  walksMax: number,
): { reached: Map<string, ReachedState>; sent: Map<string, SentMessage> } {
  const reached = new Map<string, ReachedState>()
  const all = new Map<string, SentMessage>()
  for (let walks = 0; walks < walksMax; walks++) {
    const histories = new Map<string, NodeStep[]>(ids.map((id) => [id, []]))
    const sent: SentMessage[] = []
    for (let steps = 0, proposals = 0; steps < STEPS; steps++) {
      const nodeId = ids[random.integer(0, ids.length)] as string
      const history = histories.get(nodeId) as NodeStep[]
      const before = runOf(subject, ids, nodeId, history).machine.status()
      const inbox = sent.filter(({ to }) => to === nodeId)
      const choice = random.integer(0, 12)
      const message = inbox[random.integer(Math.max(0, inbox.length - 6), Math.max(1, inbox.length))]
      let input: NodeInput = message
        ? { kind: 'deliver', from: message.from, bytes: message.bytes }
        : { kind: 'timeout' }
      if (choice === 0) input = { kind: 'crash' }
      else if (choice === 1 && !before.isLeader) input = { kind: 'timeout' }
      else if (before.isLeader && proposals < 3 && choice < 6) input = { kind: 'propose', number: ++proposals }
      if (input.kind === 'timeout' && before.isLeader) continue
      const next = [...history, { input, isWriteLost: random.integer(0, 15) === 0 }]
      const run = runOf(subject, ids, nodeId, next)
      histories.set(nodeId, next)
      for (const { to, kind, bytes } of run.sent) {
        if (subject.lostKinds.includes(kind)) continue
        const key = `${nodeId} ${to} ${toHex(bytes)}`
        if (!sent.some((each) => each.to === to && each.from === nodeId && toHex(each.bytes) === toHex(bytes)))
          sent.push({ from: nodeId, to, bytes })
        all.set(key, { from: nodeId, to, bytes })
      }
      const fingerprint = `${nodeId}@${fingerprintOf(subject, run)}`
      const known = reached.get(fingerprint)
      if (!known) reached.set(fingerprint, { nodeId, histories: [next] })
      else if (known.histories.length < HISTORIES_MAX && known.histories.every((each) => keyOf(each) !== keyOf(next)))
        known.histories.push(next)
    }
  }
  return { reached, sent: all }
}

/**
 * Messages from different walks can contradict each other. Returns null if the node rejects one for that reason, which
 * proves nothing about the fingerprint. A failed assertion is an outcome: it must fail in both nodes.
 */
function outcomeOf<M extends ProtocolMachine>(
  subject: Subject<M>,
  ids: readonly string[],
  nodeId: string,
  history: readonly NodeStep[],
): object | null {
  try {
    const run = runOf(subject, ids, nodeId, history)
    return run.hasRejected ? null : { fingerprint: fingerprintOf(subject, run), sent: sentBy(subject, run) }
  } catch (error) {
    if (error instanceof AssertionError) return { refused: error.message }
    throw error
  }
}

/** Asserts that histories with equal fingerprints react alike to equal inputs. Returns the number of comparisons. */
function compare<M extends ProtocolMachine>(
  subject: Subject<M>,
  ids: readonly string[],
  seed: number,
  walksMax = 14,
): number {
  const random = seededRandom(seed)
  const { reached, sent } = walk(subject, ids, random, walksMax)
  let compared = 0
  for (const { nodeId, histories } of reached.values()) {
    if (histories.length < 2) continue
    const messages = [...sent.values()].filter(({ to }) => to === nodeId)
    const { isLeader } = runOf(subject, ids, nodeId, histories[0] as NodeStep[]).machine.status()
    const inputs: NodeInput[] = [{ kind: 'crash' }, isLeader ? { kind: 'propose', number: 9 } : { kind: 'timeout' }]
    for (let i = 0; i < INPUTS_MAX && messages.length > 0; i++) {
      const { from, bytes } = messages[random.integer(0, messages.length)] as SentMessage
      inputs.push({ kind: 'deliver', from, bytes })
    }
    for (const input of inputs) {
      for (const isWriteLost of [false, true]) {
        const step: NodeStep = { input, isWriteLost }
        const [first, ...others] = histories.map((history) => outcomeOf(subject, ids, nodeId, [...history, step]))
        if ([first, ...others].includes(null)) continue
        for (const other of others) {
          const context = { histories, input: input.kind, isWriteLost }
          expect({ ...context, ...other }).toEqual({ ...context, ...first })
          compared++
        }
      }
    }
  }
  return compared
}

describe('two nodes with equal fingerprints', () => {
  const three = ['n1', 'n2', 'n3']
  it.each(variants(2, 1))('behave alike on every next input in Raft (seed %i)', (seed) => {
    expect(compare(raftSubject(), three, seed)).toBeGreaterThan(100)
    expect(compare(raftSubject({ asksFirst: true }), three, seed)).toBeGreaterThan(100)
  })
  it.each(variants(2, 1))('behave alike on every next input in Paxos (seed %i)', (seed) => {
    expect(compare(paxosSubject(), three, seed)).toBeGreaterThan(100)
  })
  it.each(variants(2, 1))('behave alike on every next input in PBFT (seed %i)', (seed) => {
    expect(compare(pbftSubject(), ['n1', 'n2', 'n3', 'n4'], seed, 4)).toBeGreaterThan(100)
  })
})
