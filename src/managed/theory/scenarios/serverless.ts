/** Theory scenario: a function scales from zero and back, and handles every event if interrupted runs are retried. */
import type { Scenario } from '../scenario'

export default {
  id: 'serverless',
  number: 33,
  chapter: 'applications',
  seed: 1,
  picture: 'burst',
  takesSeconds: 0.1,
  title: { en: 'Serverless computing', zh: '无服务器计算' },
  formula: 'instances = min(backlog, limit); bill = Σ runs',
  explanation: [
    {
      en: 'A function has no process until an event arrives. Here 1,000 events arrive within three seconds: instances start up to a limit, work off the backlog, and end. Idle time costs nothing, because only runs are metered.',
      zh: '在事件到达之前，函数没有任何进程。这里，1,000 个事件在三秒内到达：实例不断启动直至上限，处理完积压后退出。只有运行才计量，所以空闲时间不产生费用。',
    },
    {
      en: 'An instance can die at any moment, so an event stays stored until its run has succeeded. That is delivery at least once: after a crash some events run twice and are billed twice, and the function must tolerate that.',
      zh: '实例随时可能终止，所以事件会一直保存到运行成功为止。这就是至少一次投递：崩溃之后，有些事件会运行两次并计费两次，函数必须能容忍这一点。',
    },
    {
      en: 'This run is a model, with the scheduler of the real thing. In Quorate, quorate function add runs your own code in this way on failovers, alerts and calls.',
      zh: '这次运行是一个模型，但使用真实的调度器。在 Quorate 中，quorate function add 以同样的方式在故障转移、告警和调用时运行你自己的代码。',
    },
  ],
  source: 'Jonas et al., Cloud Programming Simplified: A Berkeley View on Serverless Computing, 2019',
  guess: {
    question: {
      en: 'The limit of instances is doubled. What happens to the bill?',
      zh: '实例上限加倍后，账单会怎样？',
    },
    options: [
      { en: 'It doubles', zh: '加倍' },
      { en: 'It stays about the same', zh: '基本不变' },
      { en: 'It halves', zh: '减半' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'limit',
      value: 16,
      min: 4,
      max: 40,
      step: 4,
      label: { en: 'Instances at most', zh: '实例上限' },
    },
    {
      kind: 'switch',
      id: 'retry',
      value: true,
      label: { en: 'An interrupted event is retried', zh: '被中断的事件会重试' },
      hint: { en: 'If off: it is forgotten when its run starts.', zh: '关闭后，事件在运行开始时即被丢弃。' },
    },
  ],
  runs: {
    kind: 'burst',
    title: { en: '1,000 events, then none', zh: '1,000 个事件，之后再无事件' },
    setup: { limit: { $: 'limit' }, interrupted: { $: 'retry', on: 'retried', off: 'dropped' } },
  },
  holds: {
    says: {
      en: 'The instances go from 0 to the limit and back. Every event is done despite a crash, and the bill is the sum of the runs.',
      zh: '实例数从 0 升至上限再回到 0。尽管发生崩溃，每个事件都已完成，账单等于各次运行之和。',
    },
  },
  breaks: {
    without: 'retry',
    called: { en: 'Interrupted events are retried', zh: '被中断的事件会重试' },
    settings: { retry: false },
    runsMax: 1,
    says: {
      en: 'Without retries, the events that were running at the crash are never done.',
      zh: '没有重试时，崩溃那一刻正在运行的事件永远不会完成。',
    },
  },
} satisfies Scenario
