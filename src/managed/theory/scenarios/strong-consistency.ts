/**
 * Theory scenario: strong reads are linearizable at every Raft member, whereas eventual reads can be stale.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'strong-consistency',
  number: 11,
  chapter: 'consistency',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: t`Strong consistency: as if there were one copy`,
  formula: '∀nᵢ, nⱼ ∈ N: Read(nᵢ, x) = Read(nⱼ, x)',
  explanation: [
    t`Strong consistency means that it does not matter which member you ask: unless a write comes between, all give the same value. The copies do differ for moments, but no client can ever tell.`,
    t`The exact form of this is linearizability. Each operation has a beginning and an end. It must seem to take effect at one moment between the two, so that each read returns the latest write before its moment. Operations that overlap may fall in either order.`,
    t`Here clients write and read through every member, and messages to n3 are slow. Before a follower answers, it asks the leader how far the log is committed, and waits until it has applied that much. The checker then searches for the moments.`,
    t`At the level “eventual”, a member answers at once with what it has. That is faster, and sometimes old. Two or three operations are then enough to prove that no moments fit.`,
  ],
  source:
    'Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects, 1990; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.4',
  guess: {
    question: t`Ann’s write has ended. Then Ben asks a follower that does not have it yet. What does he get?`,
    options: [t`The old value, at once`, t`The new value, a little later`, t`An error`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'strong',
      value: true,
      label: t`Reads ask for strong consistency`,
      hint: t`If off: they ask for “eventual”.`,
    },
    {
      kind: 'slider',
      id: 'lagMs',
      value: 100,
      min: 0,
      max: 200,
      step: 20,
      unit: 'ms',
      label: t`Delay of messages to n3`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'linearizable' }],
    sides: [
      {
        title: t`Raft`,
        story: {
          protocol: 'raft',
          nodes: 3,
          durationMs: 6_000,
          faults: [{ kind: 'late', to: 'n3', byMs: { $: 'lagMs' }, atMs: 0, untilMs: 6_000 }],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_500,
              rounds: 3,
              pauseMs: 200,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'write', key: 'x', at: 'n2' },
                { f: 'write', key: 'x', at: 'n3' },
              ],
            },
            {
              name: 'Ben',
              fromMs: 1_500,
              rounds: 8,
              pauseMs: 60,
              level: { $: 'strong', on: 'strong', off: 'eventual' },
              steps: [
                { f: 'read', key: 'x', at: 'n1' },
                { f: 'read', key: 'x', at: 'n3' },
                { f: 'read', key: 'x', at: 'n2' },
              ],
            },
          ],
        },
      },
    ],
  },
  // The same demonstration on real processes. An `ask` step is a client request.
  real: {
    checks: [{ name: 'linearizable' }],
    sides: [
      {
        title: t`Raft`,
        cluster: { protocol: 'raft', nodes: 3, options: { forwarding: true } },
        steps: [
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n3' },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n2' },
          { do: 'partition', groups: [['n1', 'n2'], ['n3']] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1' },
          {
            do: 'ask',
            client: 'Ben',
            f: 'read',
            keys: ['x'],
            at: 'n3',
            level: { $: 'strong', off: 'eventual' },
            mayFail: { $: 'strong' },
          },
          { do: 'heal' },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n3', level: { $: 'strong', off: 'eventual' } },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 24 },
    says: t`Through every member, each operation has one moment at which it takes effect.`,
  },
  breaks: {
    without: 'strong',
    settings: { strong: false },
    runsMax: 50,
    says: t`A follower that is asked at the level “eventual” gives a stale read.`,
  },
} satisfies Scenario
