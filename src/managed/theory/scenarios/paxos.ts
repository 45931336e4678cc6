/**
 * Theory scenario: Paxos chooses one value for each slot, unless an acceptor loses its durable state.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'paxos',
  number: 8,
  chapter: 'consensus',
  seed: 1,
  picture: 'epochs',
  takesSeconds: 0.3,
  title: t`Paxos: one value for each slot`,
  formula: 'Paxos = (Proposer, Acceptor, Learner)',
  explanation: [
    t`Paxos chooses one value for each slot of a log, the list of commands that all members carry out. Proposers suggest values, acceptors vote, and learners find out what was chosen. Here each member plays all three roles.`,
    t`First a proposer picks a ballot number, and asks a majority to promise that they will accept nothing lower. They also tell it what they have accepted so far. Then it proposes the value with the highest ballot among those, or its own if there is none. A value is chosen when a majority has accepted it in one ballot.`,
    t`At the start the promises are late, so the proposers outbid each other and the ballots climb. That costs time and does no harm. Later n1 and n2 choose Ann’s value, and then n2 and n3 go on without n1. Only n2 can tell n3 what was chosen.`,
    t`So an acceptor must remember across a crash. If the disk of n2 lies, n2 forgets what it promised and accepted, and the same slot gets a second value.`,
  ],
  source: 'Lamport, Paxos Made Simple, 2001, sections 2 and 3',
  guess: {
    question: t`A new proposer learns that an acceptor has accepted a value. What does it propose for that slot?`,
    options: [t`Its own value`, t`The value with the highest ballot`, t`Nothing`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'honestDisk',
      value: true,
      label: t`An acceptor remembers its word after a crash`,
      hint: t`If off: the disk of n2 says “flushed” and lies.`,
    },
    {
      kind: 'slider',
      id: 'lateMs',
      value: 700,
      min: 0,
      max: 1_000,
      step: 100,
      unit: 'ms',
      label: t`Delay of promises at the start`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'one-value' }, { name: 'linearizable' }],
    sides: [
      {
        title: t`Multi-Paxos`,
        story: {
          protocol: 'paxos',
          nodes: 3,
          durationMs: 13_000,
          faults: [
            { kind: 'late', messages: ['promise'], byMs: { $: 'lateMs' }, atMs: 0, untilMs: 2_500 },
            { kind: 'partition', shape: 'isolate', node: 'n3', atMs: 5_000, untilMs: 8_000 },
            { $: 'honestDisk', off: { kind: 'lying-disk', node: 'n2', atMs: 5_000, untilMs: 8_200 } },
            { kind: 'crash', node: 'n2', atMs: 7_900, untilMs: 8_200 },
            { kind: 'partition', shape: 'isolate', node: 'n1', atMs: 7_900, untilMs: 11_500 },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 4_000,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'write', key: 'x', at: 'n1', atMs: 6_500 },
              ],
            },
            {
              name: 'Ben',
              fromMs: 10_000,
              steps: [
                { f: 'read', key: 'x', at: 'n3' },
                { f: 'write', key: 'x', at: 'n3' },
                { f: 'read', key: 'x', at: 'n1', atMs: 12_300 },
              ],
            },
          ],
        },
      },
    ],
  },
  holds: { search: { runs: 16 }, says: t`Proposers outbid each other, and still each slot gets one value.` },
  breaks: {
    without: 'honestDisk',
    settings: { honestDisk: false },
    runsMax: 50,
    says: t`An acceptor forgets its word in a crash: two values are chosen.`,
  },
} satisfies Scenario
