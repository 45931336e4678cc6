/** Predicts the next failover from the live state and the last check. Pure. */
import { listedNames, t, type Translations } from '#core/base'
import type { Candidate, Failover, ReadinessFinding } from '#contract/readiness'
import { knownOr } from '#core/observation'
import { isWritableKind, type FollowerLag, type GroupProspect, type MemberProspect } from '#core/observe'
import { namesOf } from '../engines/readiness/members'

export interface Evidence {
  readonly findings: readonly ReadinessFinding[]
  /** The names of the members whose settings are unknown. */
  readonly unread: readonly string[]
  /** By leader. */
  readonly durations: ReadonlyMap<string, Failover['duration']>
  /** The ids of the leaders for which `commitsWaitOn` holds. */
  readonly synchronous?: readonly string[] | undefined
  readonly lag: readonly FollowerLag[]
  /** What the engine's elections lose, if anything. */
  readonly loss: Translations | undefined
}

const WORST_FIRST: readonly Failover['outcome'][] = ['fails', 'unsafe', 'unknown', 'manual', 'works']
const OBSTACLES: Readonly<Partial<Record<GroupProspect['effect'], Translations>>> = {
  ineligible: t`No member is eligible for an automatic promotion`,
  watchers: t`Too few sentinels can agree on a failover`,
  quorum: t`The other members cannot elect a leader`,
  'min-isr': t`Too few in-sync replicas would be left`,
  'isr-frozen': t`No quorum would be left to elect new leaders`,
  'fixed-roles': t`The cluster’s manager does not promote members`,
  'manager-inactive': t`No failover would happen: the manager is not active`,
  standbys: t`The new primary would have too few synchronous standbys`,
  'elects-stalled': t`A stalled member would be elected`,
  'no-successor': t`No member could take over`,
  primaries: t`Too few primaries would be left to vote`,
  dependency: t`The store that holds the leader key is down`,
  'already-stopped': t`Writes have already stopped`,
}

const isPaused = ({ members }: GroupProspect): boolean => members.some(({ group }) => group?.failover === 'paused')

export const whyNoFailover = (group: GroupProspect): Translations =>
  OBSTACLES[group.effect] ??
  (isPaused(group) ? t`Automatic failover is paused` : t`Every other member is excluded from promotion`)

export function outcomeOf(group: GroupProspect): Failover['outcome'] {
  const { effect, members } = group
  if (effect in OBSTACLES) return 'fails'
  if (effect === 'manual') return !isPaused(group) && members.some(({ canSucceed }) => canSucceed) ? 'manual' : 'fails'
  return ['election', 'manager', 'continues'].includes(effect) ? 'works' : 'unknown'
}

function lossOf({ rule, members, leaderId, effect }: GroupProspect, id: string, evidence: Evidence): Translations {
  if (effect === 'untested') return t`Unknown: the product is untested`
  const nothing = t`No acknowledged writes`
  if (rule !== 'primary') return evidence.loss ?? nothing
  const lag = evidence.lag.find(({ nodeId }) => nodeId === id)
  const { among = [], count = 0, refusesBy } = members.find((each) => each.id === leaderId)?.group?.waitsFor ?? {}
  const ifAhead = t`No acknowledged writes, if this member is furthest ahead`
  if (refusesBy === undefined && among.includes(id) && lag?.sync !== 'potential')
    return lag?.sync === 'sync' || among.length <= count ? nothing : ifAhead
  if (evidence.synchronous?.some((each) => each === leaderId) && (lag?.sync === 'sync' || lag?.sync === 'quorum'))
    return lag.sync === 'sync' ? nothing : ifAhead
  const bytes = lag && knownOr(lag.bytes, null) !== null ? knownOr(lag.behind?.flushed ?? lag.bytes, null) : null
  const entries = lag ? knownOr(lag.entries, null) : null
  if (bytes) {
    const size = bytes < 2 ** 20 ? `${Math.ceil(Number(bytes) / 1_024)} KiB` : `${bytes >> 20n} MiB`
    return t`About ${size} of log`
  }
  if (entries) return t`Up to ${entries} transactions`
  return (bytes ?? entries) === null
    ? t`Unknown: the member’s lag is not measured`
    : t`In-flight writes; currently no lag`
}

