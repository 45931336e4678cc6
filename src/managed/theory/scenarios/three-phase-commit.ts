/**
 * Theory scenario: three-phase commit does not block on a coordinator's crash, but loses atomicity in a partition.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. `patienceMs` is the clients' timeout.
 */
import { t } from '#core/base'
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
  title: t`Three-phase commit: no blocking, at a price`,
  formula: 'prepare → pre-commit → commit',
  explanation: [
    t`In two-phase commit, a group that has said yes cannot know whether another has committed, so it must wait for the coordinator. Three-phase commit puts a step in between. Pre-commit tells each group that all have said yes, and the coordinator commits only after all groups know that.`,
    t`Now the groups can finish without the coordinator. After a time-out they ask each other, and take a silent group for dead. If one of the living has pre-committed, they commit. If none has, nobody can have committed, and they abort.`,
    t`Here the coordinator, Ann’s group, is down for 12 s in the first transfer, and the client that would send the pre-commit crashes with it. Dan’s group unlocks long before it is back, and the coordinator then follows what Dan’s group did.`,
    t`But silence means death only if the network is never cut and delays are bounded. Cut it when one group has pre-committed and the other has not: each takes the other for dead, one commits, and one aborts. No commit protocol avoids both blocking and this under partitions, so systems such as Spanner keep two phases and replicate the coordinator.`,
  ],
  source:
    'Skeen, Nonblocking Commit Protocols, 1981; Skeen and Stonebraker, A Formal Model of Crash Recovery in a Distributed System, 1983',
  guess: {
    question: t`Dan’s group has said yes, and the coordinator crashes before any pre-commit. What does Dan’s group do?`,
    options: [t`It commits`, t`It aborts after a time-out`, t`It waits until the coordinator is back`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'connected',
      value: true,
      label: t`A silent group has crashed`,
      hint: t`If off: the network is cut in the second transfer.`,
    },
    {
      kind: 'switch',
      id: 'threePhases',
      value: true,
      label: t`There is a pre-commit`,
      hint: t`If off: two-phase commit meets the same faults.`,
    },
    {
      kind: 'switch',
      id: 'early',
      value: true,
      label: t`The coordinator crashes before the pre-commit`,
      hint: t`If off: it crashes while the pre-commit is on its way.`,
    },
  ],
  runs: {
    kind: 'shards',
    title: t`Two transfers between two groups`,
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
          // The target. From `atMs` on, the fault waits for the protocol step `after`.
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
      // `asks` is the operation. `is` marks setup (`first`), intermediate reads (`between`) and final reads (`last`).
      requests: [
        {
          label: t`Give Ann 100`,
          is: 'first',
          atMs: 1_300,
          asks: { kind: 'transact', body: { write: [{ kind: 'add', counter: 'ann', value: 100 }] } },
        },
        {
          label: t`Give Dan 100`,
          is: 'first',
          atMs: 1_300,
          asks: { kind: 'transact', body: { write: [{ kind: 'add', counter: 'dan', value: 100 }] } },
        },
        { label: t`Ann pays Dan 10`, atMs: 2_500, asks: TRANSFER },
        { label: t`Read Dan’s account`, is: 'between', atMs: 10_000, asks: { kind: 'count', key: 'dan' } },
        { label: t`Ann pays Dan 10`, atMs: 21_500, asks: TRANSFER },
        { label: t`Read Ann’s account`, is: 'last', atMs: 33_000, asks: { kind: 'count', key: 'ann' } },
        { label: t`Read Dan’s account`, is: 'last', atMs: 33_000, asks: { kind: 'count', key: 'dan' } },
      ],
    },
  },
  holds: { search: { runs: 3 }, says: t`With crashes only, all groups agree, and none waits for the coordinator.` },
  breaks: {
    without: 'connected',
    settings: { connected: false },
    runsMax: 2,
    says: t`The network is cut at the worst moment: one group commits, and the other aborts.`,
  },
} satisfies Scenario
