/** Whether a cluster can spare some members, besides those that are already out. Pure. */
import type { ClusterMoment, GroupObservation } from '#core/observation'
import { lossOf, type ImpactSubject } from '#core/observe'
import { responds } from '../restart/readiness'
import { joined, memberName, text, type Reason } from '../verb'

/** A hidden group wants 0 replicas. */
const hasNoSpare = ({ isr }: GroupObservation): boolean =>
  isr !== undefined && isr.wanted > 0 && isr.wanted <= (isr.minimum ?? 1)

/** The partitions and shards on these members that need every replica. They take a waiver instead of an objection. */
export function groupsWithoutSpare({ observations }: ClusterMoment, own: readonly string[]): string[] {
  const groups = observations.flatMap((each) => (own.includes(each.nodeId) ? each.groups.filter(hasNoSpare) : []))
  return [...new Set(groups.flatMap(({ groupId, role }) => (role === 'observer' ? [] : groupId)))]
}

function withSpareOnly(subject: ImpactSubject): ImpactSubject {
  const { moment } = subject
  if (!moment.observations.some(({ groups }) => groups.some(hasNoSpare))) return subject
  const observations = moment.observations.map((each) => ({
    ...each,
    groups: each.groups.filter((group) => !hasNoSpare(group)),
  }))
  return { ...subject, moment: { ...moment, observations } }
}

/**
 * `out` are the members that may stop at any moment, each with its reserved host, if it has one. `handsOver`: a leader
 * among `own` is replaced first, so it needs no failover.
 */
export function whyNotSpared(
  subject: ImpactSubject,
  own: readonly string[],
  out: ReadonlyMap<string, string | null>,
  handsOver: boolean,
): Reason | null {
  const { moment } = subject
  const others = moment.expected.flatMap(({ id }) =>
    !own.includes(id) && (out.has(id) || !responds(moment, id)) ? id : [],
  )
  const { outcome, failed, losesControl } = lossOf(withSpareOnly(subject), new Set([...own, ...others]))
  if (own.every((id) => failed.has(id))) return null
  const stops = outcome === 'stops-writes' || (outcome === 'needs-promotion' && !handsOver)
  if (!stops && !losesControl && outcome !== 'unknown') return null
  const [names, missing] = [own, others].map((ids) => ids.map((id) => memberName(subject, id)).join(', '))
  const hosts = [...new Set(others.flatMap((id) => out.get(id) ?? []))].join(', ')
  const effect = stops
    ? text(`Writes would stop without ${names}.`, `缺少 ${names} 将导致写入中断。`)
    : losesControl
      ? text(`A quorum would be lost without ${names}.`, `缺少 ${names} 将失去法定人数。`)
      : text(`It is not known whether writes go on without ${names}.`, `无法确定缺少 ${names} 时写入能否继续。`)
  const mayPass = others.length > 0 || outcome === 'unknown' || subject.derivation.state !== 'quorate'
  return {
    message: joined(effect, missing ? text(`Already out: ${missing}.`, `已不可用：${missing}。`) : undefined),
    advice: hosts
      ? text(`Wait until the maintenance of ${hosts} has ended.`, `请等待 ${hosts} 的维护结束。`)
      : mayPass
        ? text('Bring the other members back first.', '请先恢复其他成员。')
        : text('Add a member on another host first.', '请先在其他主机上添加成员。'),
    mayPass,
  }
}
