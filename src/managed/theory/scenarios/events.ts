/** Theory scenario on real processes: each change to a cluster produces exactly one event, in causal order. */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'events',
  number: 23,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 8,
  title: { en: 'Events: joined, left, failed, agreed', zh: '系统事件：加入、离开、故障、达成共识' },
  formula: 'SystemEvent = NodeJoined | NodeLeft | NodeFailed | MessageSent | ConsensusReached | ReplicationCompleted',
  explanation: [
    {
      en: 'A state says how things are. An event says what changed, and when. With a list of events you can tell afterwards what led to what. Sent messages and copied entries are events too, but there are so many that they are counted and not listed.',
      zh: '状态说明现在是什么样，事件说明发生了什么变化、发生在何时。有了事件列表，事后就能讲清前因后果。消息发出和复制完成也是事件，但数量太多，所以只计数，不逐条列出。',
    },
    {
      en: 'The list has two sources. The supervisor writes down what was done, such as “n1 was killed”. The observer compares the answers of the nodes and writes down what followed, such as “n1 does not answer” and “n2 leads”.',
      zh: '列表有两个来源。监管者记下做了什么，比如“n1 被终止”；观测者比较各节点前后的答复，记下随之发生了什么，比如“n1 不再应答”和“n2 成为领导者”。',
    },
    {
      en: 'Here a node joins, the leader is killed, the others agree on a new one, and the new node leaves again. Each change must have exactly one event, and the failure must be listed after its cause. One console numbers all events, so no two clocks have to agree.',
      zh: '这里一个节点加入，领导者被终止，其余节点就新的领导者达成共识，然后新节点离开。每次改动必须有且只有一个事件，故障必须排在它的原因之后。所有事件由同一个控制台编号，所以不需要两个时钟保持一致。',
    },
    {
      en: 'A source that no longer reports looks just like a quiet system. One way to notice it is to cause a fault on purpose, and see that its event is missing.',
      zh: '一个不再报告的事件来源，看上去和一个平静的系统毫无区别。察觉它的办法之一，是故意制造一个故障，再看它的事件是否缺失。',
    },
  ],
  source: 'Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, 1978',
  guess: {
    question: {
      en: 'The list of events has been empty for an hour. What does that prove?',
      zh: '事件列表已经空了一个小时。这能证明什么？',
    },
    options: [
      { en: 'That no node has failed', zh: '没有节点发生故障' },
      { en: 'Nothing, unless its sources are known to work', zh: '什么也证明不了，除非确知事件来源工作正常' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'heard',
      value: true,
      label: { en: 'Every source of events is heard', zh: '每个事件来源都能被听到' },
      hint: {
        en: 'If off: the observer’s report of the failure is taken out of the record.',
        zh: '关闭后，观测者对故障的报告会从记录中拿掉。',
      },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'one-event-each' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'add' },
          { do: 'lead', node: 'n1' },
          { do: 'look', until: [{ is: 'whole' }] },
          { do: 'kill', node: 'n1' },
          { do: 'look', until: [{ is: 'silent', node: 'n1' }, { is: 'led' }], rounds: 0 },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'whole' }], rounds: 0 },
          { do: 'remove', node: 'new' },
          { do: 'look', until: [{ is: 'whole' }], rounds: 0 },
          {
            $: 'heard',
            off: {
              do: 'alter',
              path: ['events', { kind: 'node-down', nodeId: 'n1' }],
              text: { en: 'Mute the report that n1 has failed', zh: '屏蔽 n1 发生故障的报告' },
            },
          },
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'Each change has exactly one event, and the failure is listed after its cause.',
      zh: '每次改动有且只有一个事件，故障排在它的原因之后。',
    },
  },
  breaks: {
    without: 'heard',
    settings: { heard: false },
    runsMax: 1,
    says: { en: 'A muted source is noticed.', zh: '不再报告的事件来源被察觉了。' },
  },
} satisfies Scenario
