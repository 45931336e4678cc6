/**
 * Enumerates kill -9 of every process at every step of a slot move, a cancelled move, a commit and a saga. The seed,
 * modulo the number of cases, selects one.
 *
 * A fault hits its target (`whom`) at a time, or `after` a named step of a slot move, commit or saga. `filled` keys are
 * preloaded, and a `blackout` is a power loss of all nodes.
 */
import { STARTED_MS } from './calm'
import {
  CANCEL_STEPS,
  COMMIT_STEPS,
  MOVE_STEPS,
  SAGA_STEPS,
  type ShardFault,
  type ShardOverrides,
  type Step,
} from './plan'

const NODES = 5
const DOWN_MS = 1_500
const AT_MS = STARTED_MS + 300
const SMALL = { nodes: NODES, durationMs: AT_MS + 1_500, pageBytes: 200 }
const WRITERS = {
  clients: 2,
  thinkMs: 200,
  rushMs: 30,
  mix: { register: 1, kv: 1, queue: 1, counter: 1 },
  filled: { keys: 20, prefix: 'f' },
}

const SCENARIOS: readonly (readonly [readonly Step[], ShardOverrides])[] = [
  [MOVE_STEPS, { groups: 1, workload: WRITERS, changes: [{ kind: 'add', atMs: AT_MS }] }],
  [
    CANCEL_STEPS,
    {
      groups: 1,
      workload: { ...WRITERS, filled: { keys: 200, prefix: 'f' } },
      changes: [
        { kind: 'add', atMs: AT_MS },
        { kind: 'cancel', atMs: AT_MS, after: { step: 'page' } },
      ],
    },
  ],
  [COMMIT_STEPS, { groups: 3, workload: { clients: 2, keys: 5, mix: { 'list-append': 1, bank: 1 } } }],
  [SAGA_STEPS, { groups: 3, workload: { clients: 2, mix: { saga: 1 } } }],
]

const CASES: readonly ShardOverrides[] = SCENARIOS.flatMap(([steps, scenario]) =>
  steps.flatMap((step) => {
    const timed = { atMs: AT_MS, untilMs: AT_MS + DOWN_MS, after: { step } }
    const faults: readonly ShardFault[] = [
      ...Array.from({ length: NODES }, (_, i) => ({ ...timed, kind: 'crash' as const, whom: `n${i + 1}` })),
      { ...timed, kind: 'client-crash' },
      { ...timed, kind: 'blackout' },
    ]
    return faults.map((fault) => ({ ...SMALL, ...scenario, faults: [fault] }))
  }),
)

/** How many consecutive seeds try every case once. */
export const KILL_CASES = CASES.length

export const killOf = (seed: number): ShardOverrides => CASES[seed % KILL_CASES] ?? {}
