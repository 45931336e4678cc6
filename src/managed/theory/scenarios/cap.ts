/**
 * Theory scenario (CAP): in a partition, Raft gives up availability, and a multi-primary register consistency.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` seeks a counterexample.
 * Each of `sides` is a cluster, and `story` is its script. `patienceMs` is the clients' timeout.
 */
import { t } from '#core/base'
import type { ScriptedScenario } from '../../sim'
import type { ProcessStep } from '../processes/plan'
import type { Scenario, Tunable } from '../scenario'

const SCRIPT = {
  nodes: 5,
  durationMs: 12_000,
  patienceMs: 600,
  faults: [
    {
      $: 'cut',
      on: {
        kind: 'partition',
        shape: 'groups',
        atMs: 3_000,
        untilMs: { $: 'cutMs', plus: 3_000 },
        groups: {
          $: 'majority',
          on: [
            ['n1', 'n2', 'n3'],
            ['n4', 'n5'],
          ],
          off: [
            ['n1', 'n2'],
            ['n3', 'n4', 'n5'],
          ],
        },
      },
    },
  ],
  clients: [
    {
      name: 'Ann',
      fromMs: 2_000,
      steps: [
        { f: 'write', key: 'x', at: 'n1' },
        { f: 'write', key: 'x', at: 'n1', atMs: 4_500 },
        { f: 'read', key: 'x', at: 'n1', atMs: 7_000 },
        { f: 'read', key: 'x', at: 'n1', atMs: 11_000 },
      ],
    },
    {
      name: 'Ben',
      fromMs: 2_500,
      steps: {
        $: 'apart',
        on: [
          { f: 'read', key: 'x', at: 'n4' },
          { f: 'read', key: 'x', at: 'n4', atMs: 5_300 },
          { f: 'write', key: 'x', at: 'n4', atMs: 6_200 },
          { f: 'read', key: 'x', at: 'n4', atMs: 11_200 },
        ],
        off: [
          { f: 'read', key: 'x', at: 'n2' },
          { f: 'read', key: 'x', at: 'n2', atMs: 5_300 },
          { f: 'write', key: 'x', at: 'n2', atMs: 6_200 },
          { f: 'read', key: 'x', at: 'n2', atMs: 11_200 },
        ],
      },
    },
  ],
} as const satisfies Tunable<Omit<ScriptedScenario, 'protocol'>>

/** The two requests of the proof, on three members with coarse ticks, so that a thousand runs take seconds. */
const PROOF = {
  nodes: 3,
  durationMs: 1_700,
  patienceMs: 150,
  timing: { tickMs: 50, electionTicks: 5, heartbeatTicks: 2 },
  faults: [
    { kind: 'partition', shape: 'isolate', node: { $: 'majority', on: 'n3', off: 'n1' }, atMs: 700, untilMs: 1_700 },
  ],
  clients: [
    { name: 'Ann', fromMs: 1_300, steps: [{ f: 'write', key: 'x', at: 'n1' }] },
    { name: 'Ben', fromMs: 1_500, steps: [{ f: 'read', key: 'x', at: 'n3' }] },
  ],
} as const satisfies Tunable<Omit<ScriptedScenario, 'protocol'>>

