/** The one record of why an issue raises no alert. Whatever no excuse covers alerts as usual. */
import type { ClusterMoment, NodeObservation } from '../observation'
import { sharedRule } from './rules'
import type { HealthIssue, IssueCode, Thresholds } from './types'
import { isConfirmedByMember } from './untimed'

/**
 * What a plan can expect of a member. Each effect implies the member's role.
 * - `absence`: the member is down, and the cluster takes writes without it.
 * - `catch-up`: the member runs as a replica, but does not replicate yet, or lags.
 * - `write-pause`: writes wait for the member, as their leader or their synchronous replica.
 * - `hand-over`: the member gives up or takes the leadership, and the replicas change their source.
 */
export const PLANNED_EFFECTS = ['absence', 'catch-up', 'write-pause', 'hand-over'] as const
export type PlannedEffect = (typeof PLANNED_EFFECTS)[number]

export interface Excuse {
  /**
   * `reboot`: the members' host is in maintenance. `late-polls`: the console cannot trust its own timing. `joining`:
   * the members' first copies advance.
   */
  readonly effect: PlannedEffect | 'reboot' | 'late-polls' | 'joining'
  readonly memberIds: readonly string[]
  readonly untilMs: number
}

interface Scope {
  /** The members of all current excuses with this effect. */
  readonly excused: ReadonlySet<string>
  readonly observations: readonly NodeObservation[]
  readonly engineRules: Thresholds['engineRules']
}

const ABSENCE: readonly IssueCode[] = ['node-failed', 'not-observed']
const LESS_REDUNDANCY: readonly IssueCode[] = ['quorum-at-risk', 'low-availability', 'under-replicated']
const OUTAGE: readonly IssueCode[] = ['quorum-lost', 'no-leader', 'route-down']
const RIVALRY: readonly IssueCode[] = ['two-primaries', 'primary-unconfirmed']
/** The families of rules that a change of roles or of processes does not explain. */
const OWN_CAUSES: readonly unknown[] = ['space', 'member', 'disk', 'clock', 'certificate']

const subjectsOf = ({ nodeId, nodeIds }: HealthIssue): readonly string[] =>
  nodeIds ?? (nodeId === undefined ? [] : [nodeId])

const isOnlyAbout = (issue: HealthIssue, ids: ReadonlySet<string>): boolean =>
  subjectsOf(issue).length > 0 && subjectsOf(issue).every((id) => ids.has(id))

const isOutage = ({ code, stopsWrites, stopsSomeWrites }: HealthIssue): boolean =>
  stopsWrites ?? stopsSomeWrites ?? OUTAGE.includes(code)

const isEffect = (issue: HealthIssue): boolean => issue.isEffect ?? sharedRule(issue.code)?.family === 'effect'

const isOfHost = ({ code }: HealthIssue): boolean => sharedRule(code)?.detectOnHost !== undefined

/** True for a fault such as a crash, a full disk, lost data or a second primary. */
function hasOwnCause(issue: HealthIssue): boolean {
  const { isNeverSuppressed, isStanding, family } = sharedRule(issue.code) ?? {}
  const isMarked = isNeverSuppressed ?? isStanding ?? issue.concernsSpace
  return isMarked ?? (OWN_CAUSES.includes(family) || RIVALRY.includes(issue.code) || isOfHost(issue))
}

/** True if the member leads all its groups. Where every member accepts writes, none leads. */
const leads = ({ groups }: NodeObservation): boolean =>
  groups.length > 0 &&
  groups.every(
    ({ role, rule, leaderId }) =>
      (role === 'leader' || role === 'primary') && rule !== 'last-view' && leaderId !== null,
  )

const othersRespond = ({ observations, excused }: Scope): boolean =>
  observations.every(({ nodeId, reachability }) => reachability === 'ok' || excused.has(nodeId))

const inactiveStandbySlots = ({ groups }: NodeObservation): string[] =>
  groups.flatMap(({ slots = [] }) =>
    slots.flatMap((each) => (each.kind === 'physical' && !each.isActive ? each.name : [])),
  )

