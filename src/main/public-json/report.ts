/** The report of a period, as `quorate report --json` and the HTTP API return it. */
import type { Span } from '#contract/availability'
import type { Report } from '#contract/report/gather'
import { fail, ok, parseTime, type Result } from '#core/base'
import { formatInEnglish } from '#console/engines/messages'
import { publicFinding, publicUnchecked } from './readiness'
import { publicIncident, publicRun, type NameOf } from './records'

export function parsePeriod(since: string, until: string | undefined, nowMs: number): Result<Span> {
  const clock = { nowMs, direction: 'past' } as const
  const [from, to] = [parseTime(since, clock), until === undefined ? ok(nowMs) : parseTime(until, clock)]
  if (!from.ok) return from
  if (!to.ok) return to
  const period = { fromMs: Math.max(0, Math.round(from.value)), toMs: Math.min(nowMs, Math.round(to.value)) }
  return period.fromMs < period.toMs ? ok(period) : fail('usage', 'The period ends before it begins.')
}

export const publicReport = ({ clusters, ...period }: Report, nameOf: NameOf) => ({
  ...period,
  clusters: clusters.map((cluster) => ({
    ...cluster,
    incidents: cluster.incidents.map((each) => publicIncident(each, nameOf)),
    lostWrites: cluster.lostWrites.map((each) => ({ ...each, sentence: formatInEnglish(each.sentence) })),
    operations: cluster.operations.map(publicRun),
    findings: cluster.findings.map(publicFinding),
    unchecked: cluster.unchecked.map(publicUnchecked),
  })),
})
