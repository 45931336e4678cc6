/** The waiver for partitions and shards that need every replica, so that no wait would let a member stop. */
import type { Explanation } from '#contract/plans'
import { listFirstNames } from '#core/base'
import { text } from './verb'

const NAMES_MAX = 20

export const SPARE_REPLICAS = {
  code: 'spare-replicas',
  text: text('Every group has a spare replica', '每个复制组都有多余的副本'),
  canWaive: true,
} as const

export function noSpareReason(groupIds: readonly string[]): Explanation | null {
  if (groupIds.length === 0) return null
  // One of each topic or index comes first, so that a large one hides no other.
  const sorted = groupIds.toSorted()
  const families = Map.groupBy(sorted, (id) => id.replace(/\d+\]?$/, ''))
  const names = listFirstNames(
    [...new Set([...[...families.values()].flatMap((ids) => ids.slice(0, 1)), ...sorted])],
    NAMES_MAX,
  )
  // The waiver also covers the groups that are not named.
  const [total, totalZh] =
    sorted.length > NAMES_MAX ? [` (${sorted.length} in all)`, `（共 ${sorted.length} 个）`] : ['', '']
  return {
    message: text(
      `No spare replica: ${names}${total}. Writes there stop while one replica is down.`,
      `没有多余副本：${names}${totalZh}。任一副本停止期间，其写入都会中断。`,
    ),
    advice: text(
      'Add replicas, or accept that with --waive spare-replicas',
      '请添加副本，或用 --waive spare-replicas 接受此影响',
    ),
  }
}
