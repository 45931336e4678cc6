/** Runs the detectors in the records of shared rules. */
import { CONSOLE, message } from './message-builders'
import { SHARED_RULES, type KnownRule } from './rules'
import type { Detector } from './rules/rule'
import type { HealthIssue, Thresholds } from './types'

interface About {
  readonly clusterId: string
  /** Absent for a host. */
  readonly nodeId?: string
  readonly name: string
}

/** Returns a function that finds the issues of one subject, by the rules that have this kind of detector. */
export function issueFinder<Subject>(
  detectorOf: (rule: KnownRule) => Detector<Subject> | undefined,
): (subject: Subject, about: About, thresholds: Thresholds) => HealthIssue[] {
  const rules = SHARED_RULES.flatMap((rule) => {
    const detect = detectorOf(rule)
    return detect ? { code: rule.code, unit: rule.limit?.unit, threshold: rule.limit?.threshold, detect } : []
  })
  return (subject, { clusterId, nodeId, name }, thresholds) => {
    const issues: HealthIssue[] = []
    for (const { code, unit, threshold, detect } of rules) {
      const limit = threshold === undefined ? Number.NaN : thresholds[threshold]
      const found = detect(subject, limit)
      if (found === null) continue
      const { severity = 'warning', cause, advice, value } = found
      issues.push({
        key: `${code}:${nodeId ?? name}`,
        severity,
        clusterId,
        ...(nodeId !== undefined && { nodeId }),
        by: [found.isSeenByConsole ? CONSOLE : (nodeId ?? name)],
        code,
        sentence: message(found.message, { name, ...found.parameters }),
        cause,
        advice,
        ...(unit && value !== undefined && { measure: { value, limit, unit } }),
      })
    }
    return issues
  }
}
