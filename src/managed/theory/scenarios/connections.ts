/**
 * Theory scenario on real processes: members measure injected delay and loss, and report no latency for a dead link.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint.
 */
import { t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'connections',
  number: 21,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 9,
  title: t`Connections: latency, bandwidth, state`,
  formula: 'Connection = (id, from_node, to_node, status, latency, bandwidth)',
  explanation: [
    t`A connection between two nodes has a state, a latency and a bandwidth. The last two have to be measured. Each node sends a small probe five times a second and times the echo. That is the round trip: the delay of the way there plus that of the way back. It also counts the bytes that it sends, which is the bandwidth in use.`,
    t`Here one real link is delayed, and another is unstable: it loses half of its messages. One sample is noisy, so the nodes smooth the round trip, much as TCP does. Once they have settled, delay and loss must be within 20 % of what was set.`,
    t`Then a node is killed. No echo comes from it, so its latency is unknown. It is tempting to fill in 0 for “not measured”, but then the dead link looks like the fastest of all.`,
  ],
  source:
    'Jacobson, Congestion Avoidance and Control, 1988, appendix A; RFC 6298, Computing TCP’s Retransmission Timer, 2011',
  guess: {
    question: t`Only the messages from n2 to n3 are delayed. Who measures a longer round trip?`,
    options: [t`Only n2`, t`Only n3`, t`Both`],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'unknown',
      value: true,
      label: t`What was not measured is reported as unknown`,
      hint: t`If off: one answer of n1 is altered to say 0.`,
    },
    {
      kind: 'slider',
      id: 'latencyMs',
      value: 150,
      min: 100,
      max: 400,
      step: 50,
      unit: 'ms',
      label: t`Delay from n2 to n3`,
    },
  ],
  runs: {
    kind: 'processes',
    checks: [
      { name: 'measured-as-set', look: 'faults' },
      { name: 'unknown-not-zero', look: 'dead' },
    ],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'lead', node: 'n1' },
          { do: 'slow', from: 'n2', to: 'n3', latencyMs: { $: 'latencyMs' } },
          { do: 'lose', from: 'n1', to: 'n3', share: 0.5 },
          { do: 'look', name: 'faults', until: [{ is: 'measured' }], rounds: 8 },
          { do: 'kill', node: 'n3' },
          { do: 'look', name: 'dead', until: [{ is: 'silent', node: 'n3' }], rounds: 0 },
          {
            $: 'unknown',
            off: {
              do: 'alter',
              path: [
                'looks',
                { name: 'dead' },
                'moment',
                'observations',
                { nodeId: 'n1' },
                'links',
                { peerId: 'n3' },
                'rttMs',
              ],
              value: 0,
              text: t`Alter the answer of n1: 0 ms to n3`,
            },
          },
        ],
      },
    ],
  },
  holds: { says: t`Delay and loss are measured within 20 % of what was set, and a dead link has no figure.` },
  breaks: {
    without: 'unknown',
    settings: { unknown: false },
    runsMax: 1,
    says: t`A node that reports 0 for “not measured” is caught.`,
  },
} satisfies Scenario
