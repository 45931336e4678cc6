/** Theory scenario: a session token lets a client read its own writes at any replica. */
import type { Scenario } from '../scenario'

export default {
  id: 'read-your-writes',
  number: 14,
  chapter: 'consistency',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.2,
  title: { en: 'Read your writes', zh: '读己之写' },
  formula: 'ConsistencyLevel::ReadYourWrites',
  explanation: [
    {
      en: 'Ann saves a change and reloads the page. Her write went to one replica, and her read reaches another. If the write has not arrived there yet, her change seems to be gone.',
      zh: 'Ann 保存了一处修改，然后刷新页面。写入发到了一个副本，读取却落在另一个副本上。如果写入还没传到那里，她的修改看上去就像消失了。',
    },
    {
      en: 'Read your writes is the promise that this does not happen. It concerns only her own writes: other people may still see older values.',
      zh: '“读己之写”承诺这种事不会发生。它只涉及她自己的写入：别人仍然可能看到旧值。',
    },
    {
      en: 'A session, the series of her requests, keeps the promise. Each write returns a token that names it, and Ann sends the token with each read. A replica that is behind waits until it has caught up. Without the token it cannot know that it lacks anything.',
      zh: '这个承诺靠会话（她的一连串请求）来兑现。每次写入都返回一个标明该写入的令牌，Ann 每次读取都带上它。落后的副本会等到自己追上之后再答复。没有令牌，副本就无从知道自己缺了什么。',
    },
  ],
  source: 'Terry and others, Session Guarantees for Weakly Consistent Replicated Data, 1994, sections 3 to 5',
  guess: {
    question: {
      en: 'Ann sends her token to a replica that lacks her write. What does it do?',
      zh: 'Ann 把令牌发给一个还没有她那次写入的副本。副本会怎么做？',
    },
    options: [
      { en: 'It answers with the old value', zh: '用旧值答复' },
      { en: 'It waits for the write', zh: '等那次写入到达' },
      { en: 'It asks a leader', zh: '去问领导者' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'session',
      value: true,
      label: { en: 'Ann sends the token of her session', zh: 'Ann 带上自己的会话令牌' },
    },
    {
      kind: 'slider',
      id: 'lagMs',
      value: 200,
      min: 0,
      max: 500,
      step: 50,
      unit: 'ms',
      label: { en: 'Lag between replicas', zh: '副本之间的复制延迟' },
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'read-your-writes' }],
    sides: [
      {
        title: { en: 'Multi-primary', zh: '多主复制' },
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 5_000,
          faults: [{ kind: 'late', byMs: { $: 'lagMs' }, atMs: 500, untilMs: 5_000 }],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              rounds: 2,
              pauseMs: 60,
              level: 'read-your-writes',
              hasSession: { $: 'session' },
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'read', key: 'x', at: 'n2' },
                { f: 'write', key: 'x', at: 'n2' },
                { f: 'read', key: 'x', at: 'n3' },
              ],
            },
          ],
        },
      },
    ],
  },
  real: {
    checks: [{ name: 'read-your-writes' }],
    sides: [
      {
        title: { en: 'Multi-primary', zh: '多主复制' },
        cluster: { protocol: 'multi-primary', nodes: 3, options: { conflicts: 'last-write' } },
        steps: [
          { do: 'partition', groups: [['n1'], ['n2', 'n3']] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1', level: 'read-your-writes' },
          {
            do: 'ask',
            client: 'Ann',
            f: 'read',
            keys: ['x'],
            at: 'n2',
            level: 'read-your-writes',
            hasSession: { $: 'session' },
            mayFail: { $: 'session' },
          },
          { do: 'heal' },
          {
            do: 'ask',
            client: 'Ann',
            f: 'read',
            keys: ['x'],
            at: 'n2',
            level: 'read-your-writes',
            hasSession: { $: 'session' },
          },
          {
            do: 'ask',
            client: 'Ann',
            f: 'read',
            keys: ['x'],
            at: 'n3',
            level: 'read-your-writes',
            hasSession: { $: 'session' },
          },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 12 },
    says: {
      en: 'At every replica Ann finds her own write, or waits for it.',
      zh: '无论在哪个副本，Ann 要么读到自己的写入，要么等它到达。',
    },
  },
  breaks: {
    without: 'session',
    settings: { session: false },
    runsMax: 20,
    says: { en: 'Without the token, her write seems to be gone.', zh: '没有令牌，她的写入看上去消失了。' },
  },
} satisfies Scenario
