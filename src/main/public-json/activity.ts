/** The activity of a period, as `quorate activity`, the HTTP API and MCP read it (docs/reference/activity.md). */
import type { ActivityQuery, ActivityReport } from '#contract/activity'
import { activityFields, wordFinding } from '#contract/activity-fields'
import type { Span } from '#contract/availability'
import type { ConsoleContract } from '#contract/console'
import type { CallName, InputOf, OutputOf } from '#contract/define'
import { fail, filterByName, ok, parseTime, UNIT_MS, type Result } from '#core/base'
import { inEnglish } from './records'

const DEFAULT_PERIOD_MS = 15 * UNIT_MS.min

type Attempt = <Name extends CallName<ConsoleContract>>(
  name: Name,
  input: InputOf<ConsoleContract[Name]>,
) => Promise<Result<OutputOf<ConsoleContract[Name]>>>

export interface TypedPeriod {
  readonly since?: string | undefined
  readonly until?: string | undefined
}

export interface ReadReport {
  readonly report: ActivityReport
  /** False for a viewer's report. */
  readonly hasNames: boolean
}

/** A period ends now at the latest. */
export function periodOf({ since, until }: TypedPeriod, nowMs: number): Result<Span> {
  const timeOf = (typed: string | undefined, defaultMs: number): Result<number> =>
    typed === undefined ? ok(defaultMs) : parseTime(typed, { nowMs, direction: 'past' })
  const end = timeOf(until, nowMs)
  if (!end.ok) return end
  const toMs = Math.round(Math.min(end.value, nowMs))
  const start = timeOf(since, toMs - DEFAULT_PERIOD_MS)
  if (!start.ok) return start
  const fromMs = Math.max(0, Math.round(start.value))
  return fromMs < toMs
    ? ok({ fromMs, toMs })
    : fail('invalid-input', 'The period must begin before it ends, and in the past.', 'Specify an earlier start.')
}

async function nodeIdOf(attempt: Attempt, { clusterId, toMs }: ActivityQuery, member: string): Promise<Result<string>> {
  const moment = await attempt('history.moment', { clusterId, atMs: toMs })
  if (!moment.ok) return moment
  const { expected } = moment.value
  const [found] = filterByName(expected, member, ({ id, name, endpoint }) => [id, name, endpoint])
  if (found) return ok(found.id)
  const names = expected.map(({ name }) => name).join(', ')
  const hint = names === '' ? 'No member was recorded by then.' : `Name one of: ${names}.`
  return fail('invalid-input', `There is no member ${member} at the end of this period.`, hint)
}

/** A caller who may not read sessions gets the viewer's report. */
export async function readActivity(
  attempt: Attempt,
  query: ActivityQuery,
  { member, wantsNames = true }: { readonly member?: string | undefined; readonly wantsNames?: boolean },
): Promise<Result<ReadReport>> {
  const nodeId = member === undefined ? undefined : await nodeIdOf(attempt, query, member)
  if (nodeId?.ok === false) return nodeId
  const input = { ...query, ...(nodeId && { nodeId: nodeId.value }) }
  const named = wantsNames ? await attempt('activity.readNamed', input) : undefined
  const hasNames = named !== undefined && (named.ok || named.error.code !== 'forbidden')
  const read = hasNames ? named : await attempt('activity.read', input)
  return read.ok ? ok({ report: read.value, hasNames }) : read
}

export const isoClock = (atMs: number): string => new Date(atMs).toISOString()

export function publicActivity(cluster: string, { report, hasNames }: ReadReport): object {
  const { title, notes } = activityFields(report, isoClock)
  const findings = report.findings.map((each) => ({ ...each, text: wordFinding(each, report, isoClock).text }))
  return inEnglish({ cluster, hasNames, title, ...report, findings, notes }) as object
}
