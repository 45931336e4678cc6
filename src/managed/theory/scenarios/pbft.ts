/**
 * Theory scenario: PBFT's phases and view change give consistent replies with f Byzantine replicas, but not f + 1.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. `patienceMs` is the
 * clients' timeout.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'pbft',
  number: 15,
  chapter: 'replication',
  seed: 1,
  picture: 'messages',
  takesSeconds: 0.3,
  title: t`PBFT: four waves of messages`,
  formula: 'Pre-prepare → Prepare → Commit → Reply',
  explanation: [
    t`PBFT orders requests although up to f of its 3f + 1 replicas lie. In the first wave, pre-prepare, the primary gives a request a place in the order. The time of one primary is called a view.`,
    t`In the second wave, prepare, the others tell everybody what the primary told them. The proposal and 2f equal prepares are a certificate: they prove that no other request can get this place in this view. In the third wave, commit, 2f + 1 replicas confirm that they have it, so that it outlives a change of the primary.`,
    t`In the fourth wave each replica executes the request and replies. The client believes f + 1 equal replies, since one of them must be from a correct replica. Later the primary falls silent: the others time out, change the view, and go on under a new primary.`,
    t`Now let the primary and one more replica run as twins: two copies under one name, each talking to other replicas. Every certificate is complete, and yet Ann and Ben both draw ticket number 1.`,
  ],
  source:
    'Castro and Liskov, Practical Byzantine Fault Tolerance, 1999, sections 4.1, 4.2 and 4.4; Bano and others, Twins: BFT Systems Made Robust, 2021',
  guess: {
    question: t`One of four replicas may lie. How many equal replies does a client need?`,
    options: [t`One`, t`Two`, t.context('theory')`Four`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'fewLiars',
      value: true,
      label: t`At most f of 3f + 1 replicas lie`,
      hint: t`If off: n1 and n2 both run as twins.`,
    },
    { kind: 'switch', id: 'mute', value: true, label: t`The primary falls silent` },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'certificates' }, { name: 'equal-replies' }, { name: 'progress', fromMs: 1_500, untilMs: 6_000 }],
    sides: [
      {
        title: t`PBFT, four replicas`,
        story: {
          protocol: 'pbft',
          nodes: 4,
          durationMs: 6_000,
          patienceMs: 4_000,
          delay: { shape: 'uniform', minMs: 20, meanMs: 25 },
          byzantine: {
            $: 'fewLiars',
            on: [{ $: 'mute', on: { node: 'n1', kind: 'liar', behaviour: 'silent', fromMs: 1_200, untilMs: 6_000 } }],
            off: [
              // Twins: two copies of a member run under one identity, and each talks to one of `halves`.
              { node: 'n1', kind: 'twins', reshuffleMs: 60_000, halves: [['n3'], ['n4']] },
              { node: 'n2', kind: 'twins', reshuffleMs: 60_000, halves: [['n3'], ['n4']] },
            ],
          },
          faults: {
            $: 'fewLiars',
            off: [
              { kind: 'late', from: 'n3', to: 'n4', byMs: 300, atMs: 0, untilMs: 2_000 },
              { kind: 'late', from: 'n4', to: 'n3', byMs: 300, atMs: 0, untilMs: 2_000 },
            ],
          },
          clients: [
            { name: 'Ann', fromMs: 500, steps: [{ f: 'add', key: 'ticket', at: 'n3' }] },
            {
              name: 'Ben',
              fromMs: { $: 'fewLiars', on: 1_500, off: 500 },
              steps: [
                { f: 'add', key: 'ticket', at: 'n4' },
                { f: 'add', key: 'ticket', at: 'n4', atMs: 3_500 },
              ],
            },
          ],
        },
      },
    ],
  },
  holds: {
    search: { runs: 8, clients: 'adding' },
    says: t`Each certificate rests on 2f + 1 replicas and each result on f + 1 equal replies, also across a view change.`,
  },
  breaks: {
    without: 'fewLiars',
    settings: { fewLiars: false },
    runsMax: 50,
    says: t`With twins of the primary and f + 1 liars, correct replicas give different results.`,
  },
} satisfies Scenario
