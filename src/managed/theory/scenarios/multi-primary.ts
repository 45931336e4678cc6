/** Theory scenario: siblings preserve concurrent writes, whereas last-writer-wins loses acknowledged ones. */
import type { Scenario } from '../scenario'

export default {
  id: 'multi-primary',
  number: 17,
  chapter: 'replication',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: { en: 'Several primaries: two write one key', zh: '多主复制：两人同时写一个键' },
  formula: 'ReplicationStrategy::MultiPrimary',
  explanation: [
    {
      en: 'With several primaries, every member takes writes, also while it is cut off. So Ann and Ben can write the same key without knowing of each other. Neither write came after the other: they are concurrent.',
      zh: '多主复制中，每个节点都接受写入，即使被隔离也不例外。所以 Ann 和 Ben 可能在互不知情时写同一个键。两个写入谁也不在谁之后：它们是并发的。',
    },
    {
      en: 'Each write carries a version vector, which says what its writer had seen. When two writes meet, the vectors show whether one replaces the other, or whether they conflict.',
      zh: '每个写入都带着一个版本向量，记录写入者见过什么。两个写入相遇时，比较向量就知道是一个取代另一个，还是发生了冲突。',
    },
    {
      en: 'The store can keep both values, which are then called siblings. The next reader gets both, and can merge them, since it knows what the data means. Nothing vanishes unnoticed.',
      zh: '存储可以把两个值都留下，称为并存版本。下一个读者同时得到两个值，他了解数据的含义，可以自己合并。没有任何写入会悄悄消失。',
    },
    {
      en: 'The simpler way to resolve conflicts is that the last writer wins. The members still agree, but they agree to drop a write that was acknowledged, and its writer is never told.',
      zh: '更简单的冲突解决办法是“最后写入者胜出”。各节点仍然会一致，只不过是一致地丢掉一个已确认的写入，而写入者永远不会得到通知。',
    },
  ],
  source:
    'DeCandia and others, Dynamo: Amazon’s Highly Available Key-value Store, 2007, section 4.4; Preguiça and others, Dotted Version Vectors, 2010',
  guess: {
    question: {
      en: 'Ann and Ben write one key on two sides of a cut. The store keeps siblings. What does Cy read afterwards?',
      zh: 'Ann 和 Ben 在分区两侧写同一个键，存储保留并存版本。之后 Cy 会读到什么？',
    },
    options: [
      { en: 'The earlier value', zh: '较早的值' },
      { en: 'The later value', zh: '较晚的值' },
      { en: 'Both values', zh: '两个值都有' },
    ],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'siblings',
      value: true,
      label: { en: 'Concurrent writes are both kept', zh: '并发的写入都会保留' },
      hint: { en: 'If off: the last writer wins.', zh: '关闭后，最后写入者胜出。' },
    },
    {
      kind: 'slider',
      id: 'keys',
      value: 3,
      min: 1,
      max: 8,
      step: 1,
      label: { en: 'Keys that both write', zh: '两人都写的键的数量' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'nothing-lost' }],
    sides: [
      {
        title: { en: 'Multi-primary', zh: '多主复制' },
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 6_000,
          store: { conflicts: { $: 'siblings', on: 'siblings', off: 'last-write' } },
          faults: [{ kind: 'partition', shape: 'groups', groups: [['n1'], ['n2', 'n3']], atMs: 1_000, untilMs: 3_000 }],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_100,
              rounds: { $: 'keys' },
              pauseMs: 150,
              level: 'eventual',
              steps: [{ f: 'write', key: 'cart#', at: 'n1' }],
            },
            {
              name: 'Ben',
              fromMs: 1_100,
              rounds: { $: 'keys' },
              pauseMs: 150,
              level: 'eventual',
              steps: [{ f: 'write', key: 'cart#', at: 'n2' }],
            },
            {
              name: 'Cy',
              fromMs: 5_000,
              rounds: { $: 'keys' },
              pauseMs: 60,
              level: 'eventual',
              steps: [{ f: 'read', key: 'cart#', at: 'n3' }],
            },
          ],
        },
      },
    ],
  },
  real: {
    checks: [{ name: 'nothing-lost' }],
    sides: [
      {
        title: { en: 'Multi-primary', zh: '多主复制' },
        cluster: {
          protocol: 'multi-primary',
          nodes: 3,
          options: { conflicts: { $: 'siblings', on: 'siblings', off: 'last-write' } },
        },
        steps: [
          { do: 'partition', groups: [['n1'], ['n2', 'n3']] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['cart'], at: 'n1', level: 'eventual' },
          { do: 'ask', client: 'Ben', f: 'write', keys: ['cart'], at: 'n2', level: 'eventual' },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'level' }], rounds: 2 },
          { do: 'ask', client: 'Cy', f: 'read', keys: ['cart'], at: 'n3', level: 'eventual' },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 12, clients: { faultsUntilMs: 3_000 } },
    says: {
      en: 'Both versions stay: no acknowledged write vanishes unnoticed.',
      zh: '两个版本都留下：没有已确认的写入悄悄消失。',
    },
  },
  breaks: {
    without: 'siblings',
    settings: { siblings: false },
    runsMax: 50,
    says: {
      en: 'If the last writer wins, acknowledged writes vanish, and are counted.',
      zh: '最后写入者胜出时，已确认的写入会消失，检查器会数出有多少。',
    },
  },
} satisfies Scenario
