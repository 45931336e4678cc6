/** Theory scenario (FLP): with unbounded delays Raft stays safe, but makes progress only once delays are bounded. */
import type { Scenario } from '../scenario'

export default {
  id: 'asynchronous',
  number: 4,
  chapter: 'models',
  seed: 1,
  picture: 'epochs',
  takesSeconds: 0.3,
  title: { en: 'The asynchronous model: delays have no limit', zh: '异步模型：延迟没有上界' },
  formula: 'T_async = (T_send, T_receive, T_compute, Δ)',
  explanation: [
    {
      en: 'In the asynchronous model every message arrives, but it may take any time: the uncertainty Δ has no bound. A slow member then looks exactly like a crashed one.',
      zh: '在异步模型里，每条消息终究会到达，但多晚都有可能：时间不确定性 Δ 没有上界。于是，很慢的节点和崩溃的节点看上去完全一样。',
    },
    {
      en: 'Consensus means that all members decide on one value. Fischer, Lynch and Paterson (FLP) proved that if even one member may crash, no deterministic algorithm can promise it: some order of the messages keeps it undecided for ever.',
      zh: '共识是指所有节点决定同一个值。Fischer、Lynch 和 Paterson（FLP）证明：只要可能有一个节点崩溃，任何确定性算法都无法保证达成共识，总有一种消息顺序能让它永远悬而不决。',
    },
    {
      en: 'Here Raft tries to elect a leader, in numbered rounds called terms. An adversary delays each vote until its candidate has given up. Nothing is lost and nobody crashes. Yet the terms climb and no leader is elected. Raft’s random time-outs do not help, since the delay is longer than all of them.',
      zh: '这里 Raft 要选出领导者，每一轮选举开始一个新的任期。一个对手把每张选票都拖到候选者放弃之后。没有消息丢失，也没有节点崩溃，可是任期不断增加，领导者始终选不出来。Raft 的随机超时也无济于事，因为延迟比最长的超时还长。',
    },
    {
      en: 'So real systems split their promise. Safety holds always: no term has two leaders. Progress is promised only once delays keep a bound again. This is called partial synchrony. A run shows a few seconds of the delay; the adversary could go on for ever.',
      zh: '所以真实的系统把承诺分成两半。安全性永远成立：同一任期不会有两个领导者。进展则只在延迟重新有了上界之后才承诺，这叫作部分同步。一次运行只展示几秒钟的拖延，而对手可以一直拖下去。',
    },
  ],
  source:
    'Fischer, Lynch and Paterson, Impossibility of Distributed Consensus with One Faulty Process, 1985; Dwork, Lynch and Stockmeyer, Consensus in the Presence of Partial Synchrony, 1988',
  guess: {
    question: {
      en: 'Every vote arrives, but too late. What happens while that lasts?',
      zh: '每张选票都会到达，只是太晚。这期间会发生什么？',
    },
    options: [
      { en: 'Two leaders are elected', zh: '选出两个领导者' },
      { en: 'No leader is elected', zh: '选不出领导者' },
      { en: 'One leader is elected, slowly', zh: '慢一些，但能选出一个领导者' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'patient',
      value: true,
      label: { en: 'Progress is promised only after Δ holds', zh: '只在 Δ 成立之后才承诺进展' },
      hint: { en: 'If off: it is promised while the adversary is at work.', zh: '关闭后，对手还在拖延时就承诺进展。' },
    },
    {
      kind: 'slider',
      id: 'lateMs',
      value: 700,
      min: 0,
      max: 1_000,
      step: 50,
      unit: 'ms',
      label: { en: 'How long the adversary holds a vote', zh: '对手扣住选票的时间' },
      hint: { en: 'A candidate waits 300 to 600 ms.', zh: '候选者等待 300 至 600 毫秒。' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [
      { name: 'one-leader' },
      {
        name: 'progress',
        fromMs: { $: 'patient', on: 5_000, off: 0 },
        untilMs: { $: 'patient', on: 11_000, off: 5_000 },
      },
    ],
    sides: [
      {
        title: { en: 'Raft', zh: 'Raft' },
        story: {
          protocol: 'raft',
          nodes: 3,
          durationMs: 11_000,
          patienceMs: 1_500,
          faults: [{ kind: 'late', messages: ['vote-response'], byMs: { $: 'lateMs' }, atMs: 0, untilMs: 5_000 }],
          clients: [{ name: 'Ann', fromMs: 0, rounds: 16, pauseMs: 500, steps: [{ f: 'write', key: 'x' }] }],
        },
      },
    ],
  },
  holds: {
    search: { runs: 24 },
    says: {
      en: 'No term has two leaders, and writes go through once delays are bounded.',
      zh: '同一任期从没有两个领导者；延迟有了上界之后，写入就能完成。',
    },
  },
  breaks: {
    without: 'patient',
    settings: { patient: false },
    runsMax: 50,
    says: {
      en: 'A promise of progress before that is refuted: elections go on without end.',
      zh: '在此之前承诺进展会被推翻：选举没完没了。',
    },
  },
} satisfies Scenario
