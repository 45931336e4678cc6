/** Theory scenario: three-phase commit does not block on a coordinator's crash, but loses atomicity in a partition. */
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
  id: 'three-phase-commit',
  number: 28,
  chapter: 'applications',
  seed: 1,
  picture: 'commit',
  takesSeconds: 0.7,
  title: { en: 'Three-phase commit: no blocking, at a price', zh: '三阶段提交：不阻塞，但有代价' },
  formula: 'prepare → pre-commit → commit',
  explanation: [
    {
      en: 'In two-phase commit, a group that has said yes cannot know whether another has committed, so it must wait for the coordinator. Three-phase commit puts a step in between. Pre-commit tells each group that all have said yes, and the coordinator commits only after all groups know that.',
      zh: '在两阶段提交中，投了同意票的组无从知道别的组是否已经提交，只能等协调者。三阶段提交在中间加了一步：预提交。它告诉每个组“大家都同意了”，各组都知道之后，协调者才提交。',
    },
    {
      en: 'Now the groups can finish without the coordinator. After a time-out they ask each other, and take a silent group for dead. If one of the living has pre-committed, they commit. If none has, nobody can have committed, and they abort.',
      zh: '这样各组没有协调者也能结束事务。超时之后它们互相询问，并把不回答的组当作已经崩溃。只要存活的组中有一个已预提交，就提交；如果一个也没有，就说明不可能有组已经提交，于是中止。',
    },
    {
      en: 'Here the coordinator, Ann’s group, is down for 12 s in the first transfer, and the client that would send the pre-commit crashes with it. Dan’s group unlocks long before it is back, and the coordinator then follows what Dan’s group did.',
      zh: '这里的协调者是 Ann 所在的组，它在第一笔转账中停机 12 秒，负责发送预提交的客户端也一同崩溃。Dan 所在的组远在它恢复之前就解了锁；协调者恢复后，遵从这个组的结果。',
    },
    {
      en: 'But silence means death only if the network is never cut and delays are bounded. Cut it when one group has pre-committed and the other has not: each takes the other for dead, one commits, and one aborts. No commit protocol avoids both blocking and this under partitions, so systems such as Spanner keep two phases and replicate the coordinator.',
      zh: '然而，只有在网络不分区、延迟有上界时，沉默才意味着崩溃。如果恰在一个组已预提交、另一个还没有时发生网络分区，双方都以为对方崩溃了，结果一个提交，一个中止。有网络分区时，没有哪种提交协议能既不阻塞又保持一致，所以 Spanner 等系统仍用两阶段提交，并给协调者加上副本。',
    },
  ],
  source:
    'Skeen, Nonblocking Commit Protocols, 1981; Skeen and Stonebraker, A Formal Model of Crash Recovery in a Distributed System, 1983',
  guess: {
    question: {
      en: 'Dan’s group has said yes, and the coordinator crashes before any pre-commit. What does Dan’s group do?',
      zh: 'Dan 所在的组已投票同意，协调者在预提交之前崩溃了。这个组会怎么做？',
    },
    options: [
      { en: 'It commits', zh: '提交' },
      { en: 'It aborts after a time-out', zh: '超时后中止' },
      { en: 'It waits until the coordinator is back', zh: '一直等到协调者恢复' },
    ],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'connected',
      value: true,
      label: { en: 'A silent group has crashed', zh: '不回答的组一定是崩溃了' },
      hint: { en: 'If off: the network is cut in the second transfer.', zh: '关闭后，第二笔转账期间发生网络分区。' },
    },
    {
      kind: 'switch',
      id: 'threePhases',
      value: true,
      label: { en: 'There is a pre-commit', zh: '有预提交阶段' },
      hint: { en: 'If off: two-phase commit meets the same faults.', zh: '关闭后，改用两阶段提交面对同样的故障。' },
    },
    {
      kind: 'switch',
      id: 'early',
      value: true,
      label: { en: 'The coordinator crashes before the pre-commit', zh: '协调者在预提交之前崩溃' },
      hint: {
        en: 'If off: it crashes while the pre-commit is on its way.',
        zh: '关闭后，它在预提交消息发出之后崩溃。',
      },
    },
  ],
  runs: {
    kind: 'shards',
    title: { en: 'Two transfers between two groups', zh: '两个组之间的两笔转账' },
    checks: [
      { name: 'all-or-none', sum: 200 },
      { name: 'never-blocks', withinMs: 8_000 },
    ],
    story: {
      nodes: 6,
      groups: 2,
      commit: { $: 'threePhases', on: 'three-phase', off: 'two-phase' },
      durationMs: 34_000,
      workload: { patienceMs: 3_000 },
      faults: [
        {
          kind: 'crash',
          whom: { group: 'coordinator', who: 'majority' },
          atMs: 2_500,
          untilMs: 14_500,
          after: { step: { $: 'threePhases', on: { $: 'early', on: 'prepared', off: 'voted' }, off: 'prepared' } },
        },
        { $: 'early', on: { kind: 'client-crash', atMs: 2_500, untilMs: 2_600, after: { step: 'prepared' } } },
        {
          $: 'connected',
          off: {
            kind: 'cut',
            whom: { group: 'participant', who: 'all' },
            atMs: 21_500,
            untilMs: 29_500,
            after: { step: { $: 'threePhases', on: 'voted', off: 'prepared' } },
          },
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
          atMs: 10_000,
          asks: { kind: 'count', key: 'dan' },
        },
        { label: { en: 'Ann pays Dan 10', zh: 'Ann 给 Dan 转 10' }, atMs: 21_500, asks: TRANSFER },
        {
          label: { en: 'Read Ann’s account', zh: '读 Ann 的账户' },
          is: 'last',
          atMs: 33_000,
          asks: { kind: 'count', key: 'ann' },
        },
        {
          label: { en: 'Read Dan’s account', zh: '读 Dan 的账户' },
          is: 'last',
          atMs: 33_000,
          asks: { kind: 'count', key: 'dan' },
        },
      ],
    },
  },
  holds: {
    search: { runs: 3 },
    says: {
      en: 'With crashes only, all groups agree, and none waits for the coordinator.',
      zh: '只有崩溃故障时，各组结果一致，而且谁也不必等协调者。',
    },
  },
  breaks: {
    without: 'connected',
    settings: { connected: false },
    runsMax: 2,
    says: {
      en: 'The network is cut at the worst moment: one group commits, and the other aborts.',
      zh: '网络在最糟的时刻分区：一个组提交，另一个组中止。',
    },
  },
} satisfies Scenario
