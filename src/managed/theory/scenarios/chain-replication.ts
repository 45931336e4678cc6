/** Theory scenario: chain replication is linearizable with reads at the tail, but not with reads in the middle. */
import type { Scenario } from '../scenario'

export default {
  id: 'chain-replication',
  number: 18,
  chapter: 'replication',
  seed: 1,
  picture: 'messages',
  takesSeconds: 0.3,
  title: { en: 'Chain replication: in at the head, out at the tail', zh: '链式复制：链头写入，链尾读取' },
  formula: 'ReplicationStrategy::ChainReplication',
  explanation: [
    {
      en: 'The members stand in a line. A write enters at the head, and each member passes it on to the next. When it reaches the tail, all have it: it is committed, and word of that travels back.',
      zh: '节点排成一条链。写入从链头进入，由每个节点传给下一个。传到链尾时所有节点都有了它，写入就此提交，确认消息再沿链传回。',
    },
    {
      en: 'Reads go to the tail. It is the first to know what is committed, and it sees all writes in one order. So the chain behaves like a single copy.',
      zh: '读取都发给链尾。链尾最先知道什么已经提交，而且按同一个顺序看到所有写入，所以整条链表现得就像只有一份数据。',
    },
    {
      en: 'Here the middle member is killed. A small Raft group, which keeps the list of members, takes it out of the chain, and the head sends the tail what it still lacks. No answer is wrong, before or after.',
      zh: '这里中间的节点被终止。管理成员名单的配置组把它移出链条，链头把链尾还缺的内容补发过去。在此前后，没有一个答复是错的。',
    },
    {
      en: 'It is tempting to read in the middle too. But the middle learns of a commit later than the tail. If it answers without asking the tail, Ben can read a new value, and then an old one.',
      zh: '让中间的节点也承担读取，是个诱人的想法。但它得知提交比链尾晚。如果它不问链尾就答复，Ben 就可能先读到新值，再读到旧值。',
    },
  ],
  source:
    'van Renesse and Schneider, Chain Replication for Supporting High Throughput and Availability, 2004, section 3; Terrace and Freedman, Object Storage on CRAQ, 2009',
  guess: {
    question: {
      en: 'Which member is the first to know that a write is committed?',
      zh: '哪个节点最先知道写入已经提交？',
    },
    options: [
      { en: 'The head', zh: '链头' },
      { en: 'The middle', zh: '中间的节点' },
      { en: 'The tail', zh: '链尾' },
    ],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'atTail',
      value: true,
      label: { en: 'Only the tail answers reads', zh: '只有链尾答复读取' },
      hint: {
        en: 'If off: every second read goes to the middle, at the level “eventual”.',
        zh: '关闭后，每隔一次读取就按“最终一致”级别发给中间的节点。',
      },
    },
    { kind: 'switch', id: 'kill', value: true, label: { en: 'The middle member is killed', zh: '中间的节点被终止' } },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'linearizable' }, { name: 'progress', fromMs: 4_200, untilMs: 8_000 }],
    sides: [
      {
        title: { en: 'A chain of three', zh: '三个节点的链' },
        story: {
          protocol: 'chain',
          nodes: 3,
          durationMs: 8_000,
          delay: { shape: 'uniform', minMs: 10, meanMs: 30 },
          faults: [{ $: 'kill', on: { kind: 'crash', node: 'n2', atMs: 4_000, untilMs: 9_000 } }],
          clients: [
            { name: 'Ann', fromMs: 1_000, rounds: 16, pauseMs: 200, steps: [{ f: 'write', key: 'x' }] },
            {
              name: 'Ben',
              fromMs: 1_000,
              rounds: 35,
              pauseMs: 4,
              steps: [
                { f: 'read', key: 'x', at: 'n3' },
                { $: 'atTail', off: { f: 'read', key: 'x', at: 'n2', level: 'eventual' } },
              ],
            },
            { name: 'Cy', fromMs: 3_900, rounds: 8, pauseMs: 300, steps: [{ f: 'read', key: 'x', at: 'n3' }] },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 20 },
    says: {
      en: 'With reads at the tail the history is linearizable, also when the middle is killed.',
      zh: '在链尾读取时历史是线性一致的，中间的节点被终止也不例外。',
    },
  },
  breaks: {
    without: 'atTail',
    settings: { atTail: false },
    runsMax: 50,
    says: { en: 'A read in the middle is stale.', zh: '在中间的节点读到了过时的值。' },
  },
} satisfies Scenario
