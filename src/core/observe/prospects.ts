/** For each group: who could succeed its leader, and what the leader's failure would do. */
import type { GroupKind, Ineligibility, QuorumRule } from '../observation'
import { dependencyIn } from './dependency'
import { groupStateOf, primaryOf, type MemberState } from './group-state'
import { withoutGroups } from './groups'
import { cohortsAt, type ImpactSubject } from './impact'
import { criticalDomainsOf, effectsOn, successorsOf, type Cohort, type CriticalDomain, type Effect } from './loss'
import { failoverModeOf } from './primary'
import { reasonsByMember } from './promotion'

export interface MemberProspect extends Pick<MemberState, 'id' | 'name' | 'location' | 'voter' | 'group'> {
  readonly ineligible: Ineligibility | undefined
  readonly canSucceed: boolean
  /** No other successor is preferred to it. */
  readonly mayBeChosen: boolean
}

export interface GroupProspect {
  readonly kind: GroupKind
  readonly rule: QuorumRule
  readonly leaderId: string | null
  /** Of the leader's failure, on the whole cluster. */
  readonly effect: Effect
  readonly voters: number
  readonly members: readonly MemberProspect[]
}

export interface Prospects {
  /** Groups in the same state are listed once. */
  readonly groups: readonly GroupProspect[]
  /** `hasAll`: no member is outside it. */
  readonly domains: readonly (CriticalDomain & { readonly members: readonly string[]; readonly hasAll: boolean })[]
}

function prospectOf({ kind, groupState }: Cohort, effectOf: (leaderId: string) => Effect): GroupProspect {
  const { rule, voters, view, memberStates } = groupState
  const leader = kind === 'watchers' ? undefined : primaryOf(groupState)
  const [successors, reasons] = [successorsOf(groupState, new Set([leader?.id ?? ''])), reasonsByMember(groupState)]
  const isElected = rule !== 'primary' || failoverModeOf(groupState) === 'automatic'
  const rankOf = ({ group }: MemberState): number => (isElected ? (group?.rank ?? 0) : 0)
  const best = Math.min(...successors.map(rankOf))
  const isStoreDown = dependencyIn(groupState)?.writes === 'refused'
  return {
    kind,
    rule,
    leaderId: leader?.id ?? null,
    effect: leader === undefined ? 'none' : isStoreDown ? 'dependency' : effectOf(leader.id),
    voters: voters.length + (view?.unasked ?? 0),
    members: memberStates.map((member) => {
      const { id, name, location, voter, group } = member
      const canSucceed = successors.includes(member) || (isElected && reasons.get(id)?.isStalled === true)
      const mayBeChosen = canSucceed && rankOf(member) <= best && (leader?.group?.successorId ?? id) === id
      return { id, name, location, voter, group, ineligible: reasons.get(id), canSucceed, mayBeChosen }
    }),
  }
}

export function prospectsOf(subject: ImpactSubject): Prospects {
  const cohorts = cohortsAt(subject)
  const effects = new Map<string, Effect>()
  const effectOf = (id: string): Effect => {
    const effect = effects.get(id) ?? effectsOn(cohorts, new Set([id]))[0]?.effect ?? 'none'
    effects.set(id, effect)
    return effect
  }
  const { moment, thresholds } = subject
  const states = cohorts.some(({ split }) => split)
    ? [groupStateOf(withoutGroups(moment), moment.atMs, thresholds)]
    : cohorts.map(({ groupState }) => groupState)
  const all = [...new Map(states.flatMap(({ byId }) => [...byId])).values()]
  return {
    groups: cohorts.map((cohort) => prospectOf(cohort, effectOf)),
    domains: criticalDomainsOf(() => cohorts, all, 0).map((domain) => {
      const members = all.flatMap(({ name, location }) => (location[domain.level] === domain.name ? name : []))
      return { ...domain, members, hasAll: members.length === all.length }
    }),
  }
}
