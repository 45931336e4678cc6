/**
 * Theory scenario on real processes: a system consists of nodes, links, services, protocols and faults.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption. A
 * `look` step waits for its conditions, then saves a checkpoint.
 */
import { t } from '#core/base'
import { RAFT_OF_THREE } from '../processes/plan'
import type { Scenario } from '../scenario'

export default {
  id: 'five-sets',
  number: 1,
  chapter: 'overview',
  seed: 1,
  picture: 'sheet',
  takesSeconds: 8,
  title: t`A distributed system is five sets`,
  formula: 'D = (N, C, S, P, F)',
  explanation: [
    t`A distributed system is several computers that work together, and that know of each other only through messages. Five sets describe it: its nodes N, the links C between them, the services S that it offers, the protocols P that the nodes follow, and the faults F that can strike it.`,
    t`Here three real processes serve a key-value store with Raft. One link is slowed, and one process is killed. Of all the faults in F, the table shows those that are in force at this moment.`,
    t`The five sets are written down twice. The supervisor is the program that started the processes and set the faults, and it has its own list. The second list comes only from what the nodes answer. The checker compares them element by element.`,
    t`A list describes the system only while nothing happens behind its back. Freeze a process from outside, and the supervisor still lists it as running. Only asking the nodes shows the fault.`,
  ],
  source:
    'van Steen and Tanenbaum, Distributed Systems, 3rd edition, 2017, chapter 1; Huang and others, Gray Failure, 2017',
  guess: {
    question: t`One of three nodes is killed. How many one-way links are left in C?`,
    options: [t.context('theory')`Two`, t`Four`, t`Five`],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'known',
      value: true,
      label: t`Every fault goes through the supervisor`,
      hint: t`If off: n3 is frozen by a signal from outside.`,
    },
  ],
  runs: {
    kind: 'processes',
    checks: [{ name: 'five-sets', look: 'faults', slowFromMs: 25 }],
    sides: [
      {
        ...RAFT_OF_THREE,
        steps: [
          { do: 'load' },
          { do: 'slow', from: 'n1', to: 'n2', latencyMs: 60 },
          { do: { $: 'known', on: 'kill', off: 'freeze' }, node: 'n3' },
          {
            do: 'look',
            name: 'faults',
            until: [
              { is: 'silent', node: 'n3' },
              { is: 'slow', from: 'n1', to: 'n2', atLeastMs: 25 },
              { is: 'served' },
            ],
          },
        ],
      },
    ],
  },
  holds: { says: t`What the nodes say and what the supervisor lists are the same five sets.` },
  breaks: {
    without: 'known',
    settings: { known: false },
    runsMax: 1,
    says: t`The list misses a fault that was made behind its back, and the checker names it.`,
  },
} satisfies Scenario
