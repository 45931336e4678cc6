/** Theory scenario: two-phase commit blocks without its coordinator, and is atomic only if the decision is durable. */
import type { Scenario } from '../scenario'

const TRANSFER = {
  kind: 'transact',
  body: {
    write: [
      { kind: 'add', counter: 'ann', value: -10 },
      { kind: 'add', counter: 'dan', value: 10 },
    ],
  },
} as const

export default {
  id: 'two-phase-commit',
  number: 27,
  chapter: 'applications',
  seed: 1,
  picture: 'commit',
  takesSeconds: 0.5,
  title: { en: 'Two-phase commit: all or none', zh: '两阶段提交：要么全做，要么全不做' },
  formula: 'commit ⇒ ∀i: voteᵢ = yes',
  explanation: [
    {
      en: 'Ann pays Dan 10, and their accounts live in different groups. Both must change, or neither. In the first phase each group is asked to prepare: it locks its keys, logs its part, and says yes, or else it says no. In the second phase a coordinator decides, and commits only if all said yes. It logs the decision, and all groups are told.',
      zh: 'Ann 给 Dan 转 10 元，两人的账户在不同的组里，这是一个分布式事务：两个账户要么都变，要么都不变。第一阶段是准备：每个组锁住自己的键，把要做的事写入日志，然后投票同意，做不到就反对。第二阶段由协调者决定：全部同意才提交，否则中止。它把决定写入日志，再通知各组。',
    },
    {
      en: 'A group that has said yes may no longer decide alone: the coordinator may have chosen either way. So it waits with its keys locked. That is the price: two-phase commit blocks while the coordinator is down.',
      zh: '投了同意票的组不能再自行决定，因为协调者可能已经选择了提交，也可能选择了中止。它只能锁着键等待。这就是代价：协调者停机期间，两阶段提交会阻塞。',
    },
    {
      en: 'Here Ann’s group is the coordinator. In the first transfer it loses its majority after all have said yes, and nobody can read Dan’s account until it is back and aborts. In the second it loses power just after its decision, and finds the decision on its disks again.',
      zh: '这里由 Ann 所在的组担任协调者。第一笔转账中，各组都同意之后它失去了多数派，在它恢复并中止事务之前，谁也读不了 Dan 的账户。第二笔转账中，它刚做出决定就断电，重启后从磁盘上找回了这个决定。',
    },
    {
      en: 'Everything rests on that one record. If the disks only said “flushed”, the coordinator commits, loses power, and wakes up without its decision and without Ann’s payment. The other group keeps what it has committed.',
      zh: '一切都系于这一条记录。如果磁盘只是谎称“已刷盘”，协调者提交后断电，重启时既找不到自己的决定，也没有 Ann 的扣款，而另一个组的提交仍然有效。',
    },
  ],
  source:
    'Gray, Notes on Data Base Operating Systems, 1978; Bernstein, Hadzilacos and Goodman, Concurrency Control and Recovery in Database Systems, 1987, chapter 7',
  guess: {
    question: {
      en: 'Dan’s group has said yes, and the coordinator falls silent. What does Dan’s group do?',
      zh: 'Dan 所在的组已投票同意，协调者却没了音信。这个组会怎么做？',
    },
    options: [
      { en: 'It commits', zh: '提交' },
      { en: 'It aborts after a time-out', zh: '超时后中止' },
      { en: 'It waits, with the account locked', zh: '锁着账户一直等' },
    ],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'honestDisks',
      value: true,
      label: { en: 'A disk keeps what it has flushed', zh: '磁盘不会丢失已刷盘的数据' },
      hint: {
        en: 'If off: the disks of the coordinator lie in the second transfer.',
        zh: '关闭后，协调者的磁盘在第二笔转账中说谎。',
      },
    },
    {
      kind: 'slider',
      id: 'downMs',
      value: 6_000,
      min: 1_000,
      max: 20_000,
      step: 1_000,
      unit: 'ms',
      label: { en: 'How long the coordinator is down', zh: '协调者停机多久' },
    },
  ],
  runs: {
    kind: 'shards',
    title: { en: 'Two transfers between two groups', zh: '两个组之间的两笔转账' },
    checks: [{ name: 'all-or-none', sum: 200 }],
    story: {
      nodes: 6,
      groups: 2,
      durationMs: { $: 'downMs', plus: 18_000 },
      workload: { patienceMs: 3_000 },
      faults: [
        {
          kind: 'crash',
          whom: { group: 'coordinator', who: 'majority' },
          atMs: 2_500,
          untilMs: { $: 'downMs', plus: 2_500 },
          after: { step: 'prepared' },
        },
        {
          $: 'honestDisks',
          off: {
            kind: 'disk-lies',
            whom: { group: 'coordinator', who: 'all' },
            atMs: { $: 'downMs', plus: 9_500 },
            untilMs: { $: 'downMs', plus: 10_500 },
            after: { step: 'begin' },
          },
        },
        {
          kind: 'power-loss',
          whom: { group: 'coordinator', who: 'all' },
          atMs: { $: 'downMs', plus: 9_500 },
          untilMs: { $: 'downMs', plus: 10_500 },
          after: { step: 'resolve' },
        },
      ],
      requests: [
        {
          label: { en: 'Give Ann 100', zh: '给 Ann 存入 100' },
          is: 'first',
          atMs: 1_300,
          asks: { kind: 'transact', body: { write: [{ kind: 'add', counter: 'ann', value: 100 }] } },
        },
        {
          label: { en: 'Give Dan 100', zh: '给 Dan 存入 100' },
          is: 'first',
          atMs: 1_300,
          asks: { kind: 'transact', body: { write: [{ kind: 'add', counter: 'dan', value: 100 }] } },
        },
        { label: { en: 'Ann pays Dan 10', zh: 'Ann 给 Dan 转 10' }, atMs: 2_500, asks: TRANSFER },
        {
          label: { en: 'Read Dan’s account', zh: '读 Dan 的账户' },
          is: 'between',
          atMs: 3_500,
          asks: { kind: 'count', key: 'dan' },
        },
        {
          label: { en: 'Ann pays Dan 10', zh: 'Ann 给 Dan 转 10' },
          atMs: { $: 'downMs', plus: 9_500 },
          asks: TRANSFER,
        },
        {
          label: { en: 'Read Ann’s account', zh: '读 Ann 的账户' },
          is: 'last',
          atMs: { $: 'downMs', plus: 16_900 },
          asks: { kind: 'count', key: 'ann' },
        },
        {
          label: { en: 'Read Dan’s account', zh: '读 Dan 的账户' },
          is: 'last',
          atMs: { $: 'downMs', plus: 16_900 },
          asks: { kind: 'count', key: 'dan' },
        },
      ],
    },
  },
  holds: {
    search: { runs: 4 },
    says: {
      en: 'Each transfer takes effect in both groups or in neither. While the coordinator is down, keys stay locked.',
      zh: '每笔转账要么在两个组都生效，要么都不生效。协调者停机期间，键一直被锁着。',
    },
  },
  breaks: {
    without: 'honestDisks',
    settings: { honestDisks: false },
    runsMax: 2,
    says: {
      en: 'The disks of the coordinator lie, and it forgets its decision: Dan gets money that Ann never paid.',
      zh: '协调者的磁盘说谎，它忘了自己的决定：Dan 收到了钱，Ann 却没有付。',
    },
  },
} satisfies Scenario
