/**
 * Executes the shard table's rebalancing plan: runs its moves one at a time in id order, then drops the groups that are
 * being removed.
 *
 * A move transfers hash slots between two groups. A `Procedure` is a coroutine that yields to wait for replies and
 * timers.
 */
import { pause, type Procedure } from '../procedure'
import { isPlanRunning } from '../table'
import { isUnfinished } from '#core/observation/slots'
import { MoveCalls } from './calls'
import { Mover, type MoveHost } from './mover'

/** The pause after an attempt that did not change the table. */
const RETRY_MS = 100
/** A group without slots is kept this much longer, so that clients can still retry for replies that they missed. */
const LINGER_MS = 1_000

/** The leader of the configuration group runs it. It returns once the plan is over. */
export function* executePlan(host: MoveHost): Procedure<void> {
  let mover: Mover | null = null
  for (let table = host.table(); isPlanRunning(table); table = host.table()) {
    const move = table.moves.find(isUnfinished)
    if (move) {
      if (mover?.move.id !== move.id) mover = new Mover(host, move)
      yield* mover.advance()
    } else yield* dropLeaving(host)
    if (host.table() === table) yield* pause(RETRY_MS)
  }
  host.report(null)
}

/** Brings a leaving group up to date with the table, and drops it once it has no slots, transactions or sagas. */
function* dropLeaving(host: MoveHost): Procedure<void> {
  const calls = new MoveCalls()
  const group = host.table().groups.find(({ isLeaving }) => isLeaving)?.id ?? 0
  yield* pause(LINGER_MS)
  const status = yield* calls.settle(group, host.table())
  if (status?.slots === '' && !status.isBusy) yield* calls.change({ kind: 'drop', group })
}
