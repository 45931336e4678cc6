/** Whether a cluster can spare some members, besides those that are already out. Pure. */
import type { ClusterMoment, GroupObservation } from '#core/observation'
import { lossOf, type ImpactSubject } from '#core/observe'
import { responds } from '../restart/readiness'
import { joined, listedNames, t } from '#core/base'
import { memberName, type Reason } from '../verb'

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
  const [names = '', missing] = [own, others].map((ids) => ids.map((id) => memberName(subject, id)).join(', '))
  const hosts = [...new Set(others.flatMap((id) => out.get(id) ?? []))].join(', ')
  const effect = stops
    ? t`Writes would stop without ${listedNames(names)}.`
    : losesControl
      ? t`A quorum would be lost without ${listedNames(names)}.`
      : t`Quorate cannot tell whether writes would continue without ${listedNames(names)}.`
  const mayPass = others.length > 0 || outcome === 'unknown' || subject.derivation.state !== 'quorate'
  return {
    message: joined(effect, missing ? t`Already unavailable: ${listedNames(missing)}.` : undefined),
    advice: hosts
      ? t`Wait until maintenance on ${listedNames(hosts)} has ended.`
      : mayPass
        ? t`Bring the other members back first.`
        : t`Add a member on another host first.`,
    mayPass,
  }
}