const REAL_STEPS = [
  { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1' },
  { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: { $: 'apart', on: 'n3', off: 'n1' }, untilFound: true },
  {
    $: 'cut',
    on: { do: 'partition', groups: { $: 'majority', on: [['n1', 'n2'], ['n3']], off: [['n1'], ['n2', 'n3']] } },
  },
  {
    do: 'ask',
    client: 'Ann',
    f: 'write',
    keys: ['x'],
    at: 'n1',
    mayFail: { $: 'cut', on: { $: 'majority', on: false, off: true } },
  },
  {
    do: 'ask',
    client: 'Ben',
    f: 'read',
    keys: ['x'],
    at: { $: 'apart', on: 'n3', off: 'n1' },
    mayFail: { $: 'cut', on: { $: 'apart', on: { $: 'majority' }, off: { $: 'majority', on: false, off: true } } },
  },
] as const satisfies readonly Tunable<ProcessStep>[]

const RAFT = t`Raft register`
const GOSSIP = t`Gossiping register`

export default {
  id: 'cap',
  number: 2,
  chapter: 'overview',
  seed: 1,
  picture: 'history',
  takesSeconds: 4,
  title: t`CAP: consistent, available, partition-tolerant: never all three`,
  formula: '¬(C ∧ A ∧ P)',
  explanation: [
    t`A store keeps copies of a value on several machines. It is consistent (C) if it behaves like a single copy: a read sees every write that ended before the read began. It is available (A) if every member that runs answers every request with a result, not an error. It tolerates partitions (P) if it keeps these promises while the network is cut: both parts run, and neither hears the other.`,
    t`Ann and Ben use two stores, and the same cut runs through both. Ann writes a new value on her side. A moment later Ben reads on his. No message can carry the value to him.`,
    t`So a store has two choices. It can leave one of them without an answer, as Raft does on the side without a majority. Or it can answer both, as the gossiping store does, whose members tell each other later. Then Ben reads an old value.`,
    t`The theorem is not a free choice of two out of three: nobody can rule out cuts. It says what a store must give up while a cut lasts. The search tries the two requests of the proof on seven kinds of store. It illustrates the theorem; only the argument above proves it.`,
  ],
  source:
    'Gilbert and Lynch, Brewer’s Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services, 2002, theorem 1',
  guess: {
    question: t`Ann writes during the cut, on the smaller side. Which store tells her “done”?`,
    options: [t`Both`, t`Only the gossiping one`, t`Neither`],
    answer: 1,
  },
  assumptions: [
    { kind: 'switch', id: 'cut', value: true, label: t`The network is cut` },
    {
      kind: 'slider',
      id: 'cutMs',
      value: 6_000,
      min: 1_000,
      max: 6_000,
      step: 500,
      unit: 'ms',
      label: t`Length of the cut`,
    },
    {
      kind: 'switch',
      id: 'apart',
      value: true,
      label: t`Clients are on both sides`,
      hint: t`If off: Ben joins Ann on her side.`,
    },
    {
      kind: 'switch',
      id: 'majority',
      value: false,
      label: t`Ann’s side has the majority`,
      hint: t`Then Ben is the one who waits.`,
    },
  ],
  runs: {
    kind: 'simulation',
    // The statement holds if no cluster passes all three checks.
    claim: 'never-all',
    checks: [{ name: 'linearizable', mayBeSilent: true }, { name: 'available' }, { name: 'partitioned' }],
    sides: [
      { title: RAFT, story: { ...SCRIPT, protocol: 'raft' } },
      { title: GOSSIP, story: { ...SCRIPT, protocol: 'multi-primary' } },
    ],
  },
  // The same demonstration on real processes. An `ask` step is a client request.
  real: {
    checks: [{ name: 'linearizable', mayBeSilent: true }, { name: 'available' }, { name: 'partitioned' }],
    sides: [
      { title: RAFT, cluster: { protocol: 'raft', nodes: 3, options: { forwarding: true } }, steps: REAL_STEPS },
      {
        title: GOSSIP,
        cluster: { protocol: 'multi-primary', nodes: 3, options: { conflicts: 'last-write' } },
        steps: REAL_STEPS,
      },
    ],
  },
  holds: { says: t`During the cut, each store gives up either consistency or availability.` },
  breaks: {
    says: t`A search for a run that is consistent and available during a cut finds none.`,
    runsMax: 1_000,
    // Each run sets these switches at random, and tries one cluster of `among`.
    draws: ['majority'],
    among: [
      { title: RAFT, story: { ...PROOF, protocol: 'raft' } },
      { title: GOSSIP, story: { ...PROOF, protocol: 'multi-primary' } },
      { title: t`Paxos register`, story: { ...PROOF, protocol: 'paxos' } },
      { title: t`Quorums, R = W = 1`, story: { ...PROOF, protocol: 'quorum', store: { read: 1, write: 1 } } },
      { title: t`Quorums, R = W = 2`, story: { ...PROOF, protocol: 'quorum', store: { read: 2, write: 2 } } },
      { title: t`Quorums, R = 1, W = 3`, story: { ...PROOF, protocol: 'quorum', store: { read: 1, write: 3 } } },
      { title: t`Quorums, R = 2, W = 1`, story: { ...PROOF, protocol: 'quorum', store: { read: 2, write: 1 } } },
    ],
  },
} satisfies Scenario
