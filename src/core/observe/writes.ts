/** Whether writes succeed. A leader is needed for that, and is not enough: its own signals and the canary count too. */
import type { CanaryResult, EngineRuleCode, Writes } from '../observation'
import { isFault } from './promotion'
import { sentence } from './sentence'
import { leads, type Survey, type Voice } from './survey'
import type { HealthIssue, MemberState, QuorumMargin, Sentence } from './types'

/** A confirmed test write outweighs a doubt for this long. */
const CONFIRMED_FOR_MS = 15_000

/** The members that take writes for the group. If its leader does not answer, those that follow speak for it. */
function writersIn({ voters, reign }: Survey): readonly Voice[] {
  const agreeing = voters.filter(({ id }) => reign?.agreeing.has(id))
  const leading = agreeing.filter(({ group }) => group !== null && leads(group))
  return leading.length > 0 ? leading : agreeing
}

/** The rule by which every member that takes writes refuses them. Without a leader, any member's reason counts. */
export function refusingRule(survey: Survey): EngineRuleCode | undefined {
  if (!survey.quorum) return survey.voices.find(({ group }) => group?.writesRefused !== undefined)?.group?.writesRefused
  const rules = writersIn(survey).map(({ group }) => group?.writesRefused)
  return rules.includes(undefined) ? undefined : rules[0]
}

/** The leader refuses writes because the cluster is meant to be read-only. */
export const isReadOnly = (survey: Survey): boolean =>
  survey.quorum && survey.thresholds.engineRules?.[refusingRule(survey) ?? '']?.isLayout === true

export function doubtingRule(survey: Survey): EngineRuleCode | undefined {
  const groups = writersIn(survey).map(({ group }) => group)
  return groups.every((group) => (group?.writesInDoubt ?? group?.writesRefused) !== undefined)
    ? groups.find((group) => group?.writesInDoubt !== undefined)?.writesInDoubt
    : undefined
}

/** In a view every commit waits for all members, so it is blocked if one of the silent ones hangs. */
export const mayHang = ({ view, voters, unobserved }: Survey): readonly Voice[] =>
  view === null || view.doubtful === 0
    ? []
    : voters.filter(({ id, observation }) => observation?.reachability === 'timeout' && !unobserved.has(id))

function canaryIn({ voices }: Survey): (CanaryResult & { readonly member: Voice }) | null {
  const member = voices.find(({ answering, observation }) => answering && observation?.canary !== undefined)
  return member?.observation?.canary === undefined ? null : { ...member.observation.canary, member }
}

/** Of one group. What stops the whole cluster is found among its issues: see `withRefusals`. */
export function writesOf(survey: Survey, state: MemberState, { faulty, voters, needed }: QuorumMargin): Writes {
  if (state === 'no-quorum' || state === 'stopped') return 'refused'
  if (state === 'unknown' && survey.rule === 'majority' && refusingRule(survey) !== undefined) return 'refused'
  if (state === 'unknown' || state === 'starting' || (faulty > 0 && faulty > voters - needed)) return 'unknown'
  const canary = canaryIn(survey)
  if (refusingRule(survey) !== undefined || canary?.outcome === 'refused' || canary?.outcome === 'blocked')
    return 'refused'
  if (canary?.outcome === 'confirmed' && survey.nowMs - canary.atMs <= CONFIRMED_FOR_MS) return 'accepted'
  return doubtingRule(survey) !== undefined || mayHang(survey).length > 0 ? 'unknown' : 'accepted'
}

/** Of a cluster, from those of its groups that take writes. */
export function writesOfAll(groups: readonly Writes[]): Writes {
  if (groups.includes('refused') && groups.includes('accepted')) return 'partial'
  return groups.includes('unknown') ? 'unknown' : (groups[0] ?? 'unknown')
}

export function canaryIssues({ survey }: { readonly survey: Survey }): HealthIssue[] {
  const canary = canaryIn(survey)
  if (canary === null || canary.outcome === 'confirmed' || isReadOnly(survey)) return []
  const { id, name } = canary.member
  const [code, severity] =
    canary.outcome === 'failed' ? (['canary-failed', 'warning'] as const) : (['canary-refused', 'critical'] as const)
  return [
    {
      key: code,
      code,
      severity,
      clusterId: survey.moment.clusterId,
      nodeId: id,
      by: [id],
      cause: `cause.canary.${canary.outcome}`,
      advice: `advice.canary.${canary.outcome}`,
      sentence: sentence(
        `issue.canary.${canary.outcome}`,
        canary.outcome === 'blocked'
          ? { name, forMs: Math.max(0, survey.nowMs - canary.atMs) }
          : { name, error: canary.error },
      ),
    },
  ]
}

export function canaryInWords(survey: Survey): Sentence[] {
  const canary = canaryIn(survey)
  return canary?.outcome === 'confirmed'
    ? [sentence('writes.confirmed', { agoMs: Math.max(0, survey.nowMs - canary.atMs), latencyMs: canary.latencyMs })]
    : []
}

/**
 * Marks the issues by which groups refuse writes, and drops those that only follow from another: one cause raises one
 * alert. `groups` are those that take writes, each with the rule by which it refuses them.
 */
export function withRefusals(
  issues: readonly HealthIssue[],
  groups: readonly { readonly state: MemberState; readonly refusal: string | undefined }[],
): HealthIssue[] {
  const marked = issues.map((issue): HealthIssue =>
    groups.some(({ refusal }) => refusal === issue.code) || issue.code === 'canary-refused'
      ? { ...issue, stopsWrites: true }
      : issue,
  )
  const isRefused = marked.some(({ code, stopsWrites }) => stopsWrites === true && code !== 'canary-refused')
  // One group's refusal does not explain why another has no leader.
  const explainsOutage =
    isRefused &&
    (issues.some(({ stopsWrites }) => stopsWrites) ||
      groups.every(({ state, refusal }) => state !== 'no-quorum' || refusal !== undefined))
  return marked.filter(({ code, key }) => {
    if (code === 'canary-refused') return !isRefused && !marked.some((each) => each.code === 'quorum-lost')
    return !explainsOutage || code !== 'no-leader' || key.endsWith('@watchers')
  })
}

/** While others take the writes, a member that refuses them is a warning, and nothing at all if it is meant to. */
export function besideOtherWriters(issues: readonly HealthIssue[], survey: Survey): HealthIssue[] {
  if (!survey.quorum || refusingRule(survey) !== undefined) return [...issues]
  return issues.flatMap((issue): HealthIssue[] => {
    const group = survey.byId.get(issue.nodeId ?? '')?.group
    if (group?.writesRefused !== issue.code) return [issue]
    return group.ineligible?.some((each) => each.memberId === issue.nodeId && !isFault(each))
      ? []
      : [{ ...issue, severity: 'warning' }]
  })
}
