/**
 * Theory scenario: siblings preserve concurrent writes, whereas last-writer-wins loses acknowledged ones.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. `#` in a key is the
 * client's round number. A `look` step waits for its conditions, then saves a checkpoint. `level`: all members hold the
 * same data.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'multi-primary',
  number: 17,
  chapter: 'replication',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: t`Multi-primary: concurrent writes to one key`,
  formula: 'ReplicationStrategy::MultiPrimary',
  explanation: [
    t`With several primaries, every member takes writes, also while it is cut off. So Ann and Ben can write the same key without knowing of each other. Neither write came after the other: they are concurrent.`,
    t`Each write carries a version vector, which says what its writer had seen. When two writes meet, the vectors show whether one replaces the other, or whether they conflict.`,
    t`The store can keep both values, which are then called siblings. The next reader gets both, and can merge them, since it knows what the data means. Nothing vanishes unnoticed.`,
    t`The simpler way to resolve conflicts is that the last writer wins. The members still agree, but they agree to drop a write that was acknowledged, and its writer is never told.`,
  ],
  source:
    'DeCandia and others, Dynamo: Amazon’s Highly Available Key-value Store, 2007, section 4.4; Preguiça and others, Dotted Version Vectors, 2010',
  guess: {
    question: t`Ann and Ben write one key on two sides of a cut. The store keeps siblings. What does Cy read afterwards?`,
    options: [t`The earlier value`, t`The later value`, t`Both values`],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'siblings',
      value: true,
      label: t`Concurrent writes are both kept`,
      hint: t`If off: the last writer wins.`,
    },
    { kind: 'slider', id: 'keys', value: 3, min: 1, max: 8, step: 1, label: t`Keys that both write` },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'nothing-lost' }],
    sides: [
      {
        title: t`Multi-primary`,
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 6_000,
          store: { conflicts: { $: 'siblings', on: 'siblings', off: 'last-write' } },
          faults: [{ kind: 'partition', shape: 'groups', groups: [['n1'], ['n2', 'n3']], atMs: 1_000, untilMs: 3_000 }],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_100,
              rounds: { $: 'keys' },
              pauseMs: 150,
              level: 'eventual',
              steps: [{ f: 'write', key: 'cart#', at: 'n1' }],
            },
            {
              name: 'Ben',
              fromMs: 1_100,
              rounds: { $: 'keys' },
              pauseMs: 150,
              level: 'eventual',
              steps: [{ f: 'write', key: 'cart#', at: 'n2' }],
            },
            {
              name: 'Cy',
              fromMs: 5_000,
              rounds: { $: 'keys' },
              pauseMs: 60,
              level: 'eventual',
              steps: [{ f: 'read', key: 'cart#', at: 'n3' }],
            },
          ],
        },
      },
    ],
  },
  // The same demonstration on real processes. An `ask` step is a client request.
  real: {
    checks: [{ name: 'nothing-lost' }],
    sides: [
      {
        title: t`Multi-primary`,
        cluster: {
          protocol: 'multi-primary',
          nodes: 3,
          options: { conflicts: { $: 'siblings', on: 'siblings', off: 'last-write' } },
        },
        steps: [
          { do: 'partition', groups: [['n1'], ['n2', 'n3']] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['cart'], at: 'n1', level: 'eventual' },
          { do: 'ask', client: 'Ben', f: 'write', keys: ['cart'], at: 'n2', level: 'eventual' },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'level' }], rounds: 2 },
          { do: 'ask', client: 'Cy', f: 'read', keys: ['cart'], at: 'n3', level: 'eventual' },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 12, clients: { faultsUntilMs: 3_000 } },
    says: t`Both versions stay: no acknowledged write vanishes unnoticed.`,
  },
  breaks: {
    without: 'siblings',
    settings: { siblings: false },
    runsMax: 50,
    says: t`If the last writer wins, acknowledged writes vanish, and are counted.`,
  },
} satisfies Scenario
