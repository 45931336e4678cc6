/** A report for viewers. It lists what may stay, so that a new field is withheld until it is listed here. */
import type { ActivityFinding, ActivityReport } from '#contract/activity'

type FindingOf<Kind> = ActivityFinding extends infer Each
  ? Each extends { readonly kind: infer Own }
    ? Kind extends Own
      ? Each
      : never
    : never
  : never

const FINDING_FIELDS: { readonly [Kind in ActivityFinding['kind']]: readonly (keyof FindingOf<Kind>)[] } = {
  slow: ['holdup', 'nodeId', 'basis', 'latencyMs', 'usualMs', 'statements', 'share', 'standbyIds', 'fromMs', 'toMs'],
  lag: ['nodeId', 'atMs', 'value', 'unit', 'stage', 'issue'],
  follow: ['formerId', 'leaderId', 'outcome', 'afterMs'],
  failing: ['nodeId', 'sinceMs', 'errorsPerSecond'],
  read: ['nodeId', 'atMs', 'ageMs'],
  began: ['atMs'],
  ended: ['atMs'],
  metric: ['metric', 'title', 'unit', 'nodeId', 'now', 'before'],
}

function findingWithoutNames(finding: ActivityFinding): ActivityFinding {
  const kept: readonly string[] = ['kind', ...FINDING_FIELDS[finding.kind]]
  return Object.fromEntries(Object.entries(finding).filter(([field]) => kept.includes(field))) as ActivityFinding
}

export function withoutNames(report: ActivityReport): ActivityReport {
  const { period, before, observedMs, members, writesPerSecond, latencyMs, verdict, lacks, series } = report
  return {
    period,
    before,
    observedMs,
    members,
    writesPerSecond,
    latencyMs,
    verdict,
    findings: report.findings.map(findingWithoutNames),
    clients: null,
    lacks,
    ...(series && { series }),
  }
}
