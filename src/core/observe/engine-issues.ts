/**
 * Issues from engine-specific rules: members report readings, and the rule sets the threshold at which a reading is an
 * issue.
 */
import { textOf, type Text } from '../base'
import type { NodeObservation, Reading } from '../observation'
import { withoutManagerName } from './managers'
import { formatNames, message } from './message-builders'
import { nameOf, type GroupState } from './group-state'
import type { EngineLimit, HealthIssue, LimitUnit, LocalizedMessage, Thresholds } from './types'
import { formatBytes } from './messages'

export const isEngineRule = (code: string): boolean => code.includes('.')

function exceedsLimit({ value }: Reading, { limit }: EngineLimit): boolean {
  if (!limit) return true
  return value !== undefined && (limit.isLower === true ? value < limit.value : value > limit.value)
}

/** Returns the readings of one member that violate a rule, each with that rule. */
export function violatedRules(
  { readings = [] }: NodeObservation,
  { engineRules }: Thresholds,
): readonly (readonly [Reading, EngineLimit])[] {
  return readings.flatMap((reading) => {
    const rule = engineRules?.[reading.rule]
    return rule !== undefined && exceedsLimit(reading, rule) ? [[reading, rule] as const] : []
  })
}

/** Durations stay numbers, because each language formats them differently. */
function amountParameter(
  name: 'value' | 'limit',
  value: number,
  unit: LimitUnit | undefined,
): LocalizedMessage['parameters'] {
  if (unit === 'ms') return { [`${name}Ms`]: Math.round(value) }
  return {
    [name]:
      unit === 'bytes'
        ? formatBytes(value)
        : unit === 'share'
          ? `${Math.round(value * 100)} %`
          : Math.round(value * 10) / 10,
  }
}

const asWords = (name: string): string => `_${name.toLowerCase().replace(/[^a-z\d]/g, '_')}_`

const takenOutNamedIn = (subject: string, { moment }: GroupState): string | undefined =>
  moment.observations.find(
    ({ name, reservedHost, plannedStop, joining }) =>
      (reservedHost ?? plannedStop ?? joining) &&
      [name, reservedHost ?? name].some((each) => asWords(subject).includes(asWords(each))),
  )?.nodeId

function readingsAsIssues(groupState: GroupState, areLayouts: boolean): HealthIssue[] {
  const found = new Map<string, HealthIssue>()
  // By key. Only some members may know the detail of a shared issue.
  const details = new Map<string, Text>()
  const answeringCount = groupState.memberStates.filter((member) => member.answering).length
  for (const { id, name, answering, stale, observation } of groupState.memberStates) {
    if (stale || observation === null) continue
    for (const [reading, definition] of violatedRules(observation, groupState.thresholds)) {
      const { severity = 'info', limit, appendsDetail, namesConsumer, isShared } = definition
      const stopsWrites = definition.stops === 'all'
      const { rule: code, wordedAs = code, value, about = isShared ? null : id, subject = '', detail = '' } = reading
      if ((definition.kind === 'layout') !== areLayouts) continue
      if (reading.presumesDown?.every((each) => groupState.byId.get(each)?.answering)) continue
      const stops = observation.progress?.findings?.find(({ rule }) => rule === code)?.stops
      // A stall outlasts a failed poll.
      const isHeld = !answering && stops === 'all'
      if (!answering && !isHeld) continue
      // Readings about an unreachable member are a consequence of that, and its own issue is more informative.
      if (
        !isHeld &&
        about !== null &&
        groupState.byId.get(about)?.answering === false &&
        !(stopsWrites && groupState.unobserved.has(about))
      )
        continue
      // One stall is one alert, wherever the leadership moves meanwhile.
      const key = [code, stops === 'all' ? '' : (about ?? ''), subject].join(':')
      const by = [...new Set(found.get(key)?.by).add(id)]
      const reporters = formatNames(by.map((each) => ({ name: nameOf(groupState, each) })))
      if (detail !== '' || !isShared) details.set(key, textOf(reading, 'detail') ?? '')
      const params = {
        name: isShared ? reporters : about === null ? name : nameOf(groupState, about),
        subject: textOf(reading, 'subject') ?? '',
        detail: details.get(key) ?? '',
        ...(value !== undefined && amountParameter('value', value, limit?.unit)),
        ...(limit && amountParameter('limit', limit.value, limit.unit)),
        reporters,
        reporting: by.length,
        answering: answeringCount,
      }
      const peerId = namesConsumer && takenOutNamedIn(subject, groupState)
      found.set(key, {
        key,
        code,
        severity,
        clusterId: groupState.moment.clusterId,
        ...(about !== null && { nodeId: about }),
        ...(peerId && { peerId }),
        by,
        sentence: message(
          appendsDetail && params.detail !== '' ? `issue.${wordedAs}.detail` : `issue.${wordedAs}`,
          params,
        ),
        cause: `cause.${wordedAs}`,
        advice: `advice.${wordedAs}`,
        ...(limit && value !== undefined && { measure: { value, limit: limit.value, unit: limit.unit } }),
        ...(definition.isEffect && { isEffect: true }),
        ...(definition.isStated && { isStated: true }),
        ...(definition.isVague && { isVague: true }),
        ...(definition.concernsSpace && { concernsSpace: true }),
        ...((stopsWrites || isHeld) && { stopsWrites: true }),
        ...((definition.stops === 'some' || stops === 'some') && { stopsSomeWrites: true }),
      })
    }
  }
  return [...found.values()]
}

