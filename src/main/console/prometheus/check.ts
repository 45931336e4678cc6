/** What a Prometheus holds of each member. */
import type { Metric } from '../../../contract/history'
import type { MemberFound, PrometheusCode } from '../../../contract/prometheus'
import { ok, type Result } from '../../../core/base'
import type { ExportedFigure } from '../engines/exported'
import { LIMITS } from './limits'
import { rowsOf, valuesOf } from './members'
import { identityQuery, presenceQuery, type Subject } from './queries'
import type { Row, Rows, Server } from './server'

const INSTANCES_MAX = 5
/** The step at which the last day is searched for namesakes. */
const CLOSE_STEP_MS = 120_000

export async function check(
  server: Pick<Server, 'range'>,
  subject: Subject,
  nowMs: number,
): Promise<Result<readonly MemberFound[], PrometheusCode>> {
  const { checkBackMs, checkStepMs: dayMs } = LIMITS
  const {
    exported: { figures, lag },
    members,
  } = subject
  const days = await server.range(identityQuery(subject, dayMs), nowMs - checkBackMs, nowMs, dayMs)
  if (!days.ok) return days
  const timesOf = (rows: readonly Row[]): number[] => [...valuesOf(rows).keys()]
  // The last day on which it had anything: Prometheus may have stopped collecting long ago.
  const lastMs = timesOf(days.value).reduce((last, atMs) => Math.max(last, atMs), nowMs - checkBackMs)
  const all = [...Object.entries(figures), ...(lag ? [[lag.figure, { metric: lag.behind }]] : [])] as (readonly [
    Metric,
    ExportedFigure,
  ])[]
  const answers = await Promise.all([
    server.range(identityQuery(subject), lastMs - dayMs, lastMs, CLOSE_STEP_MS),
    ...all.map(([, figure]) => server.range(presenceQuery(figure, subject, dayMs), lastMs, lastMs, dayMs)),
  ])
  const failed = answers.find((each) => !each.ok)
  if (failed?.ok === false) return failed
  const [close, ...present] = answers
  return ok(
    members.map((member) => {
      const own = (rows: Rows | undefined): readonly Row[] =>
        rows?.ok === true ? rowsOf(member, rows.value, subject) : []
      const times = timesOf([...own(days), ...own(close)])
      return {
        name: member.name,
        instances: [
          ...new Set(own(days).map(({ labels: { instance = '' } }) => instance.slice(0, LIMITS.textCharactersMax))),
        ].slice(0, INSTANCES_MAX),
        isAmbiguous: [...valuesOf(own(close)).values()].includes(null),
        sinceMs: times.length === 0 ? null : times.reduce((first, atMs) => Math.min(first, atMs)),
        metrics: all.flatMap(([metric], i) => (own(present[i]).length > 0 ? [metric] : [])),
      }
    }),
  )
}
