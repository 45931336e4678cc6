/** Judges the answers of service discovery against the supervisor's list of processes. */
import { seconds } from '../text'
import { verdictOn, type Line, type Sheeted } from './reading'
import type { RunRecord } from './record'
import { text } from './words'

const listed = (ids: readonly string[]): string => ids.join(', ') || '–'

/** No answer names a dead member, and in the end a member is the primary again. */
export function namesFollow(record: RunRecord): Sheeted {
  const { lookups = [], first } = record
  const lines = lookups.map(({ atMs, primary, replica, dead }, at): Line => {
    const named = [...primary, ...replica].find((id) => dead.includes(id))
    const flaw =
      named !== undefined
        ? text(`a name points to ${named}, which is dead`, `名称指向了已终止的 ${named}`)
        : at === lookups.length - 1 && primary.length !== 1
          ? text('in the end no single member is the primary', '最终没有唯一的主节点')
          : null
    return {
      cells: [seconds(atMs - first.moment.atMs), listed(primary), listed(replica), listed(dead)],
      nodeIds: primary,
      atMs,
      flaw,
    }
  })
  return verdictOn(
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
