/** Each check must pass on a correct run and fail on an incorrect one. */
import { describe, expect, it } from 'vitest'
import { HistoryRecorder, type Value } from '../../core/checker'
import { PROTOCOLS, scriptedPlan, type FaultEvent, type ScriptedOperation, type TraceEvent } from '../../sim'
import { adapterOf } from '../../sim/protocols'
import { applyCheck, observe, type Check } from '.'
import { SAFETY_PROPERTIES, type SafetyPropertyName } from './members'
import type { ObservedRun } from './observed'

/** Client, operation, key, value (undefined if it failed), member, replies. */
type Line = readonly [
  string,
  'write' | 'read' | 'add',
  string,
  Value | undefined,
  string?,
  ScriptedOperation['replies']?,
]

const SCRIPT = { protocol: 'raft', nodes: 4, durationMs: 1_000, clients: [] } as const
const EMPTY_RUN: ObservedRun = {
  plan: scriptedPlan(SCRIPT, 1),
  operations: [],
  events: [],
  moments: new Map(),
  violation: null,
}

/** Builds a run of sequential operations, 100 ms apart. */
function runOf(...lines: readonly Line[]): ObservedRun {
  const recorder = new HistoryRecorder()
  for (const [i, [client, f, key, value]] of lines.entries()) {
    recorder.complete(
      recorder.invoke(client, f, key, f === 'write' ? (value ?? 9) : null, 100 * i),
      value === undefined ? 'fail' : 'ok',
      f === 'write' ? null : (value ?? null),
      100 * i + 50,
    )
  }
  return {
    ...EMPTY_RUN,
    operations: recorder
      .history()
      .operations.map((operation, i) => ({ ...operation, node: lines[i]?.[4] ?? 'n1', replies: lines[i]?.[5] ?? {} })),
  }
}

const WRITE: Line = ['Ann', 'write', 'x', 1]
const CAUSE: readonly Line[] = [WRITE, ['Ben', 'read', 'x', 1], ['Ben', 'write', 'y', 2], ['Cy', 'read', 'y', 2]]
const withEvents = (...events: readonly TraceEvent[]): ObservedRun => ({ ...EMPTY_RUN, events })
const sent = (tookMs: number): TraceEvent => ({
  kind: 'sent',
  atMs: 0,
  id: 1,
  from: 'n1',
  to: 'n2',
  message: 'have',
  bytes: 1,
  deliverAtMs: tookMs,
  isDuplicate: false,
})
const delivered = (atMs: number): TraceEvent => ({
  kind: 'delivered',
  atMs,
  id: 1,
  from: 'n1',
  to: 'n2',
  message: 'have',
})
const cut = (node: string, untilMs: number): ObservedRun => ({
  ...runOf(WRITE, ['Ben', 'read', 'x', null, 'n2']),
  events: [
    {
      kind: 'fault-began',
      atMs: 0,
      fault: 0,
      phase: 'idle',
      text: '',
      what: { kind: 'partition', shape: 'isolate', node, atMs: 0, untilMs },
    },
  ],
})
const LINK = { name: 'names-link', lookAtMs: 900, from: 'n1', to: 'n2' } as const
const oneWay = (from: string, to: string): ObservedRun => {
  const fault: FaultEvent = { kind: 'partition', shape: 'one-way', from: [from], to: [to], atMs: 800, untilMs: 1_000 }
  return observe(scriptedPlan({ ...SCRIPT, faults: [fault] }, 1), [LINK])
}

/** The first write is read after a later one has ended. */
const readLate = (outcome: ScriptedOperation['outcome']): ObservedRun => ({
  ...EMPTY_RUN,
  operations: runOf(WRITE, ['Ann', 'write', 'x', 2], ['Ben', 'read', 'x', 1]).operations.map((each, i) =>
    i === 0 ? { ...each, outcome } : each,
  ),
})

