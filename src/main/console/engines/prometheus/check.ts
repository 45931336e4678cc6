/** Checks which metrics a Prometheus server has for each member. */
import type { Metric } from '#contract/history'
import type { PrometheusMemberMatch, PrometheusCode } from '#contract/prometheus'
import { ok, type Result } from '#core/base'
import type { PrometheusMetric } from '../prometheus-series'
import { LIMITS } from './limits'
import { rowsForMember, valuesByTime } from './members'
import { identityQuery, presenceQuery, type QueryScope } from './queries'
import type { Row, Rows, PrometheusClient } from './client'

const INSTANCES_MAX = 5
/** The step at which the last day is searched for different targets with the same member name. */
const FINE_STEP_MS = 120_000

export async function checkMemberCoverage(
  server: Pick<PrometheusClient, 'queryRange'>,
  scope: QueryScope,
  nowMs: number,
): Promise<Result<readonly PrometheusMemberMatch[], PrometheusCode>> {
  const { checkBackMs, checkStepMs: dayMs } = LIMITS
  const {
    exported: { metrics, lag },
    members,
  } = scope
  const days = await server.queryRange(identityQuery(scope, dayMs), nowMs - checkBackMs, nowMs, dayMs)
  if (!days.ok) return days
  const timesOf = (rows: readonly Row[]): number[] => [...valuesByTime(rows).keys()]
  // The last day with any data: Prometheus may have stopped scraping long ago.
  const lastMs = timesOf(days.value).reduce((last, atMs) => Math.max(last, atMs), nowMs - checkBackMs)
  const all = [...Object.entries(metrics), ...(lag ? [[lag.figure, { metric: lag.behind }]] : [])] as (readonly [
    Metric,
    PrometheusMetric,
  ])[]
  const responses = await Promise.all([
    server.queryRange(identityQuery(scope), lastMs - dayMs, lastMs, FINE_STEP_MS),
    ...all.map(([, figure]) => server.queryRange(presenceQuery(figure, scope, dayMs), lastMs, lastMs, dayMs)),
  ])
  const failed = responses.find((each) => !each.ok)
  if (failed?.ok === false) return failed
  const [lastDay, ...present] = responses
  return ok(
    members.map((member) => {
      const own = (rows: Rows | undefined): readonly Row[] =>
        rows?.ok === true ? rowsForMember(member, rows.value, scope) : []
      const times = timesOf([...own(days), ...own(lastDay)])
      return {
        name: member.name,
        instances: [
          ...new Set(own(days).map(({ labels: { instance = '' } }) => instance.slice(0, LIMITS.textCharactersMax))),
        ].slice(0, INSTANCES_MAX),
        isAmbiguous: [...valuesByTime(own(lastDay)).values()].includes(null),
        sinceMs: times.length === 0 ? null : times.reduce((first, atMs) => Math.min(first, atMs)),
        metrics: all.flatMap(([metric], i) => (own(present[i]).length > 0 ? [metric] : [])),
      }
    }),
  )
}
