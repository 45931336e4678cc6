/**
 * Theory scenario on real processes: six cluster metrics can be recomputed from the members' raw responses.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint.
 */
import { asTranslations, t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'metrics',
  number: 24,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 7,
  title: t`Metrics: six values, each with a source`,
  formula:
    'SystemMetrics = (node_count, connection_count, message_count, consensus_latency, replication_lag, availability)',
  explanation: [
    t`Six figures sum up a cluster: how many nodes and connections it has, how many messages flow in a second, how long agreeing on a write takes, how far the slowest copy is behind, and which share of the nodes answers. The last is called availability here; that of CAP is another thing, a promise about every request.`,
    t`Nobody sees a whole cluster at one instant. Every figure is computed from what some nodes said a moment ago, so it has a source and an age.`,
    t`Here clients write, and one node is killed. The checker takes the raw answers and computes all six metrics again by itself. It also looks at the dead node: how far its log has come is unknown. To show it as “0 behind” would be the most reassuring lie.`,
    t`A figure that can be computed again can be checked. Alter one on its way to the screen, and it no longer fits its source.`,
  ],
  source:
    'Beyer and others, Site Reliability Engineering, 2016, chapter 6; Chandy and Lamport, Distributed Snapshots, 1985',
  guess: {
    question: t`A node is dead. What should be shown as the position of its log?`,
    options: [asTranslations('0'), t`That of the leader`, t`Unknown`],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'derived',
      value: true,
      label: t`Every figure comes from the answers`,
      hint: t`If off: the availability is altered to count the dead node.`,
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'recomputed', look: 'figures' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'load' },
          { do: 'kill', node: 'n3' },
          {
            do: 'look',
            name: 'figures',
            until: [
              { is: 'silent', node: 'n3' },
              { is: 'lagging', node: 'n3' },
            ],
          },
          {
            $: 'derived',
            off: {
              do: 'alter',
              path: ['looks', { name: 'figures' }, 'derivation', 'margin', 'answering'],
              value: 3,
              text: t`Alter one figure: three members answer`,
            },
          },
        ],
      },
    ],
  },
  holds: { says: t`All six metrics follow from the raw answers, and a dead node is unknown.` },
  breaks: { without: 'derived', settings: { derived: false }, runsMax: 1, says: t`One altered figure is found.` },
} satisfies Scenario
