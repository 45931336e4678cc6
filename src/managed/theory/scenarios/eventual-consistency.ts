/** Theory scenario: multi-primary replicas converge after writes stop, provided that every partition heals. */
import type { Scenario } from '../scenario'

export default {
  id: 'eventual-consistency',
  number: 12,
  chapter: 'consistency',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: { en: 'Eventual consistency: all agree in the end', zh: '最终一致性：终究会一致' },
  formula: 'lim(t→∞) Read(nᵢ, x) = Read(nⱼ, x)',
  explanation: [
    {
      en: 'In this store any member takes a write, answers at once, and tells the others later. So it works on both sides of a cut, and for a while the members hold different values.',
      zh: '在这个存储里，任何节点都可以接受写入，立刻答复，之后再告诉其他节点。所以分区两侧都能继续工作，而各节点的值会有一段时间不同。',
    },
    {
      en: 'Eventual consistency promises only this: if the writes stop, all members come to hold the same value. It does not say when, or what a read returns before that.',
      zh: '最终一致性只承诺一件事：只要写入停止，所有节点终究会持有同一个值。它不说何时做到，也不说在此之前会读到什么。',
    },
    {
      en: 'Two things make it true. Members pass updates on until everybody has them. And all settle a conflict by the same rule, whatever the order of arrival: here the write with the later time stamp wins.',
      zh: '做到这一点靠两件事：节点不断转发更新，直到人人都有；所有节点按同一条规则解决冲突，与更新到达的顺序无关。这里的规则是时间戳较晚的写入胜出。',
    },
    {
      en: 'The limit in the formula hides an assumption: every cut heals some day. If one does not, the two sides differ for ever. A run can only show that they still differ at its end.',
      zh: '公式里的极限藏着一个假设：每次分区总有恢复的一天。如果不恢复，两侧就永远不同。一次运行只能表明，到它结束时两侧仍然不同。',
    },
  ],
  source:
    'Terry and others, Managing Update Conflicts in Bayou, a Weakly Connected Replicated Storage System, 1995; Vogels, Eventually Consistent, 2008',
  guess: {
    question: {
      en: 'During the cut Ann writes on one side, and later Ben on the other. What do the members hold after it heals?',
      zh: '分区期间 Ann 在一侧写入，之后 Ben 在另一侧写入。分区恢复后，各节点持有什么？',
    },
    options: [
      { en: 'Ann’s value', zh: 'Ann 的值' },
      { en: 'Ben’s value', zh: 'Ben 的值' },
      { en: 'Each side keeps its own', zh: '两侧各留各的' },
    ],
    answer: 1,
  },
  assumptions: [
    { kind: 'switch', id: 'heals', value: true, label: { en: 'Every cut heals', zh: '每次分区都会恢复' } },
    {
      kind: 'slider',
      id: 'cutMs',
      value: 10_000,
      min: 1_000,
      max: 10_000,
      step: 1_000,
      unit: 'ms',
      label: { en: 'Length of the cut', zh: '分区持续时间' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'converged' }],
    sides: [
      {
        title: { en: 'Gossiping store', zh: 'Gossip 存储' },
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 15_000,
          faults: [
            {
              kind: 'partition',
              shape: 'groups',
              groups: [['n1'], ['n2', 'n3']],
              atMs: 1_500,
              untilMs: { $: 'heals', on: { $: 'cutMs', plus: 1_500 }, off: 16_000 },
            },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              level: 'eventual',
              pauseMs: 50,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'write', key: 'x', at: 'n1', atMs: 2_000 },
                { f: 'read', key: 'x', at: 'n1', atMs: 8_000 },
                { f: 'read', key: 'x', at: 'n1', atMs: 14_000 },
              ],
            },
            {
              name: 'Ben',
              fromMs: 2_300,
              level: 'eventual',
              pauseMs: 50,
              steps: [
                { f: 'write', key: 'x', at: 'n2' },
                { f: 'read', key: 'x', at: 'n2', atMs: 8_300 },
                { f: 'read', key: 'x', at: 'n2', atMs: 14_200 },
              ],
            },
            {
              name: 'Cy',
              fromMs: 8_600,
              level: 'eventual',
              steps: [
                { f: 'read', key: 'x', at: 'n3' },
                { f: 'read', key: 'x', at: 'n3', atMs: 14_400 },
              ],
            },
          ],
        },
      },
    ],
  },
  real: {
    checks: [{ name: 'converged' }],
    sides: [
      {
        title: { en: 'Multi-primary', zh: '多主复制' },
        cluster: { protocol: 'multi-primary', nodes: 3, options: { conflicts: 'last-write' } },
        steps: [
          { do: 'partition', groups: [['n1'], ['n2', 'n3']] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1', level: 'eventual' },
          { do: 'ask', client: 'Ben', f: 'write', keys: ['x'], at: 'n2', level: 'eventual' },
          { do: 'ask', client: 'Ann', f: 'read', keys: ['x'], at: 'n1', level: 'eventual' },
          { $: 'heals', on: { do: 'heal' } },
          {
            do: 'look',
            until: [{ $: 'heals', on: { is: 'level' }, off: { is: 'issue', key: 'link-failed:partition' } }],
            rounds: 2,
          },
          { do: 'ask', client: 'Ann', f: 'read', keys: ['x'], at: 'n1', level: 'eventual' },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n2', level: 'eventual' },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 8, clients: { faultsUntilMs: 6_000 } },
    says: {
      en: 'The values differ during the cut, and agree after it.',
      zh: '分区期间各节点的值不同，恢复之后归于一致。',
    },
  },
  breaks: {
    without: 'heals',
    settings: { heals: false },
    runsMax: 50,
    says: { en: 'A cut that never heals: the members never agree.', zh: '分区永不恢复：各节点永远不会一致。' },
  },
} satisfies Scenario
