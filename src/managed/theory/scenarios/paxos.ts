/** Theory scenario: Paxos chooses one value for each slot, unless an acceptor loses its durable state. */
import type { Scenario } from '../scenario'

export default {
  id: 'paxos',
  number: 8,
  chapter: 'consensus',
  seed: 1,
  picture: 'epochs',
  takesSeconds: 0.3,
  title: { en: 'Paxos: one value for each slot', zh: 'Paxos 算法：每个槽位只有一个值' },
  formula: 'Paxos = (Proposer, Acceptor, Learner)',
  explanation: [
    {
      en: 'Paxos chooses one value for each slot of a log, the list of commands that all members carry out. Proposers suggest values, acceptors vote, and learners find out what was chosen. Here each member plays all three roles.',
      zh: '日志是所有节点都要执行的命令列表，Paxos 为它的每个槽位选定一个值。提议者（Proposer）提出值，接受者（Acceptor）投票，学习者（Learner）获知选定的结果。这里每个节点同时扮演三种角色。',
    },
    {
      en: 'First a proposer picks a ballot number, and asks a majority to promise that they will accept nothing lower. They also tell it what they have accepted so far. Then it proposes the value with the highest ballot among those, or its own if there is none. A value is chosen when a majority has accepted it in one ballot.',
      zh: '提议者先选一个投票编号，请多数派承诺不再接受编号更低的提议；它们同时告知自己此前接受过什么。随后，提议者提出其中编号最高的那个值，如果没有，才提出自己的值。多数派在同一个编号下接受了某个值，这个值就被选定。',
    },
    {
      en: 'At the start the promises are late, so the proposers outbid each other and the ballots climb. That costs time and does no harm. Later n1 and n2 choose Ann’s value, and then n2 and n3 go on without n1. Only n2 can tell n3 what was chosen.',
      zh: '开始时承诺消息迟到，提议者们互相抬价，投票编号不断攀升。这只耽误时间，并无害处。之后 n1 和 n2 选定了 Ann 的值，再由 n2 和 n3 撇开 n1 继续工作。只有 n2 能告诉 n3 选定过什么。',
    },
    {
      en: 'So an acceptor must remember across a crash. If the disk of n2 lies, n2 forgets what it promised and accepted, and the same slot gets a second value.',
      zh: '所以接受者即使崩溃也必须记得。如果 n2 的磁盘说谎，它就会忘掉自己承诺过、接受过什么，同一个槽位于是有了第二个值。',
    },
  ],
  source: 'Lamport, Paxos Made Simple, 2001, sections 2 and 3',
  guess: {
    question: {
      en: 'A new proposer learns that an acceptor has accepted a value. What does it propose for that slot?',
      zh: '新的提议者得知某个接受者已经接受过一个值。它会为这个槽位提议什么？',
    },
    options: [
      { en: 'Its own value', zh: '自己的值' },
      { en: 'The value with the highest ballot', zh: '投票编号最高的那个值' },
      { en: 'Nothing', zh: '什么也不提议' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'honestDisk',
      value: true,
      label: { en: 'An acceptor remembers its word after a crash', zh: '接受者崩溃之后仍记得自己的承诺' },
      hint: { en: 'If off: the disk of n2 says “flushed” and lies.', zh: '关闭后，n2 的磁盘谎称“已刷盘”。' },
    },
    {
      kind: 'slider',
      id: 'lateMs',
      value: 700,
      min: 0,
      max: 1_000,
      step: 100,
      unit: 'ms',
      label: { en: 'Delay of promises at the start', zh: '开始时承诺消息的延迟' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'one-value' }, { name: 'linearizable' }],
    sides: [
      {
        title: { en: 'Multi-Paxos', zh: 'Multi-Paxos' },
        story: {
          protocol: 'paxos',
          nodes: 3,
          durationMs: 13_000,
          faults: [
            { kind: 'late', messages: ['promise'], byMs: { $: 'lateMs' }, atMs: 0, untilMs: 2_500 },
            { kind: 'partition', shape: 'isolate', node: 'n3', atMs: 5_000, untilMs: 8_000 },
            { $: 'honestDisk', off: { kind: 'lying-disk', node: 'n2', atMs: 5_000, untilMs: 8_200 } },
            { kind: 'crash', node: 'n2', atMs: 7_900, untilMs: 8_200 },
            { kind: 'partition', shape: 'isolate', node: 'n1', atMs: 7_900, untilMs: 11_500 },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 4_000,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'write', key: 'x', at: 'n1', atMs: 6_500 },
              ],
            },
            {
              name: 'Ben',
              fromMs: 10_000,
              steps: [
                { f: 'read', key: 'x', at: 'n3' },
                { f: 'write', key: 'x', at: 'n3' },
                { f: 'read', key: 'x', at: 'n1', atMs: 12_300 },
              ],
            },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 16 },
    says: {
      en: 'Proposers outbid each other, and still each slot gets one value.',
      zh: '提议者互相抬价，每个槽位仍然只有一个值。',
    },
  },
  breaks: {
    without: 'honestDisk',
    settings: { honestDisk: false },
    runsMax: 50,
    says: {
      en: 'An acceptor forgets its word in a crash: two values are chosen.',
      zh: '一个接受者崩溃后忘了自己的承诺：同一个槽位选定了两个值。',
    },
  },
} satisfies Scenario
