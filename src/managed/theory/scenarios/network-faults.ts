/** Theory scenario: Raft stays linearizable under partitions, loss and delay, and quorums with R = W = 1 do not. */
import type { Scenario } from '../scenario'

export default {
  id: 'network-faults',
  number: 7,
  chapter: 'models',
  seed: 1,
  picture: 'topology',
  takesSeconds: 0.3,
  title: { en: 'Network faults: links that fail', zh: '网络故障：通信链路失效' },
  formula: 'F_network = {cᵢ → ⊥ | cᵢ ∈ C}',
  explanation: [
    {
      en: 'Links fail in several ways. A link can be cut in one direction only. A partition cuts all links between two groups. Other links lose some messages, or are just slow.',
      zh: '通信链路有多种故障。链路可能只断一个方向；网络分区会切断两组节点之间的全部链路；还有的链路会丢掉一部分消息，或者只是很慢。',
    },
    {
      en: 'Here these four faults come one after the other, while three clients write and read, each at its own member. During the first, the console compares who hears whom, and names the very link and its direction.',
      zh: '这里四种故障依次发生，三个客户端各自在自己的节点上读写。第一种故障期间，控制台比对“谁听得到谁”，准确指出是哪条链路、哪个方向。',
    },
    {
      en: 'Raft answers only after a majority has confirmed. A bad network can make it slow, or silent on one side, but never wrong: its answers are linearizable, like those of a single copy.',
      zh: 'Raft 只有得到多数派的确认才会答复。糟糕的网络能让它变慢，或者让一侧沉默，却不能让它答错：它的答复是线性一致的，就像只有一份数据。',
    },
    {
      en: 'Now let one member be enough for a read (R = 1) and for a write (W = 1). Everybody gets an answer at once, and each side of a cut has a truth of its own.',
      zh: '如果读取只问一个节点（R = 1），写入也只等一个节点（W = 1），那么人人都能立刻得到答复，而分区的两侧各有各的真相。',
    },
  ],
  source:
    'Bailis and Kingsbury, The Network Is Reliable, 2014; Alquraan and others, An Analysis of Network-Partitioning Failures in Cloud Systems, 2018',
  guess: {
    question: {
      en: 'The network cuts, loses and delays. What can that do to Raft?',
      zh: '网络会中断、丢包、延迟。这能把 Raft 怎么样？',
    },
    options: [
      { en: 'Make it give wrong answers', zh: '让它给出错误的答复' },
      { en: 'Make it give late answers, or none', zh: '让它答复变慢，或者不答复' },
      { en: 'Nothing at all', zh: '毫无影响' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'majority',
      value: true,
      label: { en: 'Every answer rests on a majority', zh: '每个答复都以多数派为依据' },
      hint: { en: 'If off: a quorum store with R = W = 1.', zh: '关闭后，改用 R = W = 1 的法定人数复制。' },
    },
    {
      kind: 'slider',
      id: 'loss',
      value: 20,
      min: 0,
      max: 60,
      step: 5,
      unit: '%',
      label: { en: 'Messages lost by the third fault', zh: '第三种故障丢失的消息比例' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'linearizable' }, { name: 'names-link', lookAtMs: 2_100, from: 'n1', to: 'n2' }],
    sides: [
      {
        title: {
          $: 'majority',
          on: { en: 'Raft', zh: 'Raft' },
          off: { en: 'Quorums, R = W = 1', zh: '法定人数复制，R = W = 1' },
        },
        story: {
          protocol: { $: 'majority', on: 'raft', off: 'quorum' },
          nodes: 3,
          durationMs: 11_000,
          patienceMs: 700,
          faults: [
            { kind: 'partition', shape: 'one-way', from: ['n1'], to: ['n2'], atMs: 2_000, untilMs: 3_500 },
            { kind: 'partition', shape: 'groups', groups: [['n1'], ['n2', 'n3']], atMs: 4_000, untilMs: 6_000 },
            { kind: 'loss', share: { $: 'loss', times: 0.01 }, atMs: 6_500, untilMs: 8_000 },
            { kind: 'late', from: 'n2', to: 'n3', byMs: 150, atMs: 8_500, untilMs: 10_000 },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              rounds: 7,
              pauseMs: 500,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'read', key: 'x', at: 'n1' },
              ],
            },
            { name: 'Ben', fromMs: 1_000, rounds: 16, pauseMs: 500, steps: [{ f: 'read', key: 'x', at: 'n2' }] },
            {
              name: 'Cy',
              fromMs: 1_000,
              rounds: 5,
              pauseMs: 800,
              steps: [
                { f: 'read', key: 'x', at: 'n3' },
                { f: 'write', key: 'x', at: 'n3' },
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
        title: {
          $: 'majority',
          on: { en: 'Raft', zh: 'Raft' },
          off: { en: 'Quorums, R = W = 1', zh: '法定人数复制，R = W = 1' },
        },
        cluster: {
          $: 'majority',
          on: { protocol: 'raft', nodes: 3, options: { forwarding: true } },
          off: { protocol: 'quorum', nodes: 3, options: { read: 1, write: 1 } },
        },
        steps: [
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1' },
          { do: 'cut', from: 'n1', to: 'n2', isOneWay: true },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n2', mayFail: true },
          { do: 'partition', groups: [['n1'], ['n2', 'n3']] },
          { do: 'ask', client: 'Cy', f: 'write', keys: ['x'], at: 'n3' },
          { do: 'ask', client: 'Ann', f: 'read', keys: ['x'], at: 'n1', mayFail: { $: 'majority' } },
          { do: 'heal' },
          { do: 'lose', from: 'n1', to: 'n3', share: { $: 'loss', times: 0.01 } },
          { do: 'slow', from: 'n2', to: 'n3', latencyMs: 50 },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1' },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n2' },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 20 },
    says: {
      en: 'Under four faults of the network the history is linearizable, and the cut link is named.',
      zh: '四种网络故障之下，历史仍是线性一致的，被切断的链路也被准确指出。',
    },
  },
  breaks: {
    without: 'majority',
    settings: { majority: false },
    runsMax: 50,
    says: {
      en: 'The same faults give a store with R = W = 1 two truths.',
      zh: '同样的故障让 R = W = 1 的存储出现两种真相。',
    },
  },
} satisfies Scenario
