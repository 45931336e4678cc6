/**
 * Theory scenario: a causal read never shows an effect without its cause, but an eventual read can.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'causal-consistency',
  number: 13,
  chapter: 'consistency',
  seed: 1,
  picture: 'history',
  takesSeconds: 0.3,
  title: t`Causal consistency: no answer before its question`,
  formula: 'CausalOrder(e₁, e₂) ⟹ Order(e₁, e₂)',
  explanation: [
    t`Ann posts a question. Ben reads it and posts an answer. The question may have caused the answer, because Ben had seen it. This is causal order: it follows what each client has done and read, and not the clock.`,
    t`Causal consistency promises that a client that has seen an effect also sees its causes. Writes that knew nothing of each other may appear in any order. That is weaker than strong consistency, and needs no majority.`,
    t`Cy finds the answer at n2. Her next request goes to n3, which is far away and has neither post yet. Her request carries a vector, which says how many writes of each member she has seen, so n3 waits until it has caught up.`,
    t`At the level “eventual”, n3 answers at once. Cy sees an answer to a question that nobody seems to have asked.`,
  ],
  source:
    'Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, 1978; Ahamad and others, Causal Memory, 1995; Lloyd and others, Don’t Settle for Eventual, 2011',
  guess: {
    question: t`Cy has seen the answer, and asks a far replica for the question. What does she get?`,
    options: [t`Nothing: it has not arrived`, t`The question, after a wait`, t`The answer again`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'causal',
      value: true,
      label: t`Clients ask for causal consistency`,
      hint: t`If off: they ask for “eventual”.`,
    },
    {
      kind: 'slider',
      id: 'lagMs',
      value: 600,
      min: 0,
      max: 1_500,
      step: 100,
      unit: 'ms',
      label: t`Delay of messages to n3`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'causal' }],
    sides: [
      {
        title: t`Multi-primary`,
        story: {
          protocol: 'multi-primary',
          nodes: 3,
          durationMs: 4_000,
          faults: [{ kind: 'late', to: 'n3', byMs: { $: 'lagMs' }, atMs: 800, untilMs: 4_000 }],
          clients: [
            {
              name: 'Ann',
              fromMs: 1_000,
              pauseMs: 60,
              level: { $: 'causal', on: 'causal', off: 'eventual' },
              steps: [{ f: 'write', key: 'question', at: 'n1' }],
            },
            {
              name: 'Ben',
              fromMs: 1_050,
              pauseMs: 60,
              level: { $: 'causal', on: 'causal', off: 'eventual' },
              steps: [
                { f: 'read', key: 'question', at: 'n2', untilFound: true },
                { f: 'write', key: 'answer', at: 'n2' },
              ],
            },
            {
              name: 'Cy',
              fromMs: 1_150,
              pauseMs: 60,
              level: { $: 'causal', on: 'causal', off: 'eventual' },
              steps: [
                { f: 'read', key: 'answer', at: 'n2', untilFound: true },
                { f: 'read', key: 'question', at: 'n3' },
              ],
            },
          ],
        },
      },
    ],
  },
  // The same demonstration on real processes. An `ask` step is a client request.
  real: {
    checks: [{ name: 'causal' }],
    sides: [
      {
        title: t`Multi-primary`,
        cluster: { protocol: 'multi-primary', nodes: 3, options: { conflicts: 'last-write' } },
        steps: [
          { do: 'partition', groups: [['n1', 'n2'], ['n3']] },
          {
            do: 'ask',
            client: 'Ann',
            f: 'write',
            keys: ['question'],
            at: 'n1',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
          },
          {
            do: 'ask',
            client: 'Ben',
            f: 'read',
            keys: ['question'],
            at: 'n2',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
            untilFound: true,
          },
          {
            do: 'ask',
            client: 'Ben',
            f: 'write',
            keys: ['answer'],
            at: 'n2',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
          },
          {
            do: 'ask',
            client: 'Cy',
            f: 'read',
            keys: ['answer'],
            at: 'n2',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
          },
          {
            do: 'ask',
            client: 'Cy',
            f: 'read',
            keys: ['question'],
            at: 'n3',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
            mayFail: { $: 'causal' },
          },
          { do: 'heal' },
          {
            do: 'ask',
            client: 'Cy',
            f: 'read',
            keys: ['question'],
            at: 'n3',
            level: { $: 'causal', on: 'causal', off: 'eventual' },
          },
        ],
      },
    ],
  },
  holds: { search: { runs: 12 }, says: t`A reader that has seen the answer also sees the question.` },
  breaks: {
    without: 'causal',
    settings: { causal: false },
    runsMax: 50,
    says: t`At the level “eventual” the reader sees the answer alone.`,
  },
} satisfies Scenario