/** Returns the findings that bear on the promotion of a member. */
export const bearingOn = (findings: readonly ReadinessFinding[], name: string): ReadinessFinding[] =>
  findings.filter(
    ({ members, onPromotion, severity }) =>
      onPromotion && severity !== 'info' && (onPromotion === 'any' || members.includes(name)),
  )

function candidateOf(group: GroupProspect, member: MemberProspect, evidence: Evidence): Candidate {
  const { id, name, location, ineligible } = member
  const leader = group.members.find((each) => each.id === group.leaderId)?.name ?? ''
  // A fault that the leader shares is no effect of the promotion.
  const findings = bearingOn(evidence.findings, name).filter(
    ({ onPromotion, members }) => onPromotion !== 'differs' || !members.includes(leader),
  )
  // The engine does not know that this member would reject writes.
  const isTrap = ineligible?.reason === 'unhealthy' && findings.some(({ onPromotion }) => onPromotion === 'fails')
  const [canSucceed, mayBeChosen] = [member.canSucceed || isTrap, member.mayBeChosen || isTrap]
  const wouldRefuseWrites = group.effect === 'min-isr' || group.effect === 'standbys'
  const isUnsafe =
    wouldRefuseWrites ||
    ineligible?.isStalled === true ||
    findings.some(
      (each) =>
        each.onPromotion === 'fails' ||
        each.onPromotion === 'destroys' ||
        (each.severity === 'critical' && !each.accepted),
    )
  const isUnchecked = group.effect === 'untested' || evidence.unread.includes(name)
  const ifSafe = group.effect in OBSTACLES ? 'blocked' : isUnchecked ? 'unknown' : 'works'
  return {
    nodeId: id,
    name,
    place: [location.host, location.zone].filter((each) => each && !name.includes(each)).join(' · '),
    verdict: !canSucceed ? 'excluded' : isUnsafe ? 'unsafe' : ifSafe,
    excludedBy: canSucceed ? null : (ineligible?.setting ?? null),
    mayBeChosen,
    loss: findings.some(({ onPromotion }) => onPromotion === 'destroys')
      ? t`Part of the stored data`
      : lossOf(group, id, evidence),
    differences: canSucceed ? findings.map(({ code }) => code) : [],
  }
}

function failoverOf(group: GroupProspect, leader: MemberProspect, evidence: Evidence): Failover {
  const candidates = group.members
    .filter((each) => each !== leader && each.group?.role !== 'witness')
    .map((each) => candidateOf(group, each, evidence))
    .sort((one, other) => Number(other.mayBeChosen) - Number(one.mayBeChosen))
  const chosen = candidates.filter(({ mayBeChosen }) => mayBeChosen)
  const unsafe = namesOf(chosen.filter(({ verdict }) => verdict === 'unsafe'))
  const outcome = outcomeOf(group)
  const headlines = {
    fails: whyNoFailover(group),
    unknown: t`It is unknown whether a member would take over`,
    manual:
      unsafe && chosen.every(({ verdict }) => verdict === 'unsafe')
        ? t`An operator must promote a member, but none is safe to promote`
        : unsafe
          ? t`An operator must promote a member other than ${listedNames(unsafe)}`
          : t`An operator must promote a member`,
    unsafe: t`Failover may make an unsafe choice: ${listedNames(unsafe)}`,
    works: chosen.some(({ verdict }) => verdict === 'unknown')
      ? t`A member would take over, but its settings have not been checked`
      : chosen.some(({ differences }) => differences.length > 0)
        ? t`Failover would work, with differences`
        : t`Failover would work`,
  }
  const judged = outcome === 'works' && unsafe ? 'unsafe' : outcome
  return {
    leader: leader.name,
    outcome: judged,
    headline: headlines[judged],
    duration: group.effect === 'election' ? (evidence.durations.get(leader.id) ?? null) : null,
    candidates,
  }
}

/** One for each leader, the worst first. */
export function predict(groups: readonly GroupProspect[], evidence: Evidence): Failover[] {
  const writable = groups.filter(({ kind }) => isWritableKind(kind))
  return [...Map.groupBy(writable.length > 0 ? writable : groups, ({ leaderId }) => leaderId)]
    .flatMap(([id, [group]]) => {
      const leader = group?.members.find((each) => each.id === id)
      return group && leader ? failoverOf(group, leader, evidence) : []
    })
    .sort((one, other) => WORST_FIRST.indexOf(one.outcome) - WORST_FIRST.indexOf(other.outcome))
}
