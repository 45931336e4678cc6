/**
 * Theory scenario: under Raft, Paxos and PBFT, equal logs give equal states, unless a member's memory is corrupted.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. `patienceMs` is the
 * clients' timeout. `#` in a key is the client's round number.
 */
import { t } from '#core/base'
import type { ScriptedScenario } from '../../sim'
import type { Scenario, Tunable } from '../scenario'

const SCRIPT = {
  durationMs: 6_000,
  patienceMs: 3_000,
  faults: [
    { $: 'soundMemory', off: { kind: 'memory-flip', node: 'n2', atMs: 1_800 } },
    { kind: 'late', byMs: 400, atMs: 2_400, untilMs: 3_200 },
  ],
  clients: [
    {
      name: 'Ann',
      fromMs: 1_200,
      rounds: 6,
      pauseMs: 150,
      steps: [
        { f: 'write', key: 'k#' },
        { f: 'add', key: 'count' },
      ],
    },
  ],
} as const satisfies Tunable<Omit<ScriptedScenario, 'protocol' | 'nodes'>>

export default {
  id: 'state-machine-replication',
  number: 10,
  chapter: 'consensus',
  seed: 1,
  picture: 'logs',
  takesSeconds: 0.5,
  title: t`State machine replication: equal commands, equal states`,
  formula: 'SMR = (State, Log, Commit)',
  explanation: [
    t`A state machine is a program whose next state depends only on its present state and on a command. Copies that start equal and apply the same commands in the same order stay equal.`,
    t`So replication is the task of agreeing on one log. A command is applied once it is committed. Raft, Paxos and PBFT agree in different ways, and here all three get the same stream of commands.`,
    t`After each command, the checker compares fingerprints (hashes) of the members’ states. For a moment the network is so slow that Ann sends a command again. The machine remembers its id, and carries it out only once.`,
    t`Consensus protects the log, and not what a member makes of it. If one bit flips in a member’s memory, its log is right and its state is wrong. Only a comparison of the states shows that.`,
  ],
  source:
    'Schneider, Implementing Fault-Tolerant Services Using the State Machine Approach, 1990, sections 1 and 3; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 6.3',
  guess: {
    question: t`Ann gets no answer, and sends “add 1” again. Both copies reach the log. By how much does the counter rise?`,
    options: [t`By 1`, t`By 2`, t`That depends on the protocol`],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'soundMemory',
      value: true,
      label: t`Each member applies exactly what its log says`,
      hint: t`If off: one bit flips in the memory of n2.`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'same-state' }, { name: 'exactly-once' }],
    sides: [
      { title: t`Raft`, story: { ...SCRIPT, protocol: 'raft', nodes: 3 } },
      { title: t`Multi-Paxos`, story: { ...SCRIPT, protocol: 'paxos', nodes: 3 } },
      { title: t`PBFT`, story: { ...SCRIPT, protocol: 'pbft', nodes: 4 } },
    ],
  },
  holds: {
    search: { runs: 9, clients: 'adding' },
    says: t`Under three protocols, members have equal fingerprints at equal places.`,
  },
  breaks: {
    without: 'soundMemory',
    settings: { soundMemory: false },
    runsMax: 50,
    says: t`One bit flips in one member: its fingerprint differs.`,
  },
} satisfies Scenario
