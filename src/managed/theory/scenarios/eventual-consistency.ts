/**
 * Theory scenario: multi-primary replicas converge after writes stop, provided that every partition heals.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. A `look` step waits for its
 * conditions, then saves a checkpoint. `level`: all members hold the same data.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'eventual-consistency',
  number: 12,
  chapter: 'consistency',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: t`Eventual consistency: replicas converge`,
  formula: 'lim(t→∞) Read(nᵢ, x) = Read(nⱼ, x)',
  explanation: [
    t`In this store any member takes a write, answers at once, and tells the others later. So it works on both sides of a cut, and for a while the members hold different values.`,
    t`Eventual consistency promises only this: if the writes stop, all members come to hold the same value. It does not say when, or what a read returns before that.`,
    t`Two things make it true. Members pass updates on until everybody has them. And all settle a conflict by the same rule, whatever the order of arrival: here the write with the later time stamp wins.`,
    t`The limit in the formula hides an assumption: every cut heals some day. If one does not, the two sides differ for ever. A run can only show that they still differ at its end.`,
  ],
  source:
    'Terry and others, Managing Update Conflicts in Bayou, a Weakly Connected Replicated Storage System, 1995; Vogels, Eventually Consistent, 2008',
  guess: {
    question: t`During the cut Ann writes on one side, and later Ben on the other. What do the members hold after it heals?`,
    options: [t`Ann’s value`, t`Ben’s value`, t`Each side keeps its own`],
    answer: 1,
  },
  assumptions: [
    { kind: 'switch', id: 'heals', value: true, label: t`Every cut heals` },
    {
      kind: 'slider',
      id: 'cutMs',
      value: 10_000,
      min: 1_000,
      max: 10_000,
      step: 1_000,
      unit: 'ms',
      label: t`Length of the cut`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'converged' }],
    sides: [
      {
        title: t`Gossiping store`,
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 15_000,
          faults: [
            {
              kind: 'partition',
              shape: 'groups',
              groups: [['n1'], ['n2', 'n3']],
              atMs: 1_500,
              untilMs: { $: 'heals', on: { $: 'cutMs', plus: 1_500 }, off: 16_000 },
            },
          ],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              level: 'eventual',
              pauseMs: 50,
              steps: [
                { f: 'write', key: 'x', at: 'n1' },
                { f: 'write', key: 'x', at: 'n1', atMs: 2_000 },
                { f: 'read', key: 'x', at: 'n1', atMs: 8_000 },
                { f: 'read', key: 'x', at: 'n1', atMs: 14_000 },
              ],
            },
            {
              name: 'Ben',
              fromMs: 2_300,
              level: 'eventual',
              pauseMs: 50,
              steps: [
                { f: 'write', key: 'x', at: 'n2' },
                { f: 'read', key: 'x', at: 'n2', atMs: 8_300 },
                { f: 'read', key: 'x', at: 'n2', atMs: 14_200 },
              ],
            },
            {
              name: 'Cy',
              fromMs: 8_600,
              level: 'eventual',
              steps: [
                { f: 'read', key: 'x', at: 'n3' },
                { f: 'read', key: 'x', at: 'n3', atMs: 14_400 },
              ],
            },
          ],
        },
      },
    ],
  },
  // The same demonstration on real processes. An `ask` step is a client request.
  real: {
    checks: [{ name: 'converged' }],
    sides: [
      {
        title: t`Multi-primary`,
        cluster: { protocol: 'multi-primary', nodes: 3, options: { conflicts: 'last-write' } },
        steps: [
          { do: 'partition', groups: [['n1'], ['n2', 'n3']] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['x'], at: 'n1', level: 'eventual' },
          { do: 'ask', client: 'Ben', f: 'write', keys: ['x'], at: 'n2', level: 'eventual' },
          { do: 'ask', client: 'Ann', f: 'read', keys: ['x'], at: 'n1', level: 'eventual' },
          { $: 'heals', on: { do: 'heal' } },
          {
            do: 'look',
            until: [{ $: 'heals', on: { is: 'level' }, off: { is: 'issue', key: 'link-failed:partition' } }],
            rounds: 2,
          },
          { do: 'ask', client: 'Ann', f: 'read', keys: ['x'], at: 'n1', level: 'eventual' },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['x'], at: 'n2', level: 'eventual' },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 8, clients: { faultsUntilMs: 6_000 } },
    says: t`The values differ during the cut, and agree after it.`,
  },
  breaks: {
    without: 'heals',
    settings: { heals: false },
    runsMax: 50,
    says: t`A cut that never heals: the members never agree.`,
  },
} satisfies Scenario
