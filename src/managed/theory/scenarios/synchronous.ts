/** Theory scenario: a timeout is a perfect failure detector only if message delays are bounded. */
import type { Scenario } from '../scenario'

export default {
  id: 'synchronous',
  number: 3,
  chapter: 'models',
  seed: 1,
  picture: 'delays',
  takesSeconds: 0.3,
  title: { en: 'The synchronous model: delays have a limit', zh: '同步模型：延迟有上界' },
  formula: 'T_sync = (T_send, T_receive, T_compute)',
  explanation: [
    {
      en: 'A member cannot see whether another one is alive. It sees only messages, or silence. What silence means depends on what we assume about time.',
      zh: '一个节点看不到另一个节点是否还活着，它能看到的只有消息，或者沉默。沉默意味着什么，取决于我们对时间作了什么假设。',
    },
    {
      en: 'The synchronous model assumes known limits for sending, receiving and computing. Together they give a bound Δ: every message is dealt with at most Δ after it was sent.',
      zh: '同步模型假设消息发送时间、消息接收时间和计算时间都有已知的上限。三者合起来给出一个上界 Δ：每条消息发出后至多 Δ 就会被处理。',
    },
    {
      en: 'Here each member sends a heartbeat every 100 ms, and Δ is 200 ms. So two heartbeats of a living member arrive at most 300 ms apart. A silence of 2Δ proves a crash. The time-out is a perfect failure detector: it finds every crash, and is never wrong.',
      zh: '这里每个节点每 100 毫秒发一次心跳，Δ 是 200 毫秒，所以存活节点的两次心跳到达时至多相隔 300 毫秒。沉默达到 2Δ 就证明它崩溃了。这样的超时是完美的故障检测器：既不漏报，也不误报。',
    },
    {
      en: 'Take the bound away. Most messages are as fast as before, but a few take much longer. The same time-out now declares living members dead. A longer one makes that rarer, and never impossible.',
      zh: '去掉这个上界。大多数消息和原来一样快，少数却慢得多。同样的超时就会把存活的节点判为崩溃。把超时调长只能让误判变少，永远无法杜绝。',
    },
  ],
  source:
    'Dwork, Lynch and Stockmeyer, Consensus in the Presence of Partial Synchrony, 1988, section 1; Chandra and Toueg, Unreliable Failure Detectors for Reliable Distributed Systems, 1996',
  guess: {
    question: {
      en: 'n3 sends a heartbeat every 100 ms, and each arrives within 200 ms. n1 has heard none for 400 ms. What does n1 know?',
      zh: 'n3 每 100 毫秒发一次心跳，每次都在 200 毫秒内送达。n1 已经 400 毫秒没有收到了。n1 能知道什么？',
    },
    options: [
      { en: 'n3 has crashed', zh: 'n3 已经崩溃' },
      { en: 'n3 is crashed or slow', zh: 'n3 或是崩溃，或是很慢' },
      { en: 'Nothing', zh: '什么也不知道' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'bounded',
      value: true,
      label: { en: 'No message takes longer than Δ', zh: '任何消息都不超过 Δ' },
    },
    {
      kind: 'slider',
      id: 'deltaMs',
      value: 200,
      min: 100,
      max: 400,
      step: 50,
      unit: 'ms',
      label: { en: 'The bound Δ', zh: '上界 Δ' },
    },
    {
      kind: 'slider',
      id: 'timeoutMs',
      value: 400,
      min: 150,
      max: 1_500,
      step: 50,
      unit: 'ms',
      label: { en: 'Time-out', zh: '超时时间' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [
      { name: 'suspects-only-the-dead', timeoutMs: { $: 'timeoutMs' } },
      { name: 'within-delta', deltaMs: { $: 'deltaMs' } },
    ],
    sides: [
      {
        title: { en: 'Three members send heartbeats', zh: '三个节点互发心跳' },
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 10_000,
          clients: [],
          timing: { tickMs: 25, electionTicks: 8, heartbeatTicks: 4 },
          delay: { shape: 'heavy-tail', minMs: 20, meanMs: 90 },
          synchrony: {
            $: 'bounded',
            on: { kind: 'synchronous', deltaMs: { $: 'deltaMs' } },
            off: { kind: 'asynchronous' },
          },
          faults: [{ kind: 'crash', node: 'n3', atMs: 8_000, untilMs: 11_000 }],
        },
      },
    ],
  },
  holds: {
    says: {
      en: 'A time-out of 2Δ finds the crashed member, and never suspects a living one.',
      zh: '2Δ 的超时能发现崩溃的节点，而且从不误判存活的节点。',
    },
  },
  breaks: {
    without: 'bounded',
    settings: { bounded: false },
    runsMax: 50,
    says: {
      en: 'Without the bound, the same time-out suspects a living member.',
      zh: '没有上界，同样的超时会误判存活的节点。',
    },
  },
} satisfies Scenario
