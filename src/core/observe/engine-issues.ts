/**
 * Issues by the rules that an engine brings: its members report readings, and the rule says from which value a reading
 * is an issue.
 */
import type { NodeObservation, Reading } from '../observation'
import { listed, sentence } from './sentence'
import { nameOf, type Survey } from './survey'
import type { EngineLimit, HealthIssue, LimitUnit, Sentence, Thresholds } from './types'
import { bytesInWords } from './words'

export const isEngineRule = (code: string): boolean => code.includes('.')

function breaks({ value }: Reading, { limit }: EngineLimit): boolean {
  if (limit === null) return true
  return value !== undefined && (limit.isLower === true ? value < limit.value : value > limit.value)
}

/** The readings of one member that are issues, each with its rule. */
export function brokenRules(
  { readings = [] }: NodeObservation,
  { engineRules }: Thresholds,
): readonly (readonly [Reading, EngineLimit])[] {
  return readings.flatMap((reading) => {
    const rule = engineRules?.[reading.rule]
    return rule !== undefined && breaks(reading, rule) ? [[reading, rule] as const] : []
  })
}

/** Durations stay numbers, because each language has its own words for them. */
function amount(name: 'value' | 'limit', value: number, unit: LimitUnit | undefined): Sentence['parameters'] {
  if (unit === 'ms') return { [`${name}Ms`]: Math.round(value) }
  return {
    [name]:
      unit === 'bytes'
        ? bytesInWords(value)
        : unit === 'share'
          ? `${Math.round(value * 100)} %`
          : Math.round(value * 10) / 10,
  }
}

function readingsAsIssues(survey: Survey, areLayouts: boolean): HealthIssue[] {
  const found = new Map<string, HealthIssue>()
  const answeringCount = survey.voices.filter((voice) => voice.answering).length
  for (const { id, name, answering, observation } of survey.voices) {
    for (const [reading, { severity, limit, isEffect, stopsWrites, stopsSomeWrites, isLayout = false }] of answering &&
    observation !== null
      ? brokenRules(observation, survey.thresholds)
      : []) {
      const { rule: code, value, about = id, subject = '', detail = '' } = reading
      if (isLayout !== areLayouts) continue
      // What others say of a member that is away follows from that, and its own issue says more.
      if (
        about !== null &&
        survey.byId.get(about)?.answering === false &&
        !(stopsWrites && survey.unobserved.has(about))
      )
        continue
      const key = [code, about ?? '', subject].join(':')
      const by = [...new Set(found.get(key)?.by).add(id)]
      const words = {
        name: about === null ? name : nameOf(survey, about),
        subject,
        detail,
        ...(value !== undefined && amount('value', value, limit?.unit)),
        ...(limit && amount('limit', limit.value, limit.unit)),
        reporters: listed(by.map((each) => ({ name: nameOf(survey, each) }))),
        reporting: by.length,
        answering: answeringCount,
      }
      found.set(key, {
        key,
        code,
        severity,
        clusterId: survey.moment.clusterId,
        ...(about !== null && { nodeId: about }),
        by,
        sentence: sentence(`issue.${code}`, words),
        cause: `cause.${code}`,
        advice: `advice.${code}`,
        ...(limit && value !== undefined && { measure: { value, limit: limit.value, unit: limit.unit } }),
        ...(isEffect && { isEffect }),
        ...(stopsWrites && { stopsWrites }),
        ...(stopsSomeWrites && { stopsSomeWrites }),
      })
    }
  }
  return [...found.values()]
}

export const engineIssues = ({ survey }: { readonly survey: Survey }): HealthIssue[] => readingsAsIssues(survey, false)

/** How many layouts a summary names. */
const LAYOUTS_MAX = 4

export const engineLayouts = (survey: Survey): Sentence[] =>
  readingsAsIssues(survey, true)
    .slice(0, LAYOUTS_MAX)
    .map((each) => each.sentence)

/**
 * Drops the shared issues for which the engine has words of its own. Its warning about a member says more than that the
 * member cannot take over.
 */
export function withoutExplained(
  issues: readonly HealthIssue[],
  { engineRules = {} }: Thresholds,
): readonly HealthIssue[] {
  const isWarnedOf = (nodeId: string | undefined): boolean =>
    issues.some((each) => isEngineRule(each.code) && each.severity !== 'info' && each.nodeId === nodeId)
  return issues.filter(({ code, nodeId }) =>
    code === 'cannot-take-over'
      ? !isWarnedOf(nodeId)
      : !Object.values(engineRules).some(({ replaces }) => replaces === code),
  )
}
