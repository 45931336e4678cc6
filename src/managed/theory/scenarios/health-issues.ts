/** Theory scenario on real processes: each of four faults raises exactly its own alert, unless its rule is disabled. */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'health-issues',
  number: 25,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 18,
  title: { en: 'Health issues: four faults, four names', zh: '健康问题：四种故障，四个名字' },
  formula: 'HealthIssue = NodeFailed | ConnectionFailed | HighLatency | LowAvailability',
  explanation: [
    {
      en: 'A health check turns figures into a statement that someone can act on. There are four basic ones: a node has failed, a connection has failed, latency is high, and availability is low.',
      zh: '健康检查把数字变成可以据以行动的结论。基本的结论有四种：节点故障、连接故障、高延迟、低可用性。',
    },
    {
      en: 'A good check is complete: it reports every fault in the end, and here within 5 s. It is also accurate: it reports nothing else, and stops when the fault is gone. A dead node has dead links too, and they need no alerts of their own. No check can promise both if delays have no bound, since a slow node looks like a dead one.',
      zh: '好的健康检查是完备的：每个故障终究都会报告，这里限定在 5 秒之内；它也是准确的：不报告别的，故障消失后就停止。节点停止后，它的连接也随之断开，这些连接不需要另外告警。如果延迟没有上界，任何检查都无法同时保证这两点，因为很慢的节点看起来就像已经停止。',
    },
    {
      en: 'Here the four faults strike real processes one after the other, and each is healed. For the last one the cluster grows to five nodes, of which 90 % have to answer. Then one dead node is also low availability.',
      zh: '这里四种故障依次落在真实的进程上，每种之后都会恢复。为了最后一种，集群扩大到五个节点，并要求其中 90% 保持应答。这时一个节点停止，同时也就意味着低可用性。',
    },
    {
      en: 'Rules get switched off when they annoy someone, and are then forgotten. The fault is still there, and nobody is told.',
      zh: '规则常常因为太吵而被关掉，之后就被遗忘了。故障依然存在，却没有人得到通知。',
    },
  ],
  source: 'Chandra and Toueg, Unreliable Failure Detectors for Reliable Distributed Systems, 1996, sections 1 and 2',
  guess: {
    question: {
      en: 'One of three nodes is killed, and four one-way links go down with it. How many alerts should there be?',
      zh: '三个节点中有一个被终止，四条单向连接随之断开。应该有几条告警？',
    },
    options: [
      { en: 'One', zh: '一条' },
      { en: 'Three', zh: '三条' },
      { en: 'Five', zh: '五条' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'rulesOn',
      value: true,
      label: { en: 'No rule is muted', zh: '没有规则被关闭' },
      hint: { en: 'If off: the rule for failed connections is switched off.', zh: '关闭后，连接故障的规则不再生效。' },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'issues-named', withinMs: 5_000 }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'rules', codes: ['node-failed', 'link-failed', 'high-latency', 'low-availability'] },
          { $: 'rulesOn', off: { do: 'rules', codes: ['link-failed'], isOff: true } },
          { do: 'lead', node: 'n1' },
          { do: 'kill', node: 'n3' },
          {
            do: 'look',
            until: [
              { is: 'issue', key: 'node-failed:n3' },
              { is: 'only', keys: ['node-failed:n3'] },
            ],
          },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'whole' }, { is: 'only', keys: [] }], rounds: 0 },
          { do: 'cut', from: 'n2', to: 'n3' },
          {
            do: 'look',
            name: 'cut',
            until: [
              { is: 'issue', key: 'link-failed:n2<>n3' },
              { is: 'only', keys: ['link-failed:n2<>n3'] },
            ],
          },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'whole' }, { is: 'only', keys: [] }], rounds: 0 },
          { do: 'slow', from: 'n2', to: 'n3', latencyMs: 300 },
          {
            do: 'look',
            until: [
              { is: 'issue', key: 'high-latency:n2<>n3' },
              { is: 'only', keys: ['high-latency:n2<>n3'] },
            ],
          },
          { do: 'heal' },
          { do: 'add' },
          { do: 'add' },
          { do: 'rules', codes: ['low-availability'], limit: 0.9 },
          { do: 'look', until: [{ is: 'whole' }, { is: 'only', keys: [] }], rounds: 0 },
          { do: 'kill', node: 'n3' },
          {
            do: 'look',
            until: [
              { is: 'issue', key: 'low-availability' },
              { is: 'only', keys: ['low-availability', 'node-failed:n3'] },
            ],
          },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'whole' }, { is: 'only', keys: [] }], rounds: 0 },
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'Each fault gets its right name in time, nothing else is reported, and healing ends it.',
      zh: '每个故障都及时得到正确的名字，没有多余的报告，恢复之后随即消失。',
    },
  },
  breaks: {
    without: 'rulesOn',
    settings: { rulesOn: false },
    runsMax: 1,
    says: {
      en: 'A muted rule hides its fault, and the checker finds that.',
      zh: '被关闭的规则掩盖了故障，检查器发现了这一点。',
    },
  },
} satisfies Scenario