export const engineIssues = ({ groupState }: { readonly groupState: GroupState }): HealthIssue[] =>
  readingsAsIssues(groupState, false)

/** The most layouts that a summary lists. */
const LAYOUTS_MAX = 4

export const engineLayouts = (groupState: GroupState): LocalizedMessage[] =>
  readingsAsIssues(groupState, true)
    .slice(0, LAYOUTS_MAX)
    .map((each) => each.sentence)

/** Gives a shared issue the cause and advice of the engine's finding, or else the engine's fixed advice. */
function withEngineDiagnosis(
  issue: HealthIssue,
  issues: readonly HealthIssue[],
  rules: NonNullable<Thresholds['engineRules']>,
): HealthIssue {
  const explaining = Object.keys(rules).filter((code) => rules[code]?.explains?.includes(issue.code))
  // The key of a finding's cause names the rule that words it.
  const finding = issues.find(
    ({ code, cause, nodeId }) =>
      explaining.some((each) => each === code || `cause.${each}` === cause) &&
      (nodeId === undefined || (issue.nodeId ?? nodeId) === nodeId),
  )
  if (finding !== undefined)
    return { ...issue, cause: finding.cause, advice: withoutManagerName(finding.advice), explainedBy: finding.key }
  const fixed = explaining.find(
    (code) => rules[code]?.kind === 'advice' && (rules[code].forCause ?? issue.cause) === issue.cause,
  )
  return fixed === undefined ? issue : { ...issue, advice: `advice.${fixed}` }
}

/**
 * Drops the shared issues that an engine rule replaces. An engine's warning about a member also supersedes
 * `cannot-take-over` for it.
 */
export function withoutSupersededIssues(
  issues: readonly HealthIssue[],
  { engineRules = {} }: Thresholds,
): readonly HealthIssue[] {
  const hasEngineWarning = (nodeId: string | undefined): boolean =>
    issues.some((each) => isEngineRule(each.code) && each.severity !== 'info' && each.nodeId === nodeId)
  const excusing = issues.filter(({ code }) => engineRules[code]?.excuses)
  const isExcused = ({ code, nodeId }: HealthIssue): boolean =>
    excusing.some((each) => each.nodeId === nodeId && engineRules[each.code]?.excuses?.includes(code))
  return issues
    .filter((issue) => !isExcused(issue))
    .filter(({ code, nodeId }) =>
      code === 'cannot-take-over'
        ? !hasEngineWarning(nodeId)
        : !Object.values(engineRules).some(({ replaces }) => replaces === code),
    )
    .map((issue, _at, left) => withEngineDiagnosis(issue, left, engineRules))
}
