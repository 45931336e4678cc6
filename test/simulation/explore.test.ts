/** Model-checks Raft, Paxos and PBFT in small scopes, and tests the model checker's fingerprints and reductions. */
import { afterEach, describe, expect, it } from 'vitest'
import type { ProtocolMachine } from '#managed/core/machine'
import {
  explore,
  paxosSubject,
  pbftSubject,
  raftSubject,
  type ExploreResult,
  type ExploreOptions,
  type ExploreScope,
  type Reduction,
  type Subject,
} from '#managed/sim/explore'
import { ALL_VARIANTS } from '../variants'
import { plant } from './planted/switch'

/** Set by `npm run nightly -- explore`, which visits well over a million states of Raft. */
const IS_NIGHTLY = process.env['EXPLORE'] === 'whole'
const TIMEOUT_MS = IS_NIGHTLY ? 3_600_000 : undefined

/** One term, one proposal. */
const TINY: ExploreScope = { nodes: 3, termsMax: 1, proposalsMax: 1, crashesMax: 0, beatsMax: 0, statesMax: 400_000 }
const TWO_TERMS: ExploreScope = { ...TINY, termsMax: 2 }
const CRASH: ExploreScope = { ...TWO_TERMS, crashesMax: 1 }
/** An equivocating primary: each of its twins reaches its own replicas, and n3 receives from both. */
const TWIN_PRIMARY: ExploreScope = {
  ...TINY,
  nodes: 4,
  proposalsMax: 2,
  twins: ['n1'],
  links: [
    ['n1', 'n2'],
    ['n1', 'n3'],
    ["n1'", 'n3'],
    ["n1'", 'n4'],
    ['n2', 'n3'],
    ['n3', 'n4'],
  ],
}

afterEach(() => plant(null))

describe('every state of a small cluster is safe', () => {
  const expectSafe = (explored: ExploreResult): void => {
    expect(explored.violation).toBeNull()
    expect(explored.isComplete).toBe(true)
    expect(explored.met.committed).toBeGreaterThan(0)
  }
  /** Adds one crash to the scope. */
  const expectSafeWithCrash = <M extends ProtocolMachine>(subject: Subject<M>, scope: ExploreScope): void => {
    const explored = explore({ subject, scope: { ...scope, crashesMax: 1, statesMax: 5_000_000 }, order: 'progress' })
    expectSafe(explored)
    expect(explored.met.secondTerm).toBeGreaterThan(0)
    expect(explored.met.crashed).toBeGreaterThan(0)
  }
  it.runIf(ALL_VARIANTS)('of Raft: two terms and two proposals', () => {
    const explored = explore({ subject: raftSubject(), scope: { ...TWO_TERMS, proposalsMax: 2 } })
    expectSafe(explored)
    expect(explored.states).toBeGreaterThan(50_000)
    expect(explored.met.secondTerm).toBeGreaterThan(0)
  })
  it.runIf(ALL_VARIANTS)(
    'of Raft: two terms, proposals and a crash',
    () => expectSafeWithCrash(raftSubject(), { ...TWO_TERMS, proposalsMax: IS_NIGHTLY ? 2 : 1 }),
    TIMEOUT_MS,
  )
  it('of Raft: two terms and a proposal', () => expectSafe(explore({ subject: raftSubject(), scope: TWO_TERMS })))
  it('of Raft: a crash during any step', () => {
    const explored = explore({ subject: raftSubject(), scope: { ...TINY, crashesMax: 1 } })
    expectSafe(explored)
    expect(explored.met.crashed).toBeGreaterThan(0)
  })
  it('of Paxos: one ballot for each member and a proposal', () => {
    const explored = explore({ subject: paxosSubject(), scope: TINY })
    expectSafe(explored)
    expect(explored.met.secondTerm).toBeGreaterThan(0)
  })
  it.runIf(ALL_VARIANTS)(
    'of Paxos: one ballot for each member, proposals and a crash',
    () => expectSafeWithCrash(paxosSubject(), { ...TINY, proposalsMax: IS_NIGHTLY ? 2 : 1 }),
    TIMEOUT_MS,
  )
  it('of PBFT: a batch from pre-prepare to execution', () =>
    expectSafe(explore({ subject: pbftSubject(), scope: { ...TINY, nodes: 4 } })))
})

