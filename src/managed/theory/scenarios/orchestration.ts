/**
 * Theory scenario on real processes: a rolling restart fails no write, whereas restarting all members at once does.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint. `whole`: all members and links are up.
 */
import { t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'orchestration',
  number: 32,
  chapter: 'applications',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 9,
  title: t`Orchestration: restarts without downtime`,
  formula: '∀t: |Active(t)| > |N| / 2',
  explanation: [
    t`An orchestrator such as Kubernetes is told how things should be, and takes the steps that lead there. Often that means restarting every node, for a new version or a new option.`,
    t`A cluster takes writes as long as a majority of its nodes run (the formula) and reach each other. So the nodes are restarted one at a time, and the next one only when the one before has caught up. The leader comes last and hands over first, so that leadership moves only once.`,
    t`Here three real processes get a new option while Ann writes without a break, and Ben writes once. The checker counts the running processes after every change, and looks at each write. A write may be slow, but none may fail.`,
    t`Restarting all at once is quicker and simpler. But for that time there is no service, and Ben, who waits for less than a second, gets an error.`,
  ],
  source:
    'Brewer, Lessons from Giant-Scale Services, 2001; Burns and others, Borg, Omega, and Kubernetes, 2016; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 3.10',
  guess: {
    question: t`Three nodes have to be restarted. When is it the leader’s turn?`,
    options: [t`First`, t`Last`, t`Together with one other`],
    answer: 1,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'inTurn',
      value: true,
      label: t`Members restart one at a time`,
      hint: t`If off: all are stopped, and then all are started.`,
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'no-failed-write' }, { name: 'quorum-kept' }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          // A client writes throughout. `raise-option` changes an option that needs a restart.
          { do: 'write-on' },
          { $: 'inTurn', off: { do: 'stop-all' } },
          { do: 'raise-option' },
          { do: 'ask', client: 'Ben', f: 'write', keys: ['y'], mayFail: { $: 'inTurn', on: false, off: true } },
          { $: 'inTurn', off: { do: 'start-all' } },
          { do: 'look', until: [{ is: 'whole' }], rounds: 0 },
        ],
      },
    ],
  },
  holds: { says: t`There are never fewer members than a quorum, and no write fails.` },
  breaks: { without: 'inTurn', settings: { inTurn: false }, runsMax: 1, says: t`All at once: writes stop.` },
} satisfies Scenario
