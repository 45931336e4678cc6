/**
 * Theory scenario: two-phase commit blocks without its coordinator, and is atomic only if the decision is durable.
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
  id: 'two-phase-commit',
  number: 27,
  chapter: 'applications',
  seed: 1,
  picture: 'commit',
  takesSeconds: 0.5,
  title: t`Two-phase commit: all or none`,
  formula: 'commit ⇒ ∀i: voteᵢ = yes',
  explanation: [
    t`Ann pays Dan 10, and their accounts live in different groups. Both must change, or neither. In the first phase each group is asked to prepare: it locks its keys, logs its part, and says yes, or else it says no. In the second phase a coordinator decides, and commits only if all said yes. It logs the decision, and all groups are told.`,
    t`A group that has said yes may no longer decide alone: the coordinator may have chosen either way. So it waits with its keys locked. That is the price: two-phase commit blocks while the coordinator is down.`,
    t`Here Ann’s group is the coordinator. In the first transfer it loses its majority after all have said yes, and nobody can read Dan’s account until it is back and aborts. In the second it loses power just after its decision, and finds the decision on its disks again.`,
    t`Everything rests on that one record. If the disks only said “flushed”, the coordinator commits, loses power, and wakes up without its decision and without Ann’s payment. The other group keeps what it has committed.`,
  ],
  source:
    'Gray, Notes on Data Base Operating Systems, 1978; Bernstein, Hadzilacos and Goodman, Concurrency Control and Recovery in Database Systems, 1987, chapter 7',
  guess: {
    question: t`Dan’s group has said yes, and the coordinator falls silent. What does Dan’s group do?`,
    options: [t`It commits`, t`It aborts after a time-out`, t`It waits, with the account locked`],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'honestDisks',
      value: true,
      label: t`A disk keeps what it has flushed`,
      hint: t`If off: the disks of the coordinator lie in the second transfer.`,
    },
    {
      kind: 'slider',
      id: 'downMs',
      value: 6_000,
      min: 1_000,
      max: 20_000,
      step: 1_000,
      unit: 'ms',
      label: t`How long the coordinator is down`,
    },
  ],
  runs: {
    kind: 'shards',
    title: t`Two transfers between two groups`,
    checks: [{ name: 'all-or-none', sum: 200 }],
    story: {
      nodes: 6,
      groups: 2,
      durationMs: { $: 'downMs', plus: 18_000 },
      workload: { patienceMs: 3_000 },
      faults: [
        {
          kind: 'crash',
          // The target. From `atMs` on, the fault waits for the protocol step `after`.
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
        { label: t`Read Dan’s account`, is: 'between', atMs: 3_500, asks: { kind: 'count', key: 'dan' } },
        { label: t`Ann pays Dan 10`, atMs: { $: 'downMs', plus: 9_500 }, asks: TRANSFER },
        {
          label: t`Read Ann’s account`,
          is: 'last',
          atMs: { $: 'downMs', plus: 16_900 },
          asks: { kind: 'count', key: 'ann' },
        },
        {
          label: t`Read Dan’s account`,
          is: 'last',
          atMs: { $: 'downMs', plus: 16_900 },
          asks: { kind: 'count', key: 'dan' },
        },
      ],
    },
  },
  holds: {
    search: { runs: 4 },
    says: t`Each transfer takes effect in both groups or in neither. While the coordinator is down, keys stay locked.`,
  },
  breaks: {
    without: 'honestDisks',
    settings: { honestDisks: false },
    runsMax: 2,
    says: t`The disks of the coordinator lie, and it forgets its decision: Dan gets money that Ann never paid.`,
  },
} satisfies Scenario
