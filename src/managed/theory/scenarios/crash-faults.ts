/**
 * Theory scenario: Raft loses no acknowledged write in crashes, unless a disk acknowledges flushes falsely.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults, then with random faults (`search`);
 * `breaks` removes one assumption. Each of `sides` is a cluster, and `story` is its script. `patienceMs` is the
 * clients' timeout. `#` in a key is the client's round number. A `look` step waits for its conditions, then saves a
 * checkpoint. `whole`: all members and links are up. `led`: there is a leader.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'crash-faults',
  number: 5,
  chapter: 'models',
  seed: 1,
  picture: 'topology',
  takesSeconds: 0.3,
  title: t`Crash faults: members that stop`,
  formula: 'F_crash = {nᵢ → ⊥ | nᵢ ∈ N}',
  explanation: [
    t`A member that crashes just stops (⊥). It says nothing wrong; it says nothing at all. It may start again later, with what its disk holds and without what was in its memory.`,
    t`A write is acknowledged when a majority has it on disk. Any two majorities share a member, so in every later majority someone has the write. That is why 2f + 1 members go on with f of them down.`,
    t`Here one of three members crashes, and writes go on. Then the others crash, and writes stop. When the members are back, Ben reads everything that Ann was told is done.`,
    t`All this rests on the disk. Some disks say “flushed”, which means stored for good, while the data is still in their cache. If the one member that two majorities share has such a disk, the second majority never hears of the write.`,
  ],
  source:
    'Lamport, Paxos Made Simple, 2001, sections 2.1 and 2.2; Ongaro, Consensus: Bridging Theory and Practice, 2014, section 3.8',
  guess: {
    question: t`All three members crash and start again. What became of the acknowledged writes?`,
    options: [t`All are there`, t`The latest are lost`, t`All are lost`],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'switch',
      id: 'honestDisk',
      value: true,
      label: t`A disk keeps what it has flushed`,
      hint: t`If off: the disk of n2 lies.`,
    },
    {
      kind: 'switch',
      id: 'staggered',
      value: true,
      label: t`n3 comes back last`,
      hint: t`Then n1 and n2 alone elect the next leader.`,
    },
  ],
  runs: {
    kind: 'simulation',
    checks: [{ name: 'nothing-lost' }, { name: 'progress', fromMs: 2_100, untilMs: 6_000 }],
    sides: [
      {
        title: t`Raft`,
        story: {
          protocol: 'raft',
          nodes: 3,
          durationMs: 18_000,
          patienceMs: 1_000,
          faults: [
            { kind: 'crash', node: 'n1', atMs: 2_000, untilMs: 8_000 },
            { $: 'honestDisk', off: { kind: 'lying-disk', node: 'n2', atMs: 2_000, untilMs: 8_000 } },
            { kind: 'crash', node: 'n2', atMs: 6_000, untilMs: 8_000 },
            { kind: 'crash', node: 'n3', atMs: 7_000, untilMs: { $: 'staggered', on: 12_000, off: 8_000 } },
          ],
          clients: [
            { name: 'Ann', fromMs: 1_000, rounds: 20, pauseMs: 350, steps: [{ f: 'write', key: 'k#' }] },
            { name: 'Ben', fromMs: 16_000, rounds: 20, pauseMs: 20, steps: [{ f: 'read', key: 'k#' }] },
          ],
        },
      },
    ],
  },
  // The same demonstration on real processes. An `ask` step is a client request.
  real: {
    needs: { honestDisk: true },
    checks: [{ name: 'nothing-lost' }, { name: 'progress', look: 'minority', untilLook: 'back' }],
    sides: [
      {
        title: t`Raft`,
        cluster: { protocol: 'raft', nodes: 3 },
        steps: [
          { do: 'ask', client: 'Ann', f: 'write', keys: ['k1', 'k2'] },
          { do: 'kill', node: 'n1' },
          { do: 'look', name: 'minority', until: [{ is: 'silent', node: 'n1' }, { is: 'led' }] },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['k3', 'k4'] },
          { do: 'kill', node: 'n2' },
          { do: 'ask', client: 'Ann', f: 'write', keys: ['k5'], mayFail: true },
          { do: 'kill', node: 'n3' },
          { $: 'staggered', on: { do: 'start', node: 'n1' } },
          { $: 'staggered', on: { do: 'start', node: 'n2' } },
          { $: 'staggered', on: { do: 'look', until: [{ is: 'led' }] } },
          { do: 'heal' },
          { do: 'look', name: 'back', until: [{ is: 'whole' }] },
          { do: 'ask', client: 'Ben', f: 'read', keys: ['k1', 'k2', 'k3', 'k4', 'k5'] },
        ],
      },
    ],
  },
  holds: {
    search: { runs: 16, clients: { faultsUntilMs: 9_000 } },
    says: t`Writes go on while a majority runs, and no acknowledged write is lost.`,
  },
  breaks: {
    without: 'honestDisk',
    settings: { honestDisk: false },
    runsMax: 50,
    says: t`One disk says “flushed” and lies: acknowledged writes are lost.`,
  },
} satisfies Scenario
