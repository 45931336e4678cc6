/**
 * Theory scenario: chain replication is linearizable with reads at the tail, but not with reads in the middle.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'chain-replication',
  number: 18,
  chapter: 'replication',
  seed: 1,
  picture: 'messages',
  takesSeconds: 0.3,
  title: t`Chain replication: in at the head, out at the tail`,
  formula: 'ReplicationStrategy::ChainReplication',
  explanation: [
    t`The members stand in a line. A write enters at the head, and each member passes it on to the next. When it reaches the tail, all have it: it is committed, and word of that travels back.`,
    t`Reads go to the tail. It is the first to know what is committed, and it sees all writes in one order. So the chain behaves like a single copy.`,
    t`Here the middle member is killed. A small Raft group, which keeps the list of members, takes it out of the chain, and the head sends the tail what it still lacks. No answer is wrong, before or after.`,
    t`It is tempting to read in the middle too. But the middle learns of a commit later than the tail. If it answers without asking the tail, Ben can read a new value, and then an old one.`,
  ],
  source:
    'van Renesse and Schneider, Chain Replication for Supporting High Throughput and Availability, 2004, section 3; Terrace and Freedman, Object Storage on CRAQ, 2009',
  guess: {
    question: t`Which member is the first to know that a write is committed?`,
    options: [t`The head`, t`The middle`, t`The tail`],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'atTail',
      value: true,
      label: t`Only the tail answers reads`,
      hint: t`If off: every second read goes to the middle, at the level “eventual”.`,
    },
    { kind: 'switch', id: 'kill', value: true, label: t`The middle member is killed` },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'linearizable' }, { name: 'progress', fromMs: 4_200, untilMs: 8_000 }],
    sides: [
      {
        title: t`A chain of three`,
        story: {
          protocol: 'chain',
          nodes: 3,
          durationMs: 8_000,
          delay: { shape: 'uniform', minMs: 10, meanMs: 30 },
          faults: [{ $: 'kill', on: { kind: 'crash', node: 'n2', atMs: 4_000, untilMs: 9_000 } }],
          clients: [
            { name: 'Ann', fromMs: 1_000, rounds: 16, pauseMs: 200, steps: [{ f: 'write', key: 'x' }] },
            {
              name: 'Ben',
              fromMs: 1_000,
              rounds: 35,
              pauseMs: 4,
              steps: [
                { f: 'read', key: 'x', at: 'n3' },
                { $: 'atTail', off: { f: 'read', key: 'x', at: 'n2', level: 'eventual' } },
              ],
            },
            { name: 'Cy', fromMs: 3_900, rounds: 8, pauseMs: 300, steps: [{ f: 'read', key: 'x', at: 'n3' }] },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 20 },
    says: t`With reads at the tail the history is linearizable, also when the middle is killed.`,
  },
  breaks: { without: 'atTail', settings: { atTail: false }, runsMax: 50, says: t`A read in the middle is stale.` },
} satisfies Scenario
