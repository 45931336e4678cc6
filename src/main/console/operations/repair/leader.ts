/** Which other member leads, and whether a member must give way to it. Pure. */
import type { Explanation } from '../../../../contract/plans'
import { isUnknown, type GroupObservation } from '../../../../core/observation'
import { groupsLedBy } from '../restart/readiness'
import { memberName, text, type ClusterSnapshot } from '../verb'
import type { Named } from './hook'

type View = Pick<ClusterSnapshot, 'moment' | 'derivation' | 'lastResponses'>

const holdsData = ({ kind = 'data' }: GroupObservation): boolean => ['data', 'shard', 'meta'].includes(kind)

const lastGroupsOf = ({ moment, lastResponses = [] }: View, memberId: string): GroupObservation[] =>
  [...moment.observations, ...lastResponses].flatMap(({ nodeId, groups }) => (nodeId === memberId ? groups : []))

/** Null unless exactly one other member leads a group of this one. */
export function leaderFor(view: View, memberId: string): Named | null {
  const { moment, derivation } = view
  const own = [
    ...lastGroupsOf(view, memberId),
    ...derivation.groups.filter(({ members }) => members?.some(({ nodeId }) => nodeId === memberId)),
  ].map(({ groupId }) => groupId)
  const isOwn = (group: GroupObservation): boolean =>
    holdsData(group) && (derivation.groups.length <= 1 || own.includes(group.groupId))
  const [leader, rival] = moment.expected.filter(({ id }) => id !== memberId && groupsLedBy(moment, id).some(isOwn))
  return leader === undefined || rival !== undefined ? null : { id: leader.id, name: leader.name }
}

/** Null if their epochs cannot be compared. */
function epochsAhead(view: View, one: string, other: string): bigint | null {
  const [a, b] = [one, other].map(
    (id) => lastGroupsOf(view, id).find(({ role }) => role === 'leader' || role === 'primary')?.fence,
  )
  if (a === undefined || b === undefined || isUnknown(a) || isUnknown(b)) return null
  return a.kind === b.kind && a.kind !== 'writer' ? a.value - b.value : null
}

/** Of two primaries, only one that is provably the former may lose its writes. */
export function whyNotFollow(view: View, memberId: string, leader: Named | null): Explanation | null {
  const { moment } = view
  const [name, leads] = [memberName(view, memberId), groupsLedBy(moment, memberId).some(holdsData)]
  if (leader === null)
    return leads
      ? {
          message: text(`${name} is the leader.`, `${name} 是领导者。`),
          advice: text('Choose another member, or switch over first.', '请选择其他成员，或先执行切换。'),
        }
      : {
          message: text(`There is no single leader that ${name} could follow.`, `没有唯一的领导者可供 ${name} 跟随。`),
          advice: text(
            'Start the leader or fail over first. Of two, stop one.',
            '请先启动领导者或执行故障转移；若有两个领导者，请停止其中一个。',
          ),
        }
  const isFollowed = (id: string): boolean =>
    moment.observations.some(({ nodeId, groups }) => nodeId !== id && groups.some(({ leaderId }) => leaderId === id))
  const ahead = epochsAhead(view, leader.id, memberId) ?? 0n
  const isReplaced = !isFollowed(memberId) && (ahead > 0n || isFollowed(leader.id))
  if (ahead < 0n ? isReplaced : !leads || isReplaced) return null
  return {
    message: text(
      `Nothing proves that ${leader.name} has replaced ${name}, and not the reverse.`,
      `无法证明是 ${leader.name} 取代了 ${name}，而不是相反。`,
    ),
    advice: text(
      'Decide whose writes to keep, stop the other on its host, and rejoin that one.',
      '请决定保留哪一方的写入，在另一方的主机上将其停止，再让它重新加入。',
    ),
  }
}
