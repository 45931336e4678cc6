/** The check of the service discovery scenario: compares each lookup with the processes that were really running. */
import { seconds } from '../text'
import { resultOf, type Comparison, type TabularResult } from './record-queries'
import type { RunRecord } from './record'
import { text } from './describe'

const formatIds = (ids: readonly string[]): string => ids.join(', ') || '–'

/** No lookup returns a dead member, and the last one returns exactly one primary. */
export function resolvesToLiveMembers(record: RunRecord): TabularResult {
  const { lookups = [], first } = record
  const lines = lookups.map(({ atMs, primary, replica, dead }, at): Comparison => {
    const named = [...primary, ...replica].find((id) => dead.includes(id))
    const error =
      named !== undefined
        ? text(`a name points to ${named}, which is dead`, `名称指向了已终止的 ${named}`)
        : at === lookups.length - 1 && primary.length !== 1
          ? text('in the end no single member is the primary', '最终没有唯一的主节点')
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
    [
      text('Time', '时间'),
      text('The primary is', '主节点名称指向'),
      text('The replicas are', '副本名称指向'),
      text('Dead', '已终止'),
    ],
    lines,
    text(`none of ${lines.length} answers names a dead member`, `${lines.length} 次查询的结果都没有指向已终止的成员`),
  )
}
