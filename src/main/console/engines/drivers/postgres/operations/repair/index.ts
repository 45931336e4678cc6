import type { Refusal } from '#contract/operations'
import { managerOf } from '#core/observation'
import type { Rejoin, RepairHook } from '#console/operations/repair/hook'
import { readHost } from '#console/operations/repair/host'
import { useRejoin } from '#console/operations/repair/request'
import { text } from '#console/operations/verb'
import type { PostgresControl } from '../control'
import type { PgContext } from '../server'
import { targetOf } from './directory'
import { examine, findLostWal } from './lost-wal'
import { inspect, plan, type Facts } from './rejoin'
import { findHistory, identify } from './source'

/** True if it could never follow as it is: it has diverged, is incomplete, or was fenced and knows no primary. */
async function needsRejoin(context: PgContext, repair: Rejoin): Promise<boolean> {
  const { leader, identity } = await identify(context, repair)
  const target = targetOf(repair, identity)
  const examined = await examine(context, target, await findHistory(context, repair, identity, leader))
  if (examined === null || (examined.hasDiverged && !examined.fork?.isTwin)) return true
  return examined.wasPrimary && (await readHost(context, target, 'setting primary_conninfo | wc -w')).trim() === '0'
}

export const repairHook: RepairHook<PostgresControl, Facts, boolean> = {
  async findLostWrites(context, repair) {
    const { leader, identity } = await identify(context, repair)
    return findLostWal(context, targetOf(repair, identity), await findHistory(context, repair, identity, leader))
  },
  start: {
    // A start erases nothing, and the restart hook rules out a second primary, so files that cannot be read stop none.
    inspect: async (context, { leader, ...repair }) =>
      leader !== null && needsRejoin(context, { ...repair, leader }).catch(() => false),
    plan(repair, isRefused) {
      const { name } = repair.member
      const message = text(
        `${name} cannot follow as it is: it was a primary, has diverged, or its data is incomplete.`,
        `${name} 无法直接跟随：它曾是主库、已经分叉，或数据不完整。`,
      )
      const refusal: Refusal = { code: 'conditions-not-met', message, advice: useRejoin(repair) }
      return isRefused ? refusal : {}
    },
  },
  rejoin: {
    inspect,
    plan,
    whyNot({ moment }) {
      const manager = managerOf(moment.observations)
      if (!manager?.failsOver) return null
      return {
        message: text(
          `${manager.name} manages this cluster, and may start a member in the middle of a repair.`,
          `此集群由 ${manager.name} 管理，它可能在修复过程中启动成员。`,
        ),
        advice: text(
          'Copy the member’s pg_wal, and rejoin it through that manager.',
          '请先复制该成员的 pg_wal，再通过该管理器让它重新加入。',
        ),
      }
    },
  },
}
