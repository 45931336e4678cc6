/** Theory scenario: under Raft, Paxos and PBFT, equal logs give equal states, unless a member's memory is corrupted. */
import type { ScriptedScenario } from '../../sim'
import type { Scenario, Tunable } from '../scenario'

const SCRIPT = {
  durationMs: 6_000,
  patienceMs: 3_000,
  faults: [
    { $: 'soundMemory', off: { kind: 'memory-flip', node: 'n2', atMs: 1_800 } },
    { kind: 'late', byMs: 400, atMs: 2_400, untilMs: 3_200 },
  ],
  clients: [
    {
      name: 'Ann',
      fromMs: 1_200,
      rounds: 6,
      pauseMs: 150,
      steps: [
        { f: 'write', key: 'k#' },
        { f: 'add', key: 'count' },
      ],
    },
  ],
} as const satisfies Tunable<Omit<ScriptedScenario, 'protocol' | 'nodes'>>

export default {
  id: 'state-machine-replication',
  number: 10,
  chapter: 'consensus',
  seed: 1,
  picture: 'logs',
  takesSeconds: 0.5,
  title: { en: 'State machine replication: equal commands, equal states', zh: '状态机复制：命令相同，状态就相同' },
  formula: 'SMR = (State, Log, Commit)',
  explanation: [
    {
      en: 'A state machine is a program whose next state depends only on its present state and on a command. Copies that start equal and apply the same commands in the same order stay equal.',
      zh: '状态机是这样一种程序：它的下一个状态只取决于当前状态（State）和一条命令。几个副本只要起点相同，又按同一顺序执行相同的命令，就会始终相同。',
    },
    {
      en: 'So replication is the task of agreeing on one log. A command is applied once it is committed. Raft, Paxos and PBFT agree in different ways, and here all three get the same stream of commands.',
      zh: '于是，复制就归结为对同一份日志（Log）达成共识。命令提交（Commit）之后才会执行。Raft、Paxos 和 PBFT 达成共识的方式各不相同，这里三者收到的是同一串命令。',
    },
    {
      en: 'After each command, the checker compares fingerprints (hashes) of the members’ states. For a moment the network is so slow that Ann sends a command again. The machine remembers its id, and carries it out only once.',
      zh: '每执行一条命令，检查器就比对各节点的状态指纹（哈希值）。有一阵网络很慢，Ann 把命令重发了一遍。状态机记得这条命令的编号，只执行一次。',
    },
    {
      en: 'Consensus protects the log, and not what a member makes of it. If one bit flips in a member’s memory, its log is right and its state is wrong. Only a comparison of the states shows that.',
      zh: '共识保护的是日志，而不是节点执行日志的结果。如果某个节点的内存翻转了一个比特，它的日志是对的，状态却是错的。只有比对状态才能发现。',
    },
  ],
  source:
    'Schneider, Implementing Fault-Tolerant Services Using the State Machine Approach, 1990, sections 1 and 3; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.3',
  guess: {
    question: {
      en: 'Ann gets no answer, and sends “add 1” again. Both copies reach the log. By how much does the counter rise?',
      zh: 'Ann 没有收到答复，又发了一次“加 1”。两份都进了日志。计数器增加多少？',
    },
    options: [
      { en: 'By 1', zh: '增加 1' },
      { en: 'By 2', zh: '增加 2' },
      { en: 'That depends on the protocol', zh: '取决于协议' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'soundMemory',
      value: true,
      label: { en: 'Each member applies exactly what its log says', zh: '每个节点都严格按日志执行' },
      hint: { en: 'If off: one bit flips in the memory of n2.', zh: '关闭后，n2 的内存会翻转一个比特。' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'same-state' }, { name: 'exactly-once' }],
    sides: [
      { title: { en: 'Raft', zh: 'Raft' }, story: { ...SCRIPT, protocol: 'raft', nodes: 3 } },
      { title: { en: 'Multi-Paxos', zh: 'Multi-Paxos' }, story: { ...SCRIPT, protocol: 'paxos', nodes: 3 } },
      { title: { en: 'PBFT', zh: 'PBFT' }, story: { ...SCRIPT, protocol: 'pbft', nodes: 4 } },
    ],
  },
  holds: {
    search: { runs: 9, clients: 'adding' },
    says: {
      en: 'Under three protocols, members have equal fingerprints at equal places.',
      zh: '在三种协议下，各节点在相同位置的状态指纹都相同。',
    },
  },
  breaks: {
    without: 'soundMemory',
    settings: { soundMemory: false },
    runsMax: 50,
    says: {
      en: 'One bit flips in one member: its fingerprint differs.',
      zh: '一个节点翻转了一个比特：它的指纹与众不同。',
    },
  },
} satisfies Scenario