const CASES: readonly (readonly [Check, ObservedRun, ObservedRun])[] = [
  [{ name: 'linearizable' }, runOf(WRITE, ['Ben', 'read', 'x', 1]), runOf(WRITE, ['Ben', 'read', 'x', null])],
  [{ name: 'available' }, runOf(WRITE), runOf(WRITE, ['Ben', 'read', 'x', undefined])],
  [{ name: 'partitioned' }, cut('n1', 500), cut('n3', 500)],
  [{ name: 'partitioned' }, cut('n2', 500), cut('n2', 120)],
  [
    { name: 'converged' },
    runOf(WRITE, ['Ben', 'read', 'x', 1], ['Cy', 'read', 'x', 1]),
    runOf(WRITE, ['Ben', 'read', 'x', 1], ['Cy', 'read', 'x', null]),
  ],
  [{ name: 'causal' }, runOf(...CAUSE, ['Cy', 'read', 'x', 1]), runOf(...CAUSE, ['Cy', 'read', 'x', null])],
  [{ name: 'read-your-writes' }, runOf(WRITE, ['Ben', 'read', 'x', null]), runOf(WRITE, ['Ann', 'read', 'x', null])],
  [
    { name: 'nothing-lost' },
    runOf(WRITE, ['Ben', 'write', 'x', 2], ['Cy', 'read', 'x', [1, 2]]),
    runOf(WRITE, ['Ben', 'write', 'x', 2], ['Cy', 'read', 'x', 2]),
  ],
  [{ name: 'sees-finished-writes' }, readLate('unknown'), readLate('fail')],
  [
    { name: 'sees-finished-writes' },
    runOf(['Ben', 'read', 'x', null], WRITE, ['Ben', 'read', 'x', 1]),
    runOf(WRITE, ['Ann', 'write', 'x', 2], ['Ben', 'read', 'x', 1]),
  ],
  [
    { name: 'equal-replies' },
    runOf(['Ann', 'add', 'c', 1, 'n1', { n1: 1, n2: 1 }]),
    runOf(['Ann', 'add', 'c', 1, 'n1', { n1: 1 }]),
  ],
  [
    { name: 'equal-replies' },
    runOf(['Ann', 'add', 'c', 1, 'n1', { n1: 1, n2: 1, n3: 1 }]),
    runOf(['Ann', 'add', 'c', 1, 'n1', { n1: 1, n2: 1, n3: 2 }]),
  ],
  [
    { name: 'progress', fromMs: 100, untilMs: 200 },
    runOf(WRITE, ['Ann', 'write', 'x', 2]),
    runOf(WRITE, ['Ann', 'write', 'x', undefined], ['Ann', 'write', 'x', 3]),
  ],
  [{ name: 'within-delta', deltaMs: 200 }, withEvents(sent(200)), withEvents(sent(10), sent(200.5))],
  [
    { name: 'suspects-only-the-dead', timeoutMs: 400 },
    withEvents(delivered(0), delivered(400), { kind: 'crash', atMs: 500, node: 'n1', why: '' }),
    withEvents(delivered(0), delivered(401), delivered(800)),
  ],
  [LINK, oneWay('n1', 'n2'), oneWay('n2', 'n1')],
]

describe('a checker', () => {
  it.each(CASES)('%o distinguishes a correct run from an incorrect one', (check, right, wrong) => {
    expect([applyCheck(check, right).outcome, applyCheck(check, wrong).outcome]).toEqual(['kept', 'broken'])
  })

  it.each(CASES)('%o does not pass on an empty run', (check) => {
    expect(applyCheck(check, EMPTY_RUN).outcome).not.toBe('kept')
  })

  it.each(Object.keys(SAFETY_PROPERTIES) as SafetyPropertyName[])(
    '%s fails on a violation of its invariants, all of which the simulator defines',
    (name) => {
      const known = [
        'State Equality',
        'State Machine Safety',
        'Exactly-Once',
        ...PROTOCOLS.flatMap((protocol) => adapterOf(protocol).invariants.map((each) => each.name)),
      ]
      for (const watched of SAFETY_PROPERTIES[name].invariants) {
        const invariant = known.find((each) => each.split(':')[0] === watched) ?? 'none of them'
        expect(
          applyCheck(
            { name },
            { ...EMPTY_RUN, violation: { invariant, source: '', atMs: 5, nodeId: 'n2', message: '' } },
          ).outcome,
        ).toBe('broken')
      }
      expect(applyCheck({ name }, EMPTY_RUN).outcome).toBe('undecided')
    },
  )

  it('marks the stale read in the smallest history', () => {
    const { clause, reason } = applyCheck(
      { name: 'linearizable' },
      runOf(['Cy', 'write', 'y', 5], WRITE, ['Cy', 'read', 'x', 1], ['Ben', 'read', 'x', null, 'n3']),
    )
    expect(clause.en).toMatch(/^Ben found no x at n3 after /)
    expect(reason).toMatchObject({ kind: 'history', marked: 3, operations: { length: 2 } })
  })
})
