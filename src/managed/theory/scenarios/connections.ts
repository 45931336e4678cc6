/**
 * Theory scenario on real processes: members measure injected delay and loss, and report no latency for a dead link.
 */
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'connections',
  number: 21,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 9,
  title: { en: 'Connections: latency, bandwidth, state', zh: '连接：延迟、带宽、状态' },
  formula: 'Connection = (id, from_node, to_node, status, latency, bandwidth)',
  explanation: [
    {
      en: 'A connection between two nodes has a state, a latency and a bandwidth. The last two have to be measured. Each node sends a small probe five times a second and times the echo. That is the round trip: the delay of the way there plus that of the way back. It also counts the bytes that it sends, which is the bandwidth in use.',
      zh: '两个节点之间的连接有状态、延迟和带宽，后两项必须靠测量得到。每个节点每秒发送五次很小的探测消息，并记录多久收到回应。这就是往返时间，即去程和回程的延迟之和。它还统计自己发出的字节数，即实际占用的带宽。',
    },
    {
      en: 'Here one real link is delayed, and another is unstable: it loses half of its messages. One sample is noisy, so the nodes smooth the round trip, much as TCP does. Once they have settled, delay and loss must be within 20 % of what was set.',
      zh: '这里一条真实的连接被加上延迟，另一条变得不稳定：它会丢掉一半的消息。单次采样有噪声，所以节点像 TCP 那样对往返时间做平滑。测量值稳定之后，与设定值的偏差必须在 20% 以内。',
    },
    {
      en: 'Then a node is killed. No echo comes from it, so its latency is unknown. It is tempting to fill in 0 for “not measured”, but then the dead link looks like the fastest of all.',
      zh: '随后一个节点被终止。它不再回应，所以到它的延迟是未知的。用 0 来表示“尚未测量”很省事，但这样一来，断开的连接反而成了最快的一条。',
    },
  ],
  source:
    'Jacobson, Congestion Avoidance and Control, 1988, appendix A; RFC 6298, Computing TCP’s Retransmission Timer, 2011',
  guess: {
    question: {
      en: 'Only the messages from n2 to n3 are delayed. Who measures a longer round trip?',
      zh: '只有 n2 发往 n3 的消息被延迟。谁会测到更长的往返时间？',
    },
    options: [
      { en: 'Only n2', zh: '只有 n2' },
      { en: 'Only n3', zh: '只有 n3' },
      { en: 'Both', zh: '两个都会' },
    ],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'unknown',
      value: true,
      label: { en: 'What was not measured is reported as unknown', zh: '没有测量的值报告为未知' },
      hint: { en: 'If off: one answer of n1 is altered to say 0.', zh: '关闭后，n1 的一个答复被改成 0。' },
    },
    {
      kind: 'slider',
      id: 'latencyMs',
      value: 150,
      min: 100,
      max: 400,
      step: 50,
      unit: 'ms',
      label: { en: 'Delay from n2 to n3', zh: '从 n2 到 n3 的延迟' },
    },
  ],
  runs: {
    kind: 'processes',
    checks: [
      { name: 'measured-as-set', look: 'faults' },
      { name: 'unknown-not-zero', look: 'dead' },
    ],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'lead', node: 'n1' },
          { do: 'slow', from: 'n2', to: 'n3', latencyMs: { $: 'latencyMs' } },
          { do: 'lose', from: 'n1', to: 'n3', share: 0.5 },
          { do: 'look', name: 'faults', until: [{ is: 'measured' }], rounds: 8 },
          { do: 'kill', node: 'n3' },
          { do: 'look', name: 'dead', until: [{ is: 'silent', node: 'n3' }], rounds: 0 },
          {
            $: 'unknown',
            off: {
              do: 'alter',
              path: [
                'looks',
                { name: 'dead' },
                'moment',
                'observations',
                { nodeId: 'n1' },
                'links',
                { peerId: 'n3' },
                'rttMs',
              ],
              value: 0,
              text: { en: 'Alter the answer of n1: 0 ms to n3', zh: '改动 n1 的答复：到 n3 为 0 毫秒' },
            },
          },
        ],
      },
    ],
  },
  holds: {
    says: {
      en: 'Delay and loss are measured within 20 % of what was set, and a dead link has no figure.',
      zh: '测得的延迟和丢包率与设定值相差不到 20%，断开的连接没有数值。',
    },
  },
  breaks: {
    without: 'unknown',
    settings: { unknown: false },
    runsMax: 1,
    says: { en: 'A node that reports 0 for “not measured” is caught.', zh: '用 0 冒充“尚未测量”的节点被查了出来。' },
  },
} satisfies Scenario
