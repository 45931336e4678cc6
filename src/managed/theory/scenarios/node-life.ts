/** Theory scenario on real processes: members are validated, and each state transition is legal and has a cause. */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'node-life',
  number: 20,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 8,
  title: { en: 'The life of a node', zh: '节点的生命周期与验证' },
  formula: 'NodeStatus = Active | Inactive | Failed | Recovering',
  explanation: [
    {
      en: 'A node is always in one of four states. It is active while it works, inactive after it was stopped on purpose, failed after it ended otherwise, and recovering while it starts and reads its log.',
      zh: '节点总是处于四种状态之一：正常工作时是活跃（Active），被有意停止后是非活跃（Inactive），因其他原因退出后是故障（Failed），启动并读取日志期间是恢复中（Recovering）。',
    },
    {
      en: 'Not every change is allowed. A failed node cannot be active in the next moment: it has to recover first. And a node is validated before it exists at all. An empty id, an empty address or port 0 is refused, and the refusal names the field.',
      zh: '并非任何变化都合法。故障的节点不能直接变为活跃，必须先经过恢复。节点在加入之前还要先通过验证：ID 为空、地址为空或端口为 0 的请求都会被拒绝，并指明是哪个字段。',
    },
    {
      en: 'Here three bad requests are made, and then a real process joins, is killed, starts again and is stopped. The checker follows its states, and looks in the recorded events for the cause of each.',
      zh: '这里先提交三个无效的请求，然后一个真实的进程加入集群、被终止、重新启动、最后被停止。检查器跟踪它的每个状态，并在记录下来的事件中寻找各自的原因。',
    },
    {
      en: 'A state without a cause leaves an operator guessing whether it was a crash or a colleague. Take the one event of the kill out of the record, and the checker flags the state.',
      zh: '没有原因的状态只能让运维人员去猜：是崩溃了，还是同事动的手？把“终止”这一个事件从记录中拿掉，检查器就会标出那个状态。',
    },
  ],
  source:
    'Aguilera, Chen and Toueg, Failure Detection and Consensus in the Crash-Recovery Model, 2000; Ongaro, Consensus: Bridging Theory and Practice, 2014, chapter 4',
  guess: {
    question: {
      en: 'A failed node is started again. Which state comes next?',
      zh: '一个故障的节点被重新启动。它的下一个状态是什么？',
    },
    options: [
      { en: 'Active', zh: '活跃' },
      { en: 'Recovering', zh: '恢复中' },
      { en: 'Inactive', zh: '非活跃' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'recorded',
      value: true,
      label: { en: 'Every cause is recorded', zh: '每个原因都被记录下来' },
      hint: { en: 'If off: one event is taken out of the record.', zh: '关闭后，记录中的一个事件会被拿掉。' },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'validated' }, { name: 'life' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'offer', flaw: 'id' },
          { do: 'offer', flaw: 'address' },
          { do: 'offer', flaw: 'port' },
          { do: 'add' },
          { do: 'look', until: [{ is: 'whole' }] },
          { do: 'kill', node: 'new' },
          { do: 'look', until: [{ is: 'silent', node: 'new' }], rounds: 0 },
          { do: 'start', node: 'new' },
          { do: 'look', until: [{ is: 'whole' }], rounds: 0 },
          { do: 'stop', node: 'new' },
          { do: 'look', until: [{ is: 'silent', node: 'new' }], rounds: 0 },
          {
            $: 'recorded',
            off: {
              do: 'alter',
              path: ['events', { key: 'event.node-kill' }],
              text: { en: 'Take the event of the kill out of the record', zh: '把“终止”事件从记录中拿掉' },
            },
          },
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'Bad nodes are refused with the reason. A good one changes its state only in allowed ways, each time with a cause.',
      zh: '无效节点被拒绝并说明原因；有效节点的状态只按合法的方式变化，且每次都有原因。',
    },
  },
  breaks: {
    without: 'recorded',
    settings: { recorded: false },
    runsMax: 1,
    says: { en: 'A state without a cause is flagged.', zh: '没有原因的状态被标了出来。' },
  },
} satisfies Scenario
