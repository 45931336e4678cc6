/** The waiver for partitions and shards that need every replica, so that no wait would let a member stop. */
import type { Explanation } from '#contract/plans'
import { listFirstNames, remedy, t } from '#core/base'

const NAMES_MAX = 20

export const SPARE_REPLICAS = {
  code: 'spare-replicas',
  text: t`Every group has a spare replica`,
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
  const total = sorted.length > NAMES_MAX ? t` (${sorted.length} in all)` : ''
  return {
    message: t`No spare replica: ${names}${total}. Writes to a group without a spare will stop while any of its replicas is down.`,
    advice: t`Add replicas, or accept the risk with ${remedy.flag('--waive', 'spare-replicas')}`,
  }
}
