/** Faults and changes that belong together: the moments that single faults rarely hit. */
import type { Random } from '#core/base'
import { one } from '../streams'
import { STARTED_MS } from './calm'
import type { GroupName, ShardFault, ShardPlan, Step } from './plan'

type Scene = Pick<ShardPlan, 'changes' | 'faults'>

export const NO_SCENE: Scene = { changes: [], faults: [] }
/** Longer than the deadline of a transaction and one unanswered question. */
export const LONG_MS = 7_000

const at = (step: Step, forMs: number) => ({ atMs: STARTED_MS, untilMs: STARTED_MS + forMs, after: { step } })
const only = (...faults: readonly ShardFault[]): Scene => ({ changes: [], faults })

export function drawScene({ profile, commit }: ShardPlan, random: Random): Scene {
  const silenced = (step: Step, group: GroupName, who: 'leader' | 'majority', forMs: number): ShardFault => ({
    ...at(step, forMs),
    kind: one(random, 'crash', 'cut', 'pause'),
    whom: { group, who },
  })
  const cancelled = (...faults: readonly ShardFault[]): Scene => ({
    changes: [{ kind: 'cancel', atMs: STARTED_MS, after: { step: 'freeze' } }],
    faults,
  })
  const answersLate = only({ ...at('send', 500), kind: 'late-answers', share: 0.3, lateMs: 2_000 })
  if (profile === 'shards') {
    return one(
      random,
      NO_SCENE,
      answersLate,
      answersLate,
      only({ ...at('plan', 1_500), kind: 'late-copies', share: 1, lateMs: one(random, 200, 2_000) }),
      cancelled(silenced('own', 'configuration', 'leader', 1_000)),
      cancelled({ ...at('freeze', 300), kind: 'late-requests', share: 0.5, lateMs: 3_000 }),
      only(silenced('freeze', one<GroupName>(random, 'configuration', 'target'), 'majority', 3_000)),
    )
  }
  const forMs = one(random, 1_500, 1_500, LONG_MS)
  if (commit === 'three-phase')
    return only({
      ...at('voted', LONG_MS),
      kind: 'cut',
      whom: { group: one<GroupName>(random, 'participant', 'coordinator'), who: 'majority' },
    })
  return one(
    random,
    NO_SCENE,
    answersLate,
    only(silenced('decide', 'coordinator', 'majority', forMs)),
    only(silenced('prepared', one<GroupName>(random, 'coordinator', 'participant'), 'majority', forMs)),
    only(
      { ...at('prepare', 500), kind: 'client-crash' },
      { ...at('begin', 1_500), kind: 'late-copies', share: 1, lateMs: one(random, 200, 2_000) },
    ),
    only(silenced('saga-do', 'stepping', 'majority', forMs)),
  )
}