/** True for a warning that the other members raise because they miss the excused ones. */
function isMissed(issue: HealthIssue, scope: Scope): boolean {
  const { code, nodeId, peerId = '', sentence } = issue
  const { excused, observations, engineRules } = scope
  const subject = String(sentence.parameters['subject'])
  if (excused.has(peerId) || (nodeId === undefined && excused.has(subject))) return true
  if (!othersRespond(scope)) return false
  if (engineRules?.[code]?.namesConsumer) {
    // A slot need not have the name of its standby.
    const slots = observations.filter((each) => each.nodeId === nodeId).flatMap(inactiveStandbySlots)
    return slots.length <= excused.size && slots.includes(subject)
  }
  return engineRules?.[code]?.concernsRedundancy ?? (LESS_REDUNDANCY.includes(code) && subjectsOf(issue).length === 0)
}

const COVERS: Readonly<Record<Excuse['effect'], (issue: HealthIssue, scope: Scope) => boolean>> = {
  absence(issue, scope) {
    if (issue.severity === 'critical' || isOutage(issue)) return false
    const isOwn = isOnlyAbout(issue, scope.excused) && (ABSENCE.includes(issue.code) || isEffect(issue))
    return isOwn || isMissed(issue, scope)
  },
  'catch-up'(issue, scope) {
    if (isOutage(issue) || hasOwnCause(issue)) return false
    const subjects = subjectsOf(issue)
    if (isOnlyAbout(issue, scope.excused))
      return !scope.observations.some((each) => subjects.includes(each.nodeId) && leads(each))
    if (issue.severity === 'critical') return false
    return isMissed(issue, scope) || (subjects.length === 0 && isEffect(issue) && othersRespond(scope))
  },
  'write-pause': (issue, { excused }) =>
    !hasOwnCause(issue) && (isOutage(issue) || isEffect(issue) || subjectsOf(issue).every((id) => excused.has(id))),
  'hand-over'(issue, { excused }) {
    // The former primary may stay one until it is demoted, and the engine may choose its successor.
    if (issue.code === 'two-primaries') return subjectsOf(issue).filter((id) => !excused.has(id)).length <= 1
    if (issue.code === 'primary-unconfirmed') return isOnlyAbout(issue, excused)
    return !isOutage(issue) && !hasOwnCause(issue)
  },
  joining(issue, scope) {
    if (isOutage(issue) || issue.concernsSpace || isOfHost(issue)) return false
    if (scope.engineRules?.[issue.code]?.namesConsumer) return isMissed(issue, scope)
    // Its server may not run before it has the copy.
    const isExpected = ABSENCE.includes(issue.code) || !hasOwnCause(issue)
    return isOnlyAbout(issue, scope.excused) && isExpected
  },
  reboot: (issue, { excused }) =>
    isOfHost(issue) && sharedRule(issue.code)?.family !== 'space' && isOnlyAbout(issue, excused),
  'late-polls': (issue, { excused }) =>
    !isConfirmedByMember(issue) && (issue.code !== 'not-observed' || isOnlyAbout(issue, excused)),
}

/** Returns the issues that none of the excuses covers at the time of the moment. */
export function unexcusedIssues(
  issues: readonly HealthIssue[],
  excuses: readonly Excuse[],
  { atMs, observations }: ClusterMoment,
  { engineRules }: Thresholds,
): readonly HealthIssue[] {
  if (issues.length === 0 || excuses.length === 0) return issues
  const current = excuses.filter(({ untilMs }) => atMs < untilMs)
  const scopes = [...new Set(current.map(({ effect }) => effect))].map((effect) => {
    const excused = new Set(current.flatMap((each) => (each.effect === effect ? each.memberIds : [])))
    return { effect, excused, observations, engineRules }
  })
  return issues.filter((issue) => !scopes.some((scope) => COVERS[scope.effect](issue, scope)))
}
