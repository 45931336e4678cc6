/** Theory scenario on real processes: six cluster metrics can be recomputed from the members' raw responses. */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'metrics',
  number: 24,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 7,
  title: { en: 'Metrics: six values, each with a source', zh: '系统指标：六个数字，各有来源' },
  formula:
    'SystemMetrics = (node_count, connection_count, message_count, consensus_latency, replication_lag, availability)',
  explanation: [
    {
      en: 'Six figures sum up a cluster: how many nodes and connections it has, how many messages flow in a second, how long agreeing on a write takes, how far the slowest copy is behind, and which share of the nodes answers. The last is called availability here; that of CAP is another thing, a promise about every request.',
      zh: '六个数字可以概括一个集群：节点数量、连接数量、每秒的消息数量、共识延迟（就一次写入达成一致要多久）、复制延迟（最慢的副本落后多少），以及可用性（应答的节点所占的比例）。这里的可用性不同于 CAP 的可用性，后者是对每个请求的承诺。',
    },
    {
      en: 'Nobody sees a whole cluster at one instant. Every figure is computed from what some nodes said a moment ago, so it has a source and an age.',
      zh: '没有谁能在同一瞬间看到整个集群。每个数字都是根据某些节点片刻之前的答复算出来的，所以它有来源，也有时效。',
    },
    {
      en: 'Here clients write, and one node is killed. The checker takes the raw answers and computes all six metrics again by itself. It also looks at the dead node: how far its log has come is unknown. To show it as “0 behind” would be the most reassuring lie.',
      zh: '这里客户端持续写入，一个节点被终止。检查器拿到原始答复，自己把六个数字重算一遍。它还会查看那个已停止的节点：它的日志写到了哪里是未知的。把它显示成“落后 0 条”，是最让人安心的谎言。',
    },
    {
      en: 'A figure that can be computed again can be checked. Alter one on its way to the screen, and it no longer fits its source.',
      zh: '能够重算的数字才能被检验。在显示之前改动其中一个，它就和自己的来源对不上了。',
    },
  ],
  source:
    'Beyer and others, Site Reliability Engineering, 2016, chapter 6; Chandy and Lamport, Distributed Snapshots, 1985',
  guess: {
    question: {
      en: 'A node is dead. What should be shown as the position of its log?',
      zh: '一个节点已经停止。它的日志位置应该显示成什么？',
    },
    options: [
      { en: '0', zh: '0' },
      { en: 'That of the leader', zh: '领导者的位置' },
      { en: 'Unknown', zh: '未知' },
    ],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'derived',
      value: true,
      label: { en: 'Every figure comes from the answers', zh: '每个数字都来自节点的答复' },
      hint: {
        en: 'If off: the availability is altered to count the dead node.',
        zh: '关闭后，可用性被改动，把已停止的节点也算了进去。',
      },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'recomputed', look: 'figures' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'load' },
          { do: 'kill', node: 'n3' },
          {
            do: 'look',
            name: 'figures',
            until: [
              { is: 'silent', node: 'n3' },
              { is: 'lagging', node: 'n3' },
            ],
          },
          {
            $: 'derived',
            off: {
              do: 'alter',
              path: ['looks', { name: 'figures' }, 'derivation', 'margin', 'answering'],
              value: 3,
              text: { en: 'Alter one figure: three members answer', zh: '改动一个数字：三个节点都在应答' },
            },
          },
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'All six metrics follow from the raw answers, and a dead node is unknown.',
      zh: '六个数字都能由原始答复重算出来，已停止的节点显示为未知。',
    },
  },
  breaks: {
    without: 'derived',
    settings: { derived: false },
    runsMax: 1,
    says: { en: 'One altered figure is found.', zh: '被改动的那个数字被查了出来。' },
  },
} satisfies Scenario
