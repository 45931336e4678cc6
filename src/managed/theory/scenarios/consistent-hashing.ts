/**
 * Theory scenario: consistent hashing balances load and moves few keys, unless all keys share one hash tag.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'consistent-hashing',
  number: 26,
  chapter: 'applications',
  seed: 1,
  picture: 'ring',
  takesSeconds: 2,
  title: t`Consistent hashing: few keys move`,
  formula: 'moved ≈ K / N',
  explanation: [
    t`One group of machines cannot hold all data, so the K keys are shared out among N groups. The simple rule, hash modulo N, spreads them well. But when N changes, nearly every key gets another remainder, and has to move.`,
    t`Consistent hashing gives each key a place on a ring that does not depend on N, and each group owns arcs of the ring. A new group takes a few arcs from the others, so only about K/N keys move. Here the ring has 1,024 slots, and no group may own more than a tenth over its share of them.`,
    t`Here 10,000 keys are written, a group is added, and another is removed. Clients read all the time. In the middle of a move the leader of the giving group crashes; the next leader carries on, and no read misses its key.`,
    t`The load is even only if the hashes are. Of a key such as {sale}/17, only the tag in braces is hashed, so that related keys stay together. If all keys carry one tag, they share one slot, and more groups do not help.`,
  ],
  source:
    'Karger and others, Consistent Hashing and Random Trees, 1997; DeCandia and others, Dynamo, 2007, section 4.2; Mirrokni, Thorup and Zadimoghaddam, Consistent Hashing with Bounded Loads, 2018',
  guess: {
    question: t`12 groups hold 10,000 keys, and a 13th joins. About how many keys move?`,
    options: [t`800`, t`5,000`, t`9,200`],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'spread',
      value: true,
      label: t`The keys have different hashes`,
      hint: t`If off: all keys carry the tag {sale}.`,
    },
    { kind: 'slider', id: 'groups', value: 12, min: 2, max: 12, step: 1, label: t`Groups at the start` },
    { kind: 'switch', id: 'crash', value: true, label: t`A leader crashes during a move` },
  ],
  runs: {
    kind: 'shards',
    title: t`10,000 keys on a ring`,
    checks: [{ name: 'even-load', times: 1.3 }, { name: 'few-moves', times: 1.3 }, { name: 'no-read-misses' }],
    story: {
      nodes: 5,
      groups: { $: 'groups' },
      durationMs: 9_000,
      // The slot of this tag stays in its group through both changes. Moving all keys would double the time to the
      // verdict.
      workload: {
        clients: 2,
        thinkMs: 50,
        // Clients only read the preloaded (`filled`) keys.
        mix: { filled: 1 },
        filled: { keys: 10_000, prefix: { $: 'spread', on: 'user/', off: '{sale}/' } },
      },
      changes: [
        { kind: 'add', atMs: 2_200 },
        { kind: 'remove', nth: 1, atMs: 5_600 },
      ],
      faults: [
        {
          $: 'crash',
          on: {
            kind: 'crash',
            // The target. From `atMs` on, the fault waits for the protocol step `after`.
            whom: { group: 'source', who: 'leader' },
            atMs: 2_200,
            untilMs: 3_200,
            after: { step: 'send', nth: 2 },
          },
        },
      ],
    },
  },
  holds: {
    search: { runs: 2 },
    says: t`At most 1.3 K/N keys move, no group holds over 1.3 times the mean, and no read misses.`,
  },
  breaks: {
    without: 'spread',
    settings: { spread: false },
    runsMax: 1,
    says: t`All keys carry one tag: one group holds everything.`,
  },
} satisfies Scenario
