/** Theory scenario (CAP): in a partition, Raft gives up availability, and a multi-primary register consistency. */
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

const RAFT = { en: 'Raft register', zh: 'Raft 寄存器' }
const GOSSIP = { en: 'Gossiping register', zh: 'Gossip 寄存器' }

export default {
  id: 'cap',
  number: 2,
  chapter: 'overview',
  seed: 1,
  picture: 'history',
  takesSeconds: 4,
  title: { en: 'CAP: consistent, available, cut: never all three', zh: 'CAP 定理：一致性、可用性、分区容错性不可兼得' },
  formula: '¬(C ∧ A ∧ P)',
  explanation: [
    {
      en: 'A store keeps copies of a value on several machines. It is consistent (C) if it behaves like a single copy: a read sees every write that ended before the read began. It is available (A) if every member that runs answers every request with a result, not an error. It tolerates partitions (P) if it keeps these promises while the network is cut: both parts run, and neither hears the other.',
      zh: '存储系统把一个值的副本放在多台机器上。一致性（C）指它表现得像只有一份数据：读取总能看到在它开始之前已经完成的写入。可用性（A）指每个仍在运行的节点都对每个请求给出结果，而不是报错。分区容错性（P）指网络分区时仍能守住这些承诺，此时两边都在运行，却收不到对方的消息。',
    },
    {
      en: 'Ann and Ben use two stores, and the same cut runs through both. Ann writes a new value on her side. A moment later Ben reads on his. No message can carry the value to him.',
      zh: 'Ann 和 Ben 使用两个存储，同一次网络分区把两个存储都切开。Ann 在她这一侧写入新值，片刻之后 Ben 在他那一侧读取。没有任何消息能把新值带给他。',
    },
    {
      en: 'So a store has two choices. It can leave one of them without an answer, as Raft does on the side without a majority. Or it can answer both, as the gossiping store does, whose members tell each other later. Then Ben reads an old value.',
      zh: '于是存储只有两种选择：要么让其中一人得不到答复，Raft 在没有多数派的一侧就是这样做的；要么两人都答复，Gossip 存储就是先答复、事后再互相转告，结果 Ben 读到了旧值。',
    },
    {
      en: 'The theorem is not a free choice of two out of three: nobody can rule out cuts. It says what a store must give up while a cut lasts. The search tries the two requests of the proof on seven kinds of store. It illustrates the theorem; only the argument above proves it.',
      zh: '这条定理并不是随意的“三选二”：网络分区无法杜绝。它说的是分区期间存储必须放弃什么。搜索会在七种存储上尝试证明中的那两个请求。搜索只是演示，真正的证明是上面的推理。',
    },
  ],
  source:
    'Gilbert and Lynch, Brewer’s Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services, 2002, theorem 1',
  guess: {
    question: {
      en: 'Ann writes during the cut, on the smaller side. Which store tells her “done”?',
      zh: '分区期间，Ann 在节点较少的一侧写入。哪个存储会答复她“已完成”？',
    },
    options: [
      { en: 'Both', zh: '两个都会' },
      { en: 'Only the gossiping one', zh: '只有 Gossip 存储' },
      { en: 'Neither', zh: '两个都不会' },
    ],
    answer: 1,
  },
  assumptions: [
    { kind: 'switch', id: 'cut', value: true, label: { en: 'The network is cut', zh: '网络发生分区' } },
    {
      kind: 'slider',
      id: 'cutMs',
      value: 6_000,
      min: 1_000,
      max: 6_000,
      step: 500,
      unit: 'ms',
      label: { en: 'Length of the cut', zh: '分区持续时间' },
    },
    {
      kind: 'switch',
      id: 'apart',
      value: true,
      label: { en: 'Clients are on both sides', zh: '两侧都有客户端' },
      hint: { en: 'If off: Ben joins Ann on her side.', zh: '关闭后，Ben 和 Ann 在同一侧。' },
    },
    {
      kind: 'switch',
      id: 'majority',
      value: false,
      label: { en: 'Ann’s side has the majority', zh: 'Ann 一侧拥有多数派' },
      hint: { en: 'Then Ben is the one who waits.', zh: '这时等待的是 Ben。' },
    },
  ],
  runs: {
    kind: 'simulation',
    claim: 'never-all',
    checks: [{ name: 'linearizable', mayBeSilent: true }, { name: 'available' }, { name: 'partitioned' }],
    sides: [
      { title: RAFT, story: { ...SCRIPT, protocol: 'raft' } },
      { title: GOSSIP, story: { ...SCRIPT, protocol: 'multi-primary' } },
    ],
  },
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
  holds: {
    says: {
      en: 'During the cut, each store gives up either consistency or availability.',
      zh: '分区期间，每个存储都要放弃一致性或可用性之一。',
    },
  },
  breaks: {
    says: {
      en: 'A search for a run that is consistent and available during a cut finds none.',
      zh: '搜索分区期间既一致又可用的运行，一个也找不到。',
    },
    runsMax: 1_000,
    draws: ['majority'],
    among: [
      { title: RAFT, story: { ...PROOF, protocol: 'raft' } },
      { title: GOSSIP, story: { ...PROOF, protocol: 'multi-primary' } },
      { title: { en: 'Paxos register', zh: 'Paxos 寄存器' }, story: { ...PROOF, protocol: 'paxos' } },
      {
        title: { en: 'Quorums, R = W = 1', zh: '法定人数复制，R = W = 1' },
        story: { ...PROOF, protocol: 'quorum', store: { read: 1, write: 1 } },
      },
      {
        title: { en: 'Quorums, R = W = 2', zh: '法定人数复制，R = W = 2' },
        story: { ...PROOF, protocol: 'quorum', store: { read: 2, write: 2 } },
      },
      {
        title: { en: 'Quorums, R = 1, W = 3', zh: '法定人数复制，R = 1，W = 3' },
        story: { ...PROOF, protocol: 'quorum', store: { read: 1, write: 3 } },
      },
      {
        title: { en: 'Quorums, R = 2, W = 1', zh: '法定人数复制，R = 2，W = 1' },
        story: { ...PROOF, protocol: 'quorum', store: { read: 2, write: 1 } },
      },
    ],
  },
} satisfies Scenario
