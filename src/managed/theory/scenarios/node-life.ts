/**
 * Theory scenario on real processes: members are validated, and each state transition is legal and has a cause.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint. `whole`: all members and links are up.
 */
import { t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'node-life',
  number: 20,
  chapter: 'running',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 8,
  title: t`The life of a node`,
  formula: 'NodeStatus = Active | Inactive | Failed | Recovering',
  explanation: [
    t`A node is always in one of four states. It is active while it works, inactive after it was stopped on purpose, failed after it ended otherwise, and recovering while it starts and reads its log.`,
    t`Not every change is allowed. A failed node cannot be active in the next moment: it has to recover first. And a node is validated before it exists at all. An empty id, an empty address or port 0 is refused, and the refusal names the field.`,
    t`Here three bad requests are made, and then a real process joins, is killed, starts again and is stopped. The checker follows its states, and looks in the recorded events for the cause of each.`,
    t`A state without a cause leaves an operator guessing whether it was a crash or a colleague. Take the one event of the kill out of the record, and the checker flags the state.`,
  ],
  source:
    'Aguilera, Chen and Toueg, Failure Detection and Consensus in the Crash-Recovery Model, 2000; Ongaro, Consensus: Bridging Theory and Practice, 2014, chapter 4',
  guess: {
    question: t`A failed node is started again. Which state comes next?`,
    options: [t.context('theory')`Active`, t`Recovering`, t`Inactive`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'recorded',
      value: true,
      label: t`Every cause is recorded`,
      hint: t`If off: one event is taken out of the record.`,
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'validated' }, { name: 'life' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          // Attempts to add an invalid member.
          { do: 'offer', flaw: 'id' },
          { do: 'offer', flaw: 'address' },
          { do: 'offer', flaw: 'port' },
          { do: 'add' },
          { do: 'look', until: [{ is: 'whole' }] },
          { do: 'kill', node: 'new' },
          { do: 'look', until: [{ is: 'silent', node: 'new' }], rounds: 0 },
          { do: 'start', node: 'new' },
          { do: 'look', until: [{ is: 'whole' }], rounds: 0 },
          { do: 'stop', node: 'new' },
          { do: 'look', until: [{ is: 'silent', node: 'new' }], rounds: 0 },
          {
            $: 'recorded',
            off: {
              do: 'alter',
              path: ['events', { key: 'event.node-kill' }],
              text: t`Take the event of the kill out of the record`,
            },
          },
        ],
      },
    ],
  },
  holds: {
    says: t`Bad nodes are refused with the reason. A good one changes its state only in allowed ways, each time with a cause.`,
  },
  breaks: {
    without: 'recorded',
    settings: { recorded: false },
    runsMax: 1,
    says: t`A state without a cause is flagged.`,
  },
} satisfies Scenario