describe('fingerprints capture all relevant state', () => {
  const BOUND = { ...TINY, crashesMax: 1, statesMax: 15_000 }
  it.runIf(ALL_VARIANTS)('in Raft', () => expectAudited(raftSubject(), { ...BOUND, termsMax: 2, beatsMax: 1 }, 11))
  it.runIf(ALL_VARIANTS)('in Paxos', () => expectAudited(paxosSubject(), { ...BOUND, termsMax: 2 }, 2))
  it.runIf(ALL_VARIANTS)('in PBFT', () => expectAudited(pbftSubject(), { ...BOUND, nodes: 4, termsMax: 2 }, 14))
})

describe('the reductions lose no state', () => {
  const ALL: readonly Reduction[] = ['symmetry', 'spent', 'covering']
  const BALLOT: ExploreScope = { ...TINY, proposalsMax: 0 }

  it('in Raft: a term', () => expectSameStates(raftSubject(), TINY, ALL))
  it.runIf(ALL_VARIANTS)('in Raft: a crash', () => expectSameStates(raftSubject(), { ...TINY, crashesMax: 1 }, ALL))
  it('in Raft: a heartbeat', () => expectSameStates(raftSubject(), { ...BALLOT, beatsMax: 1 }, ALL))
  it.runIf(ALL_VARIANTS)('in Raft: two terms and two candidates', () =>
    expectSameStates(raftSubject(), { ...BALLOT, termsMax: 2, candidates: ['n1', 'n2'], statesMax: 1_000_000 }, ALL),
  )
  it.runIf(ALL_VARIANTS)('in Raft: two terms and a proposal', () =>
    expectSameStates(raftSubject(), TWO_TERMS, ['covering']),
  )
  it.runIf(ALL_VARIANTS)('in Paxos: one ballot for each member', () => expectSameStates(paxosSubject(), TINY, ALL))
  it.runIf(ALL_VARIANTS)('in PBFT: an equivocating primary', () =>
    expectSameStates(pbftSubject(), { ...TWIN_PRIMARY, proposalsMax: 1 }, ALL),
  )
})

/** The same combinations of node states are reached with and without the reductions, in both search orders. */
function expectSameStates<M extends ProtocolMachine>(
  subject: Subject<M>,
  scope: ExploreScope,
  without: readonly Reduction[],
): void {
  const search = (options: Pick<ExploreOptions<M>, 'without' | 'order'>): { states: number; met: Set<string> } => {
    const met = new Set<string>()
    const { states, isComplete, violation } = explore({
      subject,
      scope,
      ...options,
      onNodes: (names) => names.forEach((name) => met.add(name)),
    })
    expect({ isComplete, violation }).toEqual({ isComplete: true, violation: null })
    return { states, met }
  }
  const plain = search({ without })
  for (const order of ['breadth', 'progress'] as const) {
    const reduced = search({ order })
    // PBFT nodes store every message that they receive, so the reductions gain little there.
    expect(reduced.states).toBeLessThanOrEqual(plain.states)
    expect(reduced.met.size).toBe(plain.met.size)
    expect([...plain.met].filter((name) => !reduced.met.has(name))).toEqual([])
  }
}

