/**
 * Theory scenario: Raft's elections and logs are safe with any clocks, but its leases need bounded clock drift.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. `patienceMs` is the
 * clients' timeout.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'raft',
  number: 9,
  chapter: 'consensus',
  seed: 1,
  picture: 'logs',
  takesSeconds: 0.3,
  title: t`Raft: one leader for each term`,
  formula: 'Raft = (Leader, Follower, Candidate)',
  explanation: [
    t`Raft divides time into numbered terms. A follower that hears no leader becomes a candidate in the next term, and asks for votes. Each member votes once in a term, and a majority makes a leader. So a term has at most one leader.`,
    t`The leader appends each write to its log, and commits this entry once a majority has it. Nobody votes for a candidate whose log is less up to date than its own, so a leader holds every committed entry.`,
    t`Here requests for votes are slow at first, so candidates may split the votes; random time-outs break the tie. Then the leader is cut off. It still appends entries, but cannot commit them. The others elect a new leader, which replaces those entries when the cut heals.`,
    t`None of that needs correct clocks. A lease does: it is a time in which the others have promised not to vote, so the leader answers reads without asking them. If its clock is much slower than theirs, it trusts the lease when a later term has a leader already.`,
  ],
  source:
    'Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, 2014, figure 3 and section 5; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.4.1',
  guess: {
    question: t`A leader is cut off and appends an entry. The others elect a new leader. What becomes of the entry?`,
    options: [t`It is committed later`, t`It is replaced`, t`Both logs keep their own`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'clock',
      value: 100,
      min: 10,
      max: 100,
      step: 5,
      unit: '%',
      label: t`Speed of the old leader’s clock`,
      hint: t`The lease allows for 10 % of drift.`,
    },
    {
      kind: 'switch',
      id: 'lease',
      value: true,
      label: t`Reads rest on a lease`,
      hint: t`If off: the leader asks a majority for each read.`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'one-leader' }, { name: 'logs-match' }, { name: 'one-lease' }],
    sides: [
      {
        title: t`Raft`,
        story: {
          protocol: 'raft',
          nodes: 3,
          durationMs: 9_000,
          patienceMs: 1_000,
          readMode: { $: 'lease', on: 'lease', off: 'index' },
          faults: [
            { kind: 'late', messages: ['vote-request'], byMs: 300, atMs: 0, untilMs: 1_500 },
            { kind: 'clock-drift', node: 'leader', rate: { $: 'clock', times: 0.01 }, atMs: 4_000, untilMs: 7_000 },
            { kind: 'partition', shape: 'isolate', node: 'leader', atMs: 4_000, untilMs: 7_000 },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 3_000,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'write', key: 'x', at: 'n1', atMs: 4_050 },
                { f: 'read', key: 'x', at: 'n1', atMs: 8_000 },
              ],
            },
            {
              name: 'Ben',
              fromMs: 3_200,
              steps: [
                { f: 'write', key: 'x', at: 'n2' },
                { f: 'write', key: 'x', at: 'n2', atMs: 4_100 },
                { f: 'read', key: 'x', at: 'n2', atMs: 8_000 },
              ],
            },
            {
              name: 'Cy',
              fromMs: 3_400,
              steps: [
                { f: 'write', key: 'x', at: 'n3' },
                { f: 'write', key: 'x', at: 'n3', atMs: 4_150 },
                { f: 'read', key: 'x', at: 'n3', atMs: 8_000 },
              ],
            },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 32 },
    says: t`Through a slow election and a repaired log, no term has two leaders and no committed entry is lost.`,
  },
  breaks: {
    without: 'clock',
    settings: { clock: 20 },
    runsMax: 50,
    // The removed assumption's name in the verdict.
    called: t`Clocks drift no more than the lease allows for`,
    says: t`A leader with a slow clock trusts its lease too long: two lead at once.`,
  },
} satisfies Scenario
