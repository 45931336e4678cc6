/** Theory scenario: a causal read never shows an effect without its cause, but an eventual read can. */
import type { Scenario } from '../scenario'

export default {
  id: 'causal-consistency',
  number: 13,
  chapter: 'consistency',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: { en: 'Causal consistency: no answer before its question', zh: '因果一致性：回答不会先于问题' },
  formula: 'CausalOrder(e₁, e₂) ⟹ Order(e₁, e₂)',
  explanation: [
    {
      en: 'Ann posts a question. Ben reads it and posts an answer. The question may have caused the answer, because Ben had seen it. This is causal order: it follows what each client has done and read, and not the clock.',
      zh: 'Ann 发了一个问题，Ben 读到后写下回答。Ben 看过问题，所以问题可能是回答的原因。这就是因果顺序：它取决于每个客户端做过什么、读过什么，而不取决于时钟。',
    },
    {
      en: 'Causal consistency promises that a client that has seen an effect also sees its causes. Writes that knew nothing of each other may appear in any order. That is weaker than strong consistency, and needs no majority.',
      zh: '因果一致性承诺：客户端看到了结果，就一定也能看到原因。彼此互不知情的写入则可以按任意顺序出现。它比强一致性弱，但不需要多数派。',
    },
    {
      en: 'Cy finds the answer at n2. Her next request goes to n3, which is far away and has neither post yet. Her request carries a vector, which says how many writes of each member she has seen, so n3 waits until it has caught up.',
      zh: 'Cy 在 n2 读到了回答。她的下一个请求落到了远处的 n3，那里两条内容都还没到。她的请求带着一个向量，记录她见过每个节点的多少次写入，于是 n3 等自己追上之后才答复。',
    },
    {
      en: 'At the level “eventual”, n3 answers at once. Cy sees an answer to a question that nobody seems to have asked.',
      zh: '在“最终一致”级别，n3 会立刻答复。Cy 看到了一个回答，而它的问题却好像从没有人问过。',
    },
  ],
  source:
    'Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, 1978; Ahamad and others, Causal Memory, 1995; Lloyd and others, Don’t Settle for Eventual, 2011',
  guess: {
    question: {
      en: 'Cy has seen the answer, and asks a far replica for the question. What does she get?',
      zh: 'Cy 已经看到回答，又向远处的副本要问题。她会得到什么？',
    },
    options: [
      { en: 'Nothing: it has not arrived', zh: '什么也没有：问题还没传到' },
      { en: 'The question, after a wait', zh: '等一会儿，得到问题' },
      { en: 'The answer again', zh: '又一次得到回答' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'causal',
      value: true,
      label: { en: 'Clients ask for causal consistency', zh: '客户端要求因果一致性' },
      hint: { en: 'If off: they ask for “eventual”.', zh: '关闭后，只要求“最终一致”。' },
    },
    {
      kind: 'slider',
      id: 'lagMs',
      value: 600,
      min: 0,
      max: 1_500,
      step: 100,
      unit: 'ms',
      label: { en: 'Delay of messages to n3', zh: '发往 n3 的消息的延迟' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'causal' }],
    sides: [
      {
        title: { en: 'Multi-primary', zh: '多主复制' },
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 4_000,
          faults: [{ kind: 'late', to: 'n3', byMs: { $: 'lagMs' }, atMs: 800, untilMs: 4_000 }],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              pauseMs: 60,
              level: { $: 'causal', on: 'causal', off: 'eventual' },
              steps: [{ f: 'write', key: 'question', at: 'n1' }],
            },
            {
              name: 'Ben',
              fromMs: 1_050,
              pauseMs: 60,
              level: { $: 'causal', on: 'causal', off: 'eventual' },
              steps: [
                { f: 'read', key: 'question', at: 'n2', untilFound: true },
                { f: 'write', key: 'answer', at: 'n2' },
              ],
            },
            {
              name: 'Cy',
              fromMs: 1_150,
              pauseMs: 60,
              level: { $: 'causal', on: 'causal', off: 'eventual' },
              steps: [
                { f: 'read', key: 'answer', at: 'n2', untilFound: true },
                { f: 'read', key: 'question', at: 'n3' },
              ],
            },
          ],
        },
      },
    ],
  },
  real: {
    checks: [{ name: 'causal' }],
    sides: [
      {
        title: { en: 'Multi-primary', zh: '多主复制' },
        cluster: { protocol: 'multi-primary', nodes: 3, options: { conflicts: 'last-write' } },
        steps: [
          { do: 'partition', groups: [['n1', 'n2'], ['n3']] },
          {
            do: 'ask',
            client: 'Ann',
            f: 'write',
            keys: ['question'],
            at: 'n1',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
          },
          {
            do: 'ask',
            client: 'Ben',
            f: 'read',
            keys: ['question'],
            at: 'n2',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
            untilFound: true,
          },
          {
            do: 'ask',
            client: 'Ben',
            f: 'write',
            keys: ['answer'],
            at: 'n2',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
          },
          {
            do: 'ask',
            client: 'Cy',
            f: 'read',
            keys: ['answer'],
            at: 'n2',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
          },
          {
            do: 'ask',
            client: 'Cy',
            f: 'read',
            keys: ['question'],
            at: 'n3',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
            mayFail: { $: 'causal' },
          },
          { do: 'heal' },
          {
            do: 'ask',
            client: 'Cy',
            f: 'read',
            keys: ['question'],
            at: 'n3',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
          },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 12 },
    says: { en: 'A reader that has seen the answer also sees the question.', zh: '看到回答的读者一定也能看到问题。' },
  },
  breaks: {
    without: 'causal',
    settings: { causal: false },
    runsMax: 50,
    says: {
      en: 'At the level “eventual” the reader sees the answer alone.',
      zh: '在“最终一致”级别，读者只看到了回答。',
    },
  },
} satisfies Scenario
