/**
 * The check of the service discovery scenario: compares each lookup with the processes that were really running.
 *
 * `resultOf` turns a table's columns and rows into a result, which fails if any row has an `error`.
 */
import { t } from '#core/base'
import { seconds } from '../text'
import { resultOf, type Comparison, type TabularResult } from './record-queries'
import type { RunRecord } from './record'

const formatIds = (ids: readonly string[]): string => ids.join(', ') || '–'

/** No lookup returns a dead member, and the last one returns exactly one primary. */
export function resolvesToLiveMembers(record: RunRecord): TabularResult {
  const { lookups = [], first } = record
  const rows = lookups.map(({ atMs, primary, replica, dead }, index): Comparison => {
    const deadId = [...primary, ...replica].find((id) => dead.includes(id))
    const error =
      deadId !== undefined
        ? t`a name points to ${deadId}, which is dead`
        : index === lookups.length - 1 && primary.length !== 1
          ? t`in the end no single member is the primary`
          : null
    return {
      cells: [seconds(atMs - first.moment.atMs), formatIds(primary), formatIds(replica), formatIds(dead)],
      nodeIds: primary,
      atMs,
      error,
    }
  })
  return resultOf(
    record,
    [t`Time`, t`The primary is`, t`The replicas are`, t`Dead`],
    rows,
    t`none of ${rows.length} answers names a dead member`,
  )
}
