/** Each checker gets a right result and says yes, then a wrong one and says no. */
import { describe, expect, it } from 'vitest'
import { HistoryRecorder, type Value } from '../../core/checker'
import { PROTOCOLS, scriptedPlan, type FaultEvent, type ScriptedOperation, type TraceEvent } from '../../sim'
import { adapterOf } from '../../sim/protocols'
import { judge, observe, type Check } from '.'
import { PROMISES, type PromiseName } from './members'
import type { Observed } from './observed'

/** Client, what it does, key, value (undefined: it failed), member, replies. */
type Line = readonly [
  string,
  'write' | 'read' | 'add',
  string,
  Value | undefined,
  string?,
  ScriptedOperation['replies']?,
]

const STORY = { protocol: 'raft', nodes: 4, durationMs: 1_000, clients: [] } as const
const NOTHING: Observed = {
  plan: scriptedPlan(STORY, 1),
  operations: [],
  events: [],
  moments: new Map(),
  violation: null,
}

/** One operation after the other, each 100 ms after the last. */
function told(...lines: readonly Line[]): Observed {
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
    ...NOTHING,
    operations: recorder
      .history()
      .operations.map((operation, i) => ({ ...operation, node: lines[i]?.[4] ?? 'n1', replies: lines[i]?.[5] ?? {} })),
  }
}

const WRITE: Line = ['Ann', 'write', 'x', 1]
const CAUSE: readonly Line[] = [WRITE, ['Ben', 'read', 'x', 1], ['Ben', 'write', 'y', 2], ['Cy', 'read', 'y', 2]]
const happened = (...events: readonly TraceEvent[]): Observed => ({ ...NOTHING, events })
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
const heard = (atMs: number): TraceEvent => ({ kind: 'delivered', atMs, id: 1, from: 'n1', to: 'n2', message: 'have' })
const cut = (node: string, untilMs: number): Observed => ({
  ...told(WRITE, ['Ben', 'read', 'x', null, 'n2']),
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
const oneWay = (from: string, to: string): Observed => {
  const fault: FaultEvent = { kind: 'partition', shape: 'one-way', from: [from], to: [to], atMs: 800, untilMs: 1_000 }
  return observe(scriptedPlan({ ...STORY, faults: [fault] }, 1), [LINK])
}

/** The first write is read after a later one has ended. */
const readLate = (outcome: ScriptedOperation['outcome']): Observed => ({
  ...NOTHING,
  operations: told(WRITE, ['Ann', 'write', 'x', 2], ['Ben', 'read', 'x', 1]).operations.map((each, i) =>
    i === 0 ? { ...each, outcome } : each,
  ),
})

const CASES: readonly (readonly [Check, Observed, Observed])[] = [
  [{ name: 'linearizable' }, told(WRITE, ['Ben', 'read', 'x', 1]), told(WRITE, ['Ben', 'read', 'x', null])],
  [{ name: 'available' }, told(WRITE), told(WRITE, ['Ben', 'read', 'x', undefined])],
  [{ name: 'partitioned' }, cut('n1', 500), cut('n3', 500)],
  [{ name: 'partitioned' }, cut('n2', 500), cut('n2', 120)],
  [
    { name: 'converged' },
    told(WRITE, ['Ben', 'read', 'x', 1], ['Cy', 'read', 'x', 1]),
    told(WRITE, ['Ben', 'read', 'x', 1], ['Cy', 'read', 'x', null]),
  ],
  [{ name: 'causal' }, told(...CAUSE, ['Cy', 'read', 'x', 1]), told(...CAUSE, ['Cy', 'read', 'x', null])],
  [{ name: 'read-your-writes' }, told(WRITE, ['Ben', 'read', 'x', null]), told(WRITE, ['Ann', 'read', 'x', null])],
  [
    { name: 'nothing-lost' },
    told(WRITE, ['Ben', 'write', 'x', 2], ['Cy', 'read', 'x', [1, 2]]),
    told(WRITE, ['Ben', 'write', 'x', 2], ['Cy', 'read', 'x', 2]),
  ],
  [{ name: 'sees-finished-writes' }, readLate('unknown'), readLate('fail')],
  [
    { name: 'sees-finished-writes' },
    told(['Ben', 'read', 'x', null], WRITE, ['Ben', 'read', 'x', 1]),
    told(WRITE, ['Ann', 'write', 'x', 2], ['Ben', 'read', 'x', 1]),
  ],
  [
    { name: 'equal-replies' },
    told(['Ann', 'add', 'c', 1, 'n1', { n1: 1, n2: 1 }]),
    told(['Ann', 'add', 'c', 1, 'n1', { n1: 1 }]),
  ],
  [
    { name: 'equal-replies' },
    told(['Ann', 'add', 'c', 1, 'n1', { n1: 1, n2: 1, n3: 1 }]),
    told(['Ann', 'add', 'c', 1, 'n1', { n1: 1, n2: 1, n3: 2 }]),
  ],
  [
    { name: 'progress', fromMs: 100, untilMs: 200 },
    told(WRITE, ['Ann', 'write', 'x', 2]),
    told(WRITE, ['Ann', 'write', 'x', undefined], ['Ann', 'write', 'x', 3]),
  ],
  [{ name: 'within-delta', deltaMs: 200 }, happened(sent(200)), happened(sent(10), sent(200.5))],
  [
    { name: 'suspects-only-the-dead', timeoutMs: 400 },
    happened(heard(0), heard(400), { kind: 'crash', atMs: 500, node: 'n1', why: '' }),
    happened(heard(0), heard(401), heard(800)),
  ],
  [LINK, oneWay('n1', 'n2'), oneWay('n2', 'n1')],
]

describe('a checker', () => {
  it.each(CASES)('%o tells a right result from a wrong one', (check, right, wrong) => {
    expect([judge(check, right).outcome, judge(check, wrong).outcome]).toEqual(['kept', 'broken'])
  })

  it.each(CASES)('%o does not say yes to a run in which nothing happened', (check) => {
    expect(judge(check, NOTHING).outcome).not.toBe('kept')
  })

  it.each(Object.keys(PROMISES) as PromiseName[])(
    '%s says no to a violation of its invariants, which the simulator has',
    (name) => {
      const known = [
        'State Equality',
        'State Machine Safety',
        'Exactly-Once',
        ...PROTOCOLS.flatMap((protocol) => adapterOf(protocol).invariants.map((each) => each.name)),
      ]
      for (const watched of PROMISES[name].invariants) {
        const invariant = known.find((each) => each.split(':')[0] === watched) ?? 'none of them'
        expect(
          judge({ name }, { ...NOTHING, violation: { invariant, source: '', atMs: 5, nodeId: 'n2', message: '' } })
            .outcome,
        ).toBe('broken')
      }
      expect(judge({ name }, NOTHING).outcome).toBe('undecided')
    },
  )

  it('marks the stale read in the smallest history', () => {
    const { clause, reason } = judge(
      { name: 'linearizable' },
      told(['Cy', 'write', 'y', 5], WRITE, ['Cy', 'read', 'x', 1], ['Ben', 'read', 'x', null, 'n3']),
    )
    expect(clause.en).toMatch(/^Ben found no x at n3 after /)
    expect(reason).toMatchObject({ kind: 'history', marked: 3, operations: { length: 2 } })
  })
})
