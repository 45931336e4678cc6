/**
 * Theory scenario on real processes: each change to a cluster produces exactly one event, in causal order.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint. `whole`: all members and links are up. `led`: there is
 * a leader.
 */
import { t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'events',
  number: 23,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 8,
  title: t`Events: joined, left, failed, agreed`,
  formula: 'SystemEvent = NodeJoined | NodeLeft | NodeFailed | MessageSent | ConsensusReached | ReplicationCompleted',
  explanation: [
    t`A state says how things are. An event says what changed, and when. With a list of events you can tell afterwards what led to what. Sent messages and copied entries are events too, but there are so many that they are counted and not listed.`,
    t`The list has two sources. The supervisor writes down what was done, such as “n1 was killed”. The observer compares the answers of the nodes and writes down what followed, such as “n1 does not answer” and “n2 leads”.`,
    t`Here a node joins, the leader is killed, the others agree on a new one, and the new node leaves again. Each change must have exactly one event, and the failure must be listed after its cause. One console numbers all events, so no two clocks have to agree.`,
    t`A source that no longer reports looks just like a quiet system. One way to notice it is to cause a fault on purpose, and see that its event is missing.`,
  ],
  source: 'Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, 1978',
  guess: {
    question: t`The list of events has been empty for an hour. What does that prove?`,
    options: [t`That no node has failed`, t`Nothing, unless its sources are known to work`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'heard',
      value: true,
      label: t`Every source of events is heard`,
      hint: t`If off: the observer’s report of the failure is taken out of the record.`,
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'one-event-each' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'add' },
          { do: 'lead', node: 'n1' },
          { do: 'look', until: [{ is: 'whole' }] },
          { do: 'kill', node: 'n1' },
          { do: 'look', until: [{ is: 'silent', node: 'n1' }, { is: 'led' }], rounds: 0 },
          { do: 'heal' },
          { do: 'look', until: [{ is: 'whole' }], rounds: 0 },
          { do: 'remove', node: 'new' },
          { do: 'look', until: [{ is: 'whole' }], rounds: 0 },
          {
            $: 'heard',
            off: {
              do: 'alter',
              path: ['events', { kind: 'node-down', nodeId: 'n1' }],
              text: t`Mute the report that n1 has failed`,
            },
          },
        ],
      },
    ],
  },
  holds: { says: t`Each change has exactly one event, and the failure is listed after its cause.` },
  breaks: { without: 'heard', settings: { heard: false }, runsMax: 1, says: t`A muted source is noticed.` },
} satisfies Scenario
