/**
 * Fault sequences for sharded clusters: faults and table changes timed to hit races that single random faults rarely
 * do.
 */
import type { Random } from '#core/base'
import { oneOf } from '../streams'
import { STARTED_MS } from './calm'
import type { GroupName, ShardFault, ShardPlan, Step } from './plan'

type FaultSequence = Pick<ShardPlan, 'changes' | 'faults'>

export const NO_SEQUENCE: FaultSequence = { changes: [], faults: [] }
/** Longer than a transaction's deadline plus one request timeout. */
export const LONG_MS = 7_000

const at = (step: Step, forMs: number) => ({ atMs: STARTED_MS, untilMs: STARTED_MS + forMs, after: { step } })
const only = (...faults: readonly ShardFault[]): FaultSequence => ({ changes: [], faults })

export function generateSequence({ profile, commit }: ShardPlan, random: Random): FaultSequence {
  const silenced = (step: Step, group: GroupName, who: 'leader' | 'majority', forMs: number): ShardFault => ({
    ...at(step, forMs),
    kind: oneOf(random, 'crash', 'cut', 'pause'),
    whom: { group, who },
  })
  const cancelled = (...faults: readonly ShardFault[]): FaultSequence => ({
    changes: [{ kind: 'cancel', atMs: STARTED_MS, after: { step: 'freeze' } }],
    faults,
  })
  const lateReplies = only({ ...at('send', 500), kind: 'late-answers', share: 0.3, lateMs: 2_000 })
  if (profile === 'shards') {
    return oneOf(
      random,
      NO_SEQUENCE,
      lateReplies,
      lateReplies,
      only({ ...at('plan', 1_500), kind: 'late-copies', share: 1, lateMs: oneOf(random, 200, 2_000) }),
      cancelled(silenced('own', 'configuration', 'leader', 1_000)),
      cancelled({ ...at('freeze', 300), kind: 'late-requests', share: 0.5, lateMs: 3_000 }),
      only(silenced('freeze', oneOf<GroupName>(random, 'configuration', 'target'), 'majority', 3_000)),
    )
  }
  const forMs = oneOf(random, 1_500, 1_500, LONG_MS)
  if (commit === 'three-phase')
    return only({
      ...at('voted', LONG_MS),
      kind: 'cut',
      whom: { group: oneOf<GroupName>(random, 'participant', 'coordinator'), who: 'majority' },
    })
  return oneOf(
    random,
    NO_SEQUENCE,
    lateReplies,
    only(silenced('decide', 'coordinator', 'majority', forMs)),
    only(silenced('prepared', oneOf<GroupName>(random, 'coordinator', 'participant'), 'majority', forMs)),
    only(
      { ...at('prepare', 500), kind: 'client-crash' },
      { ...at('begin', 1_500), kind: 'late-copies', share: 1, lateMs: oneOf(random, 200, 2_000) },
    ),
    only(silenced('saga-do', 'stepping', 'majority', forMs)),
  )
}
