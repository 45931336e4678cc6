/**
 * Turns a plan into one whose log segments hold only a few entries. A node then restarts from a log that can begin
 * anywhere: right after its snapshot, or among the entries it appended as a deposed leader. Ordinary segments hold
 * hundreds of entries and almost never begin there.
 *
 * A plan is the input of a simulation: its settings, workload and faults. A fault's trigger (`when`) delays it until an
 * event or phase, such as an election.
 */
import { WAL_LIMITS } from '../../runtime/wal/limits'
import type { FaultEvent, SimulationPlan } from '../plan'
import { oneOf, streamOf } from '../streams'

const RECORD_BYTES_MAX = 1_500
/** Election timeouts between two rounds, each of which deposes one leader. */
const ROUND_ELECTIONS = 8

export function withShortSegments(plan: SimulationPlan): SimulationPlan {
  const random = streamOf(plan.seed, 'draw short segments')
  const electionMs = plan.timing.electionTicks * plan.timing.tickMs
  const faults: FaultEvent[] = [...plan.faults]
  for (let fromMs = 3 * electionMs; fromMs < plan.durationMs * 0.9; fromMs += ROUND_ELECTIONS * electionMs) {
    const node = `n${random.integer(1, plan.nodes + 1)}`
    const at = (elections: number): number => Math.round(fromMs + elections * electionMs)
    const healAfterElections = 4 + 2 * random.next()
    faults.push(
      { kind: 'transfer-leadership', to: node, atMs: at(0) },
      { kind: 'partition', shape: 'isolate', node, atMs: at(1), untilMs: at(healAfterElections) },
      { kind: 'crash', node, when: 'snapshot', atMs: at(healAfterElections), untilMs: at(healAfterElections) + 1 },
      { kind: 'power-loss', atMs: at(healAfterElections + 1), untilMs: at(healAfterElections + 1) + 1 },
    )
  }
  return {
    ...plan,
    disk: { ...plan.disk, sectorBytes: 512, segmentBytes: WAL_LIMITS.segmentBytesMin },
    options: {
      ...plan.options,
      snapshotAfterEntries: oneOf(random, 2, 5),
      trailingEntriesMax: 0,
      appendBytesMax: RECORD_BYTES_MAX,
      snapshotChunkBytes: RECORD_BYTES_MAX,
    },
    // Large values of one key: the log grows fast, and the state stays small.
    workload: {
      ...plan.workload,
      clients: 6,
      keys: 1,
      valueBytes: 600,
      readShare: 0.1,
      mix: { register: 1, kv: 0, queue: 0, lock: 0, counter: 0 },
    },
    faults: faults.sort((first, second) => first.atMs - second.atMs),
  }
}