/** Histories with equal fingerprints behave alike. Once the field at index `omitted` is removed, they do not. */
function expectAudited<M extends ProtocolMachine>(subject: Subject<M>, scope: ExploreScope, omitted: number): void {
  const whole = explore({ subject, scope, isAudited: true })
  expect(whole.audit?.difference).toBeNull()
  expect(whole.audit?.compared).toBeGreaterThan(1000)
  const fingerprint: Subject<M>['fingerprint'] = (machine, rename, ahead) =>
    subject
      .fingerprint(machine, rename, ahead)
      .split('/')
      .filter((_, i) => i !== omitted)
      .join('/')
  const lacking = explore({ subject: { ...subject, fingerprint }, scope: { ...scope, crashesMax: 0 }, isAudited: true })
  expect(lacking.audit?.difference ?? lacking.violation).not.toBeNull()
}

interface Planted {
  readonly id: string
  readonly scope: ExploreScope
  readonly invariant: string
  /** The length of the shortest trace. */
  readonly steps: number
}

/** The search finds the bug with a shortest trace, which has the same length without the reductions. */
function expectFound<M extends ProtocolMachine>(subject: Subject<M>, { id, scope, invariant, steps }: Planted): void {
  plant(id)
  const { violation } = explore({ subject, scope })
  expect(violation, id).not.toBeNull()
  expect(violation).toMatchObject({ invariant })
  expect(violation?.path).toHaveLength(steps)
  if (violation && steps < 9) {
    const plain = explore({ subject, scope, without: ['symmetry', 'spent', 'covering'] })
    expect(plain.violation?.invariant).toBe(invariant)
    expect(plain.violation?.path).toHaveLength(steps)
  }
}

describe('planted bugs are found with a shortest trace', () => {
  it.each<Planted>([
    { id: 'raft/votes-twice', scope: TWO_TERMS, invariant: 'No Contradiction', steps: 4 },
    { id: 'raft/vote-not-persisted', scope: CRASH, invariant: 'No Contradiction', steps: 5 },
    { id: 'raft/append-acknowledged-before-durable', scope: CRASH, invariant: 'Leader Completeness', steps: 11 },
    { id: 'raft/new-leader-drops-tail', scope: TWO_TERMS, invariant: 'Leader Completeness', steps: 11 },
  ])('$id', (planted) => expectFound(raftSubject(), planted))
  it.each<Planted>([
    { id: 'paxos/ballots-not-unique', scope: TINY, invariant: 'Election Safety', steps: 6 },
    { id: 'paxos/accepts-below-promise', scope: TINY, invariant: 'Leader Completeness', steps: 9 },
    { id: 'paxos/gaps-filled-with-own-values', scope: TINY, invariant: 'Leader Completeness', steps: 9 },
    {
      id: 'paxos/accept-answered-before-durable',
      scope: { ...TINY, crashesMax: 1 },
      invariant: 'Leader Completeness',
      steps: 9,
    },
  ])('$id', (planted) => expectFound(paxosSubject(), planted))
  it.each<Planted>([
    { id: 'pbft/second-pre-prepare-accepted', scope: TWIN_PRIMARY, invariant: 'No Contradiction', steps: 4 },
    {
      id: 'pbft/prepare-before-durable',
      scope: { ...TWIN_PRIMARY, crashesMax: 1 },
      invariant: 'No Contradiction',
      steps: 4,
    },
    {
      id: 'pbft/votes-by-message',
      scope: {
        ...TWIN_PRIMARY,
        links: [
          ['n1', 'n2'],
          ["n1'", 'n4'],
        ],
      },
      invariant: 'State Machine Safety',
      steps: 14,
    },
  ])('$id', (planted) => expectFound(pbftSubject(), planted))
  it('prints the trace', () => {
    plant('raft/vote-not-persisted')
    const { violation } = explore({ subject: raftSubject(), scope: CRASH })
    expect(violation).toEqual({
      invariant: 'No Contradiction',
      message: 'Of the vote of term 1 n2 said n1 before, and now n3.',
      path: [
        'n1 stands',
        'n2 hears vote-request of n1',
        'n3 stands',
        'n2 hears vote-request of n1, and dies before it is durable',
        'n2 hears vote-request of n3',
      ],
    })
  })
})
