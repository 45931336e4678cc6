/** Theory scenario: strong reads are linearizable at every Raft member, whereas eventual reads can be stale. */
import type { Scenario } from '../scenario'

export default {
  id: 'strong-consistency',
  number: 11,
  chapter: 'consistency',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: { en: 'Strong consistency: as if there were one copy', zh: '强一致性：仿佛只有一份数据' },
  formula: '∀nᵢ, nⱼ ∈ N: Read(nᵢ, x) = Read(nⱼ, x)',
  explanation: [
    {
      en: 'Strong consistency means that it does not matter which member you ask: unless a write comes between, all give the same value. The copies do differ for moments, but no client can ever tell.',
      zh: '强一致性的意思是：问哪个节点都一样，只要中间没有写入，读到的值就相同。各个副本确实会有片刻的不同，但任何客户端都察觉不到。',
    },
    {
      en: 'The exact form of this is linearizability. Each operation has a beginning and an end. It must seem to take effect at one moment between the two, so that each read returns the latest write before its moment. Operations that overlap may fall in either order.',
      zh: '它的严格形式叫线性一致性。每个操作都有开始和结束，它必须看起来是在两者之间的某一瞬间生效，并且每次读取都返回在那一瞬间之前最近的写入。时间上重叠的操作，谁先谁后都可以。',
    },
    {
      en: 'Here clients write and read through every member, and messages to n3 are slow. Before a follower answers, it asks the leader how far the log is committed, and waits until it has applied that much. The checker then searches for the moments.',
      zh: '这里客户端通过每一个节点读写，而发往 n3 的消息很慢。跟随者答复之前，先问领导者日志提交到了哪里，等自己执行到那里才作答。随后检查器为每个操作寻找那个瞬间。',
    },
    {
      en: 'At the level “eventual”, a member answers at once with what it has. That is faster, and sometimes old. Two or three operations are then enough to prove that no moments fit.',
      zh: '在“最终一致”级别，节点立刻用手头的数据作答。这样更快，但有时是旧值。这时只要两三个操作，就足以证明找不到合适的瞬间。',
    },
  ],
  source:
    'Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects, 1990; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.4',
  guess: {
    question: {
      en: 'Ann’s write has ended. Then Ben asks a follower that does not have it yet. What does he get?',
      zh: 'Ann 的写入已经完成。之后 Ben 去问一个还没有这次写入的跟随者。他会得到什么？',
    },
    options: [
      { en: 'The old value, at once', zh: '立刻得到旧值' },
      { en: 'The new value, a little later', zh: '稍等片刻，得到新值' },
      { en: 'An error', zh: '一个错误' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'strong',
      value: true,
      label: { en: 'Reads ask for strong consistency', zh: '读取要求强一致性' },
      hint: { en: 'If off: they ask for “eventual”.', zh: '关闭后，只要求“最终一致”。' },
    },
    {
      kind: 'slider',
      id: 'lagMs',
      value: 100,
      min: 0,
      max: 200,
      step: 20,
      unit: 'ms',
      label: { en: 'Delay of messages to n3', zh: '发往 n3 的消息的延迟' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'linearizable' }],
    sides: [
      {
        title: { en: 'Raft', zh: 'Raft' },
        story: {
          protocol: 'raft',
          nodes: 3,
          durationMs: 6_000,
          faults: [{ kind: 'late', to: 'n3', byMs: { $: 'lagMs' }, atMs: 0, untilMs: 6_000 }],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_500,
              rounds: 3,
              pauseMs: 200,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'write', key: 'x', at: 'n2' },
                { f: 'write', key: 'x', at: 'n3' },
              ],
            },
            {
              name: 'Ben',
              fromMs: 1_500,
              rounds: 8,
              pauseMs: 60,
              level: { $: 'strong', on: 'strong', off: 'eventual' },
              steps: [
                { f: 'read', key: 'x', at: 'n1' },
                { f: 'read', key: 'x', at: 'n3' },
                { f: 'read', key: 'x', at: 'n2' },
              ],
            },
          ],
        },
      },
    ],
  },
  real: {
    checks: [{ name: 'linearizable' }],
    sides: [
      {
        title: { en: 'Raft', zh: 'Raft' },
        cluster: { protocol: 'raft', nodes: 3, options: { forwarding: true } },
        steps: [
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n3' },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n2' },
          { do: 'partition', groups: [['n1', 'n2'], ['n3']] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1' },
          {
            do: 'ask',
            client: 'Ben',
            f: 'read',
            keys: ['x'],
            at: 'n3',
            level: { $: 'strong', off: 'eventual' },
            mayFail: { $: 'strong' },
          },
          { do: 'heal' },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n3', level: { $: 'strong', off: 'eventual' } },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 24 },
    says: {
      en: 'Through every member, each operation has one moment at which it takes effect.',
      zh: '无论经由哪个节点，每个操作都有一个生效的瞬间。',
    },
  },
  breaks: {
    without: 'strong',
    settings: { strong: false },
    runsMax: 50,
    says: {
      en: 'A follower that is asked at the level “eventual” gives a stale read.',
      zh: '按“最终一致”级别询问跟随者，读到了过时的值。',
    },
  },
} satisfies Scenario
