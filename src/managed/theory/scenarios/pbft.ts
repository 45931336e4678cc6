/** Theory scenario: PBFT's phases and view change give consistent replies with f Byzantine replicas, but not f + 1. */
import type { Scenario } from '../scenario'

export default {
  id: 'pbft',
  number: 15,
  chapter: 'replication',
  seed: 1,
  picture: 'messages',
  takesSeconds: 0.3,
  title: { en: 'PBFT: four waves of messages', zh: 'PBFT：四轮消息' },
  formula: 'Pre-prepare → Prepare → Commit → Reply',
  explanation: [
    {
      en: 'PBFT orders requests although up to f of its 3f + 1 replicas lie. In the first wave, pre-prepare, the primary gives a request a place in the order. The time of one primary is called a view.',
      zh: '即使 3f + 1 个副本中多达 f 个说谎，PBFT 也能为请求排定顺序。第一轮是 Pre-prepare 阶段：主节点为请求指定一个位置。一个主节点在任的时期叫作一个视图。',
    },
    {
      en: 'In the second wave, prepare, the others tell everybody what the primary told them. The proposal and 2f equal prepares are a certificate: they prove that no other request can get this place in this view. In the third wave, commit, 2f + 1 replicas confirm that they have it, so that it outlives a change of the primary.',
      zh: '第二轮是 Prepare 阶段：其他副本把主节点对自己说的话告诉所有人。提议加上 2f 条相同的 Prepare，就构成一份证书，证明在本视图内别的请求不可能得到这个位置。第三轮是 Commit 阶段：2f + 1 个副本确认自己有了这份证书，这样即使更换主节点，它也不会失传。',
    },
    {
      en: 'In the fourth wave each replica executes the request and replies. The client believes f + 1 equal replies, since one of them must be from a correct replica. Later the primary falls silent: the others time out, change the view, and go on under a new primary.',
      zh: '第四轮是 Reply 阶段：各副本执行请求并答复。客户端收到 f + 1 个相同的答复才相信，因为其中必有一个来自正确的副本。后来主节点不再出声：其他副本超时后进行视图变更，在新的主节点下继续工作。',
    },
    {
      en: 'Now let the primary and one more replica run as twins: two copies under one name, each talking to other replicas. Every certificate is complete, and yet Ann and Ben both draw ticket number 1.',
      zh: '现在让主节点和另一个副本各自以“孪生”方式运行：同一个身份下有两份拷贝，分别与不同的副本通信。每份证书都完整无缺，Ann 和 Ben 却都领到了 1 号。',
    },
  ],
  source:
    'Castro and Liskov, Practical Byzantine Fault Tolerance, 1999, sections 4.1, 4.2 and 4.4; Bano and others, Twins: BFT Systems Made Robust, 2021',
  guess: {
    question: {
      en: 'One of four replicas may lie. How many equal replies does a client need?',
      zh: '四个副本中可能有一个说谎。客户端需要几个相同的答复？',
    },
    options: [
      { en: 'One', zh: '一个' },
      { en: 'Two', zh: '两个' },
      { en: 'Four', zh: '四个' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'fewLiars',
      value: true,
      label: { en: 'At most f of 3f + 1 replicas lie', zh: '3f + 1 个副本中至多 f 个说谎' },
      hint: { en: 'If off: n1 and n2 both run as twins.', zh: '关闭后，n1 和 n2 都以孪生方式运行。' },
    },
    { kind: 'switch', id: 'mute', value: true, label: { en: 'The primary falls silent', zh: '主节点不再出声' } },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'certificates' }, { name: 'equal-replies' }, { name: 'progress', fromMs: 1_500, untilMs: 6_000 }],
    sides: [
      {
        title: { en: 'PBFT, four replicas', zh: 'PBFT，四个副本' },
        story: {
          protocol: 'pbft',
          nodes: 4,
          durationMs: 6_000,
          patienceMs: 4_000,
          delay: { shape: 'uniform', minMs: 20, meanMs: 25 },
          byzantine: {
            $: 'fewLiars',
            on: [{ $: 'mute', on: { node: 'n1', kind: 'liar', behaviour: 'silent', fromMs: 1_200, untilMs: 6_000 } }],
            off: [
              { node: 'n1', kind: 'twins', reshuffleMs: 60_000, halves: [['n3'], ['n4']] },
              { node: 'n2', kind: 'twins', reshuffleMs: 60_000, halves: [['n3'], ['n4']] },
            ],
          },
          faults: {
            $: 'fewLiars',
            off: [
              { kind: 'late', from: 'n3', to: 'n4', byMs: 300, atMs: 0, untilMs: 2_000 },
              { kind: 'late', from: 'n4', to: 'n3', byMs: 300, atMs: 0, untilMs: 2_000 },
            ],
          },
          clients: [
            { name: 'Ann', fromMs: 500, steps: [{ f: 'add', key: 'ticket', at: 'n3' }] },
            {
              name: 'Ben',
              fromMs: { $: 'fewLiars', on: 1_500, off: 500 },
              steps: [
                { f: 'add', key: 'ticket', at: 'n4' },
                { f: 'add', key: 'ticket', at: 'n4', atMs: 3_500 },
              ],
            },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 8, clients: 'adding' },
    says: {
      en: 'Each certificate rests on 2f + 1 replicas and each result on f + 1 equal replies, also across a view change.',
      zh: '每份证书来自 2f + 1 个副本，每个结果有 f + 1 个相同的答复，视图变更前后都是如此。',
    },
  },
  breaks: {
    without: 'fewLiars',
    settings: { fewLiars: false },
    runsMax: 50,
    says: {
      en: 'With twins of the primary and f + 1 liars, correct replicas give different results.',
      zh: '主节点有了孪生拷贝、说谎者达到 f + 1 个时，正确的副本给出不同的结果。',
    },
  },
} satisfies Scenario
