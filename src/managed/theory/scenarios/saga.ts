/**
 * Theory scenario: a saga completes or is compensated in reverse order, but is not isolated from readers.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. `patienceMs` is the clients' timeout.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

const READ = { kind: 'transact', body: { read: ['orders', 'payments', 'parcels'] } } as const

export default {
  id: 'saga',
  number: 29,
  chapter: 'applications',
  seed: 1,
  picture: 'saga',
  takesSeconds: 0.3,
  title: t`Saga: steps that can be undone`,
  formula: 'T₁ … Tₙ  ∨  T₁ … Tⱼ Cⱼ … C₁',
  explanation: [
    t`A purchase has three steps in three groups: the order, the payment and the parcel. One transaction would keep all three locked to the end. A saga runs them as small transactions T₁, T₂, T₃, one after the other, and each commits at once.`,
    t`What is committed cannot be rolled back, so each step brings a compensation C, a new transaction that makes up for it, such as a refund. If a step fails, the steps before it are compensated in reverse order. In the end either all steps are done, or all that were done are undone.`,
    t`Here the article is sold out, so the parcel fails. The payment is given back, and then the order is deleted. The saga has a replicated log, so it also goes on if its leader crashes on the way back.`,
    t`The price is that isolation is lost. A saga holds no locks between its steps, so a reader can see an order that in the end was never made. Compensation mends the data, but not what the reader did with it.`,
  ],
  source: 'Garcia-Molina and Salem, Sagas, 1987',
  guess: {
    question: t`Order and payment are committed, and the parcel fails. What happens next?`,
    options: [t`Both stay`, t`The order is undone, then the payment`, t`The payment is undone, then the order`],
    answer: 2,
  },
  assumptions: [
    { kind: 'switch', id: 'unwatched', value: true, label: t`Nobody reads while the saga runs` },
    {
      kind: 'switch',
      id: 'soldOut',
      value: true,
      label: t`The article is sold out`,
      hint: t`If off: the last step succeeds.`,
    },
    { kind: 'switch', id: 'crash', value: false, label: t`The leader of the saga crashes on the way back` },
  ],
  runs: {
    kind: 'shards',
    title: t`Order, payment, parcel`,
    checks: [{ name: 'done-or-undone' }, { name: 'isolated' }],
    names: [t`Order`, t`Payment`, t`Parcel`],
    story: {
      nodes: 5,
      groups: 3,
      durationMs: 7_000,
      workload: { patienceMs: 6_000 },
      synchrony: { kind: 'synchronous', deltaMs: 40 },
      network: {
        delay: { shape: 'uniform', minMs: 10, meanMs: 20 },
        lossShare: 0,
        duplicationShare: 0,
        reorderingShare: 0,
        clogShare: 0,
        clogMs: 0,
      },
      faults: [
        {
          $: 'crash',
          on: {
            kind: 'crash',
            // The target. From `atMs` on, the fault waits for the protocol step `after`.
            whom: { group: 'coordinator', who: 'leader' },
            atMs: 3_000,
            untilMs: 4_000,
            after: { step: 'saga-undo' },
          },
        },
      ],
      // `asks` is the operation. `is` marks setup (`first`), intermediate reads (`between`) and final reads (`last`).
      requests: [
        {
          $: 'soldOut',
          off: {
            label: t`Fill the stock`,
            atMs: 1_300,
            asks: { kind: 'transact', body: { write: [{ kind: 'put', key: '{parcels}stock', value: '1' }] } },
          },
        },
        { label: t`Read before`, is: 'between', atMs: 1_500, asks: READ },
        {
          label: t`Buy`,
          atMs: 3_000,
          asks: {
            kind: 'saga',
            body: {
              steps: [
                {
                  do: { write: [{ kind: 'put', key: 'orders', value: '1' }] },
                  undo: { write: [{ kind: 'delete', key: 'orders' }] },
                },
                {
                  do: { write: [{ kind: 'put', key: 'payments', value: '1' }] },
                  undo: { write: [{ kind: 'delete', key: 'payments' }] },
                },
                {
                  do: {
                    expect: { '{parcels}stock': '1' },
                    write: [
                      { kind: 'put', key: 'parcels', value: '1' },
                      { kind: 'put', key: '{parcels}stock', value: '0' },
                    ],
                  },
                  last: true,
                },
              ],
            },
          },
        },
        {
          $: 'unwatched',
          off: { label: t`Read in between`, is: 'between', atMs: 3_000, after: { step: 'saga-do' }, asks: READ },
        },
        { label: t`Read afterwards`, is: 'last', atMs: 6_000, asks: READ },
      ],
    },
  },
  holds: {
    search: { runs: 5 },
    says: t`The last step fails, the others are undone in reverse order, and the end is as if nothing had happened.`,
  },
  breaks: {
    without: 'unwatched',
    settings: { unwatched: false },
    runsMax: 2,
    says: t`A reader in between sees an order that in the end never was.`,
  },
} satisfies Scenario
