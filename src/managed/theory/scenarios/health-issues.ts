/**
 * Theory scenario on real processes: each of four faults raises exactly its own alert, unless its rule is disabled.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint. `whole`: all members and links are up. `only`: exactly
 * these issues exist.
 */
import { t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'health-issues',
  number: 25,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 18,
  title: t`Health issues: four faults, four names`,
  formula: 'HealthIssue = NodeFailed | ConnectionFailed | HighLatency | LowAvailability',
  explanation: [
    t`A health check turns figures into a statement that someone can act on. There are four basic ones: a node has failed, a connection has failed, latency is high, and availability is low.`,
    t`A good check is complete: it reports every fault in the end, and here within 5 s. It is also accurate: it reports nothing else, and stops when the fault is gone. A dead node has dead links too, and they need no alerts of their own. No check can promise both if delays have no bound, since a slow node looks like a dead one.`,
    t`Here the four faults strike real processes one after the other, and each is healed. For the last one the cluster grows to five nodes, of which 90 % have to answer. Then one dead node is also low availability.`,
    t`Rules get switched off when they annoy someone, and are then forgotten. The fault is still there, and nobody is told.`,
  ],
  source: 'Chandra and Toueg, Unreliable Failure Detectors for Reliable Distributed Systems, 1996, sections 1 and 2',
  guess: {
    question: t`One of three nodes is killed, and four one-way links go down with it. How many alerts should there be?`,
    options: [t.context('theory')`One`, t`Three`, t`Five`],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'rulesOn',
      value: true,
      label: t`No rule is muted`,
      hint: t`If off: the rule for failed connections is switched off.`,
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'issues-named', withinMs: 5_000 }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'rules', codes: ['node-failed', 'link-failed', 'high-latency', 'low-availability'] },
          { $: 'rulesOn', off: { do: 'rules', codes: ['link-failed'], isOff: true } },
          { do: 'lead', node: 'n1' },
          { do: 'kill', node: 'n3' },
          {
            do: 'look',
            until: [
              { is: 'issue', key: 'node-failed:n3' },
              { is: 'only', keys: ['node-failed:n3'] },
            ],
          },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'whole' }, { is: 'only', keys: [] }], rounds: 0 },
          { do: 'cut', from: 'n2', to: 'n3' },
          {
            do: 'look',
            name: 'cut',
            until: [
              { is: 'issue', key: 'link-failed:n2<>n3' },
              { is: 'only', keys: ['link-failed:n2<>n3'] },
            ],
          },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'whole' }, { is: 'only', keys: [] }], rounds: 0 },
          { do: 'slow', from: 'n2', to: 'n3', latencyMs: 300 },
          {
            do: 'look',
            until: [
              { is: 'issue', key: 'high-latency:n2<>n3' },
              { is: 'only', keys: ['high-latency:n2<>n3'] },
            ],
          },
          { do: 'heal' },
          { do: 'add' },
          { do: 'add' },
          { do: 'rules', codes: ['low-availability'], limit: 0.9 },
          { do: 'look', until: [{ is: 'whole' }, { is: 'only', keys: [] }], rounds: 0 },
          { do: 'kill', node: 'n3' },
          {
            do: 'look',
            until: [
              { is: 'issue', key: 'low-availability' },
              { is: 'only', keys: ['low-availability', 'node-failed:n3'] },
            ],
          },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'whole' }, { is: 'only', keys: [] }], rounds: 0 },
        ],
      },
    ],
  },
  holds: { says: t`Each fault gets its right name in time, nothing else is reported, and healing ends it.` },
  breaks: {
    without: 'rulesOn',
    settings: { rulesOn: false },
    runsMax: 1,
    says: t`A muted rule hides its fault, and the checker finds that.`,
  },
} satisfies Scenario
