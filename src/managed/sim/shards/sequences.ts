/**
 * Fault sequences for sharded clusters: faults and table changes timed to hit races that single random faults rarely
 * do.
 *
 * A fault hits its target (`whom`) at a time, or `after` a named step of a slot move, commit or saga. In a move of key
 * slots, `plan` schedules it, `send` starts the copy, `freeze` stops writes at the source, and `own` activates the
 * target. `stepping` is the group that applied the step, and `late-copies` proposes log entries again.
 */
import type { Random } from '#core/base'
import { oneOf } from '../streams'
import { STARTED_MS } from './calm'
import type { GroupName, ShardFault, ShardPlan, Step } from './plan'

type FaultSequence = Pick<ShardPlan, 'changes' | 'faults'>

export const NO_SEQUENCE: FaultSequence = { changes: [], faults: [] }
/** Longer than a transaction's deadline plus one request timeout. */
export const LONG_MS = 7_000

const atStep = (step: Step, forMs: number) => ({ atMs: STARTED_MS, untilMs: STARTED_MS + forMs, after: { step } })
const faultsOnly = (...faults: readonly ShardFault[]): FaultSequence => ({ changes: [], faults })

export function generateSequence({ profile, commit }: ShardPlan, random: Random): FaultSequence {
  const outage = (step: Step, group: GroupName, who: 'leader' | 'majority', forMs: number): ShardFault => ({
    ...atStep(step, forMs),
    kind: oneOf(random, 'crash', 'cut', 'pause'),
    whom: { group, who },
  })
  const withCancelledMove = (...faults: readonly ShardFault[]): FaultSequence => ({
    changes: [{ kind: 'cancel', atMs: STARTED_MS, after: { step: 'freeze' } }],
    faults,
  })
  const lateReplies = faultsOnly({ ...atStep('send', 500), kind: 'late-answers', share: 0.3, lateMs: 2_000 })
  if (profile === 'shards') {
    return oneOf(
      random,
      NO_SEQUENCE,
      lateReplies,
      lateReplies,
      faultsOnly({ ...atStep('plan', 1_500), kind: 'late-copies', share: 1, lateMs: oneOf(random, 200, 2_000) }),
      withCancelledMove(outage('own', 'configuration', 'leader', 1_000)),
      withCancelledMove({ ...atStep('freeze', 300), kind: 'late-requests', share: 0.5, lateMs: 3_000 }),
      faultsOnly(outage('freeze', oneOf<GroupName>(random, 'configuration', 'target'), 'majority', 3_000)),
    )
  }
  const forMs = oneOf(random, 1_500, 1_500, LONG_MS)
  if (commit === 'three-phase')
    return faultsOnly({
      ...atStep('voted', LONG_MS),
      kind: 'cut',
      whom: { group: oneOf<GroupName>(random, 'participant', 'coordinator'), who: 'majority' },
    })
  return oneOf(
    random,
    NO_SEQUENCE,
    lateReplies,
    faultsOnly(outage('decide', 'coordinator', 'majority', forMs)),
    faultsOnly(outage('prepared', oneOf<GroupName>(random, 'coordinator', 'participant'), 'majority', forMs)),
    faultsOnly(
      { ...atStep('prepare', 500), kind: 'client-crash' },
      { ...atStep('begin', 1_500), kind: 'late-copies', share: 1, lateMs: oneOf(random, 200, 2_000) },
    ),
    faultsOnly(outage('saga-do', 'stepping', 'majority', forMs)),
  )
}
