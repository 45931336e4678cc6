/**
 * Theory scenario: Raft stays linearizable under partitions, loss and delay, and quorums with R = W = 1 do not.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. `patienceMs` is the
 * clients' timeout.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'network-faults',
  number: 7,
  chapter: 'models',
  seed: 1,
  picture: 'topology',
  takesSeconds: 0.3,
  title: t`Network faults: links that fail`,
  formula: 'F_network = {cᵢ → ⊥ | cᵢ ∈ C}',
  explanation: [
    t`Links fail in several ways. A link can be cut in one direction only. A partition cuts all links between two groups. Other links lose some messages, or are just slow.`,
    t`Here these four faults come one after the other, while three clients write and read, each at its own member. During the first, the console compares who hears whom, and names the very link and its direction.`,
    t`Raft answers only after a majority has confirmed. A bad network can make it slow, or silent on one side, but never wrong: its answers are linearizable, like those of a single copy.`,
    t`Now let one member be enough for a read (R = 1) and for a write (W = 1). Everybody gets an answer at once, and each side of a cut has a truth of its own.`,
  ],
  source:
    'Bailis and Kingsbury, The Network Is Reliable, 2014; Alquraan and others, An Analysis of Network-Partitioning Failures in Cloud Systems, 2018',
  guess: {
    question: t`The network cuts, loses and delays. What can that do to Raft?`,
    options: [t`Make it give wrong answers`, t`Make it give late answers, or none`, t`Nothing at all`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'majority',
      value: true,
      label: t`Every answer rests on a majority`,
      hint: t`If off: a quorum store with R = W = 1.`,
    },
    {
      kind: 'slider',
      id: 'loss',
      value: 20,
      min: 0,
      max: 60,
      step: 5,
      unit: '%',
      label: t`Messages lost by the third fault`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'linearizable' }, { name: 'names-link', lookAtMs: 2_100, from: 'n1', to: 'n2' }],
    sides: [
      {
        title: { $: 'majority', on: t`Raft`, off: t`Quorums, R = W = 1` },
        story: {
          protocol: { $: 'majority', on: 'raft', off: 'quorum' },
          nodes: 3,
          durationMs: 11_000,
          patienceMs: 700,
          faults: [
            { kind: 'partition', shape: 'one-way', from: ['n1'], to: ['n2'], atMs: 2_000, untilMs: 3_500 },
            { kind: 'partition', shape: 'groups', groups: [['n1'], ['n2', 'n3']], atMs: 4_000, untilMs: 6_000 },
            { kind: 'loss', share: { $: 'loss', times: 0.01 }, atMs: 6_500, untilMs: 8_000 },
            { kind: 'late', from: 'n2', to: 'n3', byMs: 150, atMs: 8_500, untilMs: 10_000 },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              rounds: 7,
              pauseMs: 500,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'read', key: 'x', at: 'n1' },
              ],
            },
            { name: 'Ben', fromMs: 1_000, rounds: 16, pauseMs: 500, steps: [{ f: 'read', key: 'x', at: 'n2' }] },
            {
              name: 'Cy',
              fromMs: 1_000,
              rounds: 5,
              pauseMs: 800,
              steps: [
                { f: 'read', key: 'x', at: 'n3' },
                { f: 'write', key: 'x', at: 'n3' },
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
        title: { $: 'majority', on: t`Raft`, off: t`Quorums, R = W = 1` },
        cluster: {
          $: 'majority',
          on: { protocol: 'raft', nodes: 3, options: { forwarding: true } },
          off: { protocol: 'quorum', nodes: 3, options: { read: 1, write: 1 } },
        },
        steps: [
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1' },
          { do: 'cut', from: 'n1', to: 'n2', isOneWay: true },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n2', mayFail: true },
          { do: 'partition', groups: [['n1'], ['n2', 'n3']] },
          { do: 'ask', client: 'Cy', f: 'write', keys: ['x'], at: 'n3' },
          { do: 'ask', client: 'Ann', f: 'read', keys: ['x'], at: 'n1', mayFail: { $: 'majority' } },
          { do: 'heal' },
          { do: 'lose', from: 'n1', to: 'n3', share: { $: 'loss', times: 0.01 } },
          { do: 'slow', from: 'n2', to: 'n3', latencyMs: 50 },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1' },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n2' },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 20 },
    says: t`Under four faults of the network the history is linearizable, and the cut link is named.`,
  },
  breaks: {
    without: 'majority',
    settings: { majority: false },
    runsMax: 50,
    says: t`The same faults give a store with R = W = 1 two truths.`,
  },
} satisfies Scenario
