/**
 * Theory scenario: four PBFT replicas agree despite one Byzantine member, but not despite two.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'byzantine-faults',
  number: 6,
  chapter: 'models',
  seed: 1,
  picture: 'logs',
  takesSeconds: 0.3,
  title: t`Byzantine faults: members that lie`,
  formula: 'F_byzantine = {nᵢ → f(nᵢ) | f is any function}',
  explanation: [
    t`A Byzantine member may do anything, because of a bug or because an attacker runs it. Its worst trick is to tell different members different things.`,
    t`From here on, f is the number of liars. The protocol PBFT tolerates them with 3f + 1 replicas, and each decision needs a quorum of 2f + 1. Two such quorums share at least f + 1 replicas. So they share a correct one, which never supports two requests for one place in the order.`,
    t`Here there are four replicas, so f is 1. The primary n1, which proposes the order, tells different replicas different things. They notice, replace it, and still execute one order.`,
    t`With two liars, the quorums may share only liars. Both show one face to n3 and another to n4, while the link between those two is slow. Each correct replica sees three that agree, and each commits a different request.`,
  ],
  source:
    'Lamport, Shostak and Pease, The Byzantine Generals Problem, 1982; Castro and Liskov, Practical Byzantine Fault Tolerance, 1999, section 3',
  guess: { question: t`How many liars can four replicas tolerate?`, options: [t`None`, t`One`, t`Two`], answer: 1 },
  assumptions: [
    { kind: 'slider', id: 'liars', value: 1, min: 0, max: 2, step: 1, label: t`Liars among the four replicas` },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'agreement' }, { name: 'progress', fromMs: 0, untilMs: 6_000 }],
    sides: [
      {
        title: t`PBFT, four replicas`,
        story: {
          protocol: 'pbft',
          nodes: 4,
          durationMs: 6_000,
          byzantine: {
            $: 'liars',
            cases: {
              1: [{ node: 'n1', kind: 'liar', behaviour: 'equivocate', fromMs: 0, untilMs: 6_000 }],
              2: [
                // Twins: two copies of a member run under one identity, and each talks to one of `halves`.
                { node: 'n1', kind: 'twins', reshuffleMs: 60_000, halves: [['n3'], ['n4']] },
                { node: 'n2', kind: 'twins', reshuffleMs: 60_000, halves: [['n3'], ['n4']] },
              ],
            },
          },
          faults: {
            $: 'liars',
            cases: {
              2: [
                { kind: 'late', from: 'n3', to: 'n4', byMs: 300, atMs: 0, untilMs: 2_000 },
                { kind: 'late', from: 'n4', to: 'n3', byMs: 300, atMs: 0, untilMs: 2_000 },
              ],
            },
          },
          clients: [
            { name: 'Ann', fromMs: 500, rounds: 3, steps: [{ f: 'write', key: 'x', at: 'n3' }] },
            { name: 'Ben', fromMs: 500, rounds: 3, steps: [{ f: 'write', key: 'x', at: 'n4' }] },
          ],
        },
      },
    ],
  },
  holds: { search: { runs: 5 }, says: t`With one liar among four, all correct replicas apply the same requests.` },
  breaks: {
    without: 'liars',
    settings: { liars: 2 },
    runsMax: 50,
    // The removed assumption's name in the verdict.
    called: t`At most f of 3f + 1 replicas lie`,
    says: t`With two liars there are two truths.`,
  },
} satisfies Scenario
