/** `quorate activity`: whether writes were slow in a period, what they waited for, and who wrote. */
import { Option, type Command } from 'commander'
import type { ActivityReport, ClientRow } from '#contract/activity'
import {
  activityFields,
  ALSO_IN_PERIOD,
  lagText,
  latencyText,
  periodLatencyText,
  rateText,
  WAIT_LABELS,
  writingText,
  type WordedFinding,
} from '#contract/activity-fields'
import { blockedMember, explainingIncident } from '#contract/activity-periods'
import type { Span } from '#contract/availability'
import { partIn } from '#contract/incident-groups'
import { causeLine } from '#contract/judgement-fields'
import { PEAK_FIGURES, type PeakFigure } from '#contract/peaks'
import { commandLine } from '#contract/receivers'
import { endableBlocker } from '#contract/sessions'
import { english, oneLine } from '#core/base'
import { WAITS } from '#core/observation'
import { formatInEnglish } from '#console/engines/messages'
import { periodOf, publicActivity, readActivity, type ReadReport, type TypedPeriod } from '../public-json/activity'
import { isFitted, paint } from '../terminal/screen'
import { wrapped } from '../terminal/wrap'
import { incidentsBetween } from './alerts/find-incident'
import { columnLines, tableLines } from './columns'
import type { Calls, Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { briefTime } from './local-time'
import { abort, must, printed, type Outcome } from './outcome'
import { pasteable } from './pasteable'
import { showPeaks } from './peaks'
import { clockOf } from './running-console'

/** In a terminal. */
const ROWS_MAX = 20
/** The fewest active sessions that one decimal shows. */
const SESSIONS_MIN = 0.05

const nameOf = ({ members }: ActivityReport, nodeId: string): string =>
  members.find(({ id }) => id === nodeId)?.name ?? nodeId

const findingLines = ({ text, statement }: WordedFinding, indent: string): string[] => [
  ...wrapped(indent + oneLine(text.en), indent.length + 2),
  ...(statement === undefined ? [] : wrapped(`${indent}  ${paint('faint', oneLine(statement))}`, indent.length + 2)),
]

function lagPeak(report: ActivityReport): string[] {
  const peaks = (report.series?.lag ?? []).flatMap(({ points, estimated, ...series }) =>
    points.flatMap((value, at) => (value === null ? [] : { ...series, value, isEstimate: estimated?.includes(at) })),
  )
  const [peak] = peaks.sort((one, other) => other.value - one.value)
  if (peak === undefined) return ['unknown']
  return [
    english(lagText(peak.value, peak.unit, peak.isEstimate)),
    peak.value > 0 ? `${nameOf(report, peak.nodeId)} at the peak` : '',
  ]
}

function figureLines(report: ActivityReport): string[] {
  const { writesPerSecond: writes, latencyMs: latency, verdict } = report
  const before = (value: number | null, format: (value: number) => string): string =>
    value === null ? '' : `${format(value)} before`
  const formatLatency = (ms: number): string => latencyText(ms, latency.basis).en
  const withoutLatency = verdict === 'usual' ? 'too short for a poll to catch' : 'unknown'
  return columnLines([
    ['Client writes', writes.now === null ? 'unknown' : rateText(writes.now), before(writes.before, rateText)],
    ['Write latency', periodLatencyText(report)?.en ?? withoutLatency, before(latency.before, formatLatency)],
    ['Replication lag', ...lagPeak(report)],
  ])
}

/** "21.3, mostly lock". */
function sessionsText({ active }: ClientRow): string {
  const total = WAITS.reduce((sum, wait) => sum + (active[wait] ?? 0), 0)
  const main = WAITS.find((wait) => total >= SESSIONS_MIN && (active[wait] ?? 0) > total / 2)
  return total.toFixed(1) + (main ? `, mostly ${WAIT_LABELS[main].en.toLowerCase()}` : '')
}

function clientLines(report: ActivityReport): string[] {
  const clients = report.clients ?? []
  const shown = isFitted() ? clients.slice(0, ROWS_MAX) : clients
  const rows = shown.map((each) => [
    each.application || (each.user ? '-' : '(others)'),
    each.user || '-',
    each.addresses.join(', ') || '-',
    nameOf(report, each.nodeId),
    sessionsText(each),
    each.blocks > 0 ? String(each.blocks) : '-',
    writingText(each, briefTime).en,
  ])
  const headings = ['APPLICATION', 'USER', 'FROM', 'MEMBER', 'ACTIVE SESSIONS', 'BLOCKS', 'WRITING']
  const more = clients.length > shown.length ? [`… and ${clients.length - shown.length} more; --wide lists them`] : []
  return rows.length === 0 ? [] : [...tableLines([headings, ...rows], ['FROM', 'BLOCKS']), ...more]
}

/** The history keeps no session, so the member is asked for its blocker. Without a console, that fails. */
async function terminateLines(
  { attempt }: Pick<Context, 'attempt'>,
  { clusterId, name }: { readonly clusterId: string; readonly name: string },
  member: ActivityReport['members'][number] | undefined,
): Promise<string[]> {
  const sessions = member && (await attempt('sessions.read', { clusterId, nodeId: member.id }))
  const head = sessions?.ok && endableBlocker(sessions.value)
  if (!head) return []
  const who = [head.id, head.application && `(${head.application})`].filter(Boolean).join(' ')
  const role = sessions.value.blocking[1]?.isInferred ? 'likely blocker' : 'blocker'
  const plan = commandLine(['quorate', 'plan', name, 'terminate', member?.name ?? '', '--session', head.ref])
  return wrapped(`To terminate the ${role}, session ${oneLine(who)}: ${pasteable(plan)}`, 2)
}

async function causeLines(calls: Calls, clusterId: string, period: Span): Promise<string[]> {
  const incidents = await incidentsBetween(calls, clusterId, period.fromMs, period.toMs)
  const incident = explainingIncident(
    incidents.map((each) => partIn(each, clusterId)),
    period,
  )
  if (incident === undefined) return []
  const evidence = await calls.attempt('incidents.evidence', { incidentId: incident.id })
  return wrapped(oneLine(causeLine(incident.judgement, evidence.ok ? evidence.value : null, formatInEnglish)), 2)
}

function formatActivity(cluster: string, { report, hasNames }: ReadReport, step: readonly string[]): string {
  const { title, lead, also, notes } = activityFields(report, briefTime)
  const { fromMs, toMs } = report.period
  const paragraphs = [
    [
      oneLine(`${cluster}, ${briefTime(fromMs)} to ${briefTime(toMs)}`),
      paint('strong', title.en),
      ...(lead ? findingLines(lead, '') : []),
      ...step,
    ],
    figureLines(report),
    also.length === 0 ? [] : [`${ALSO_IN_PERIOD.en}:`, ...also.flatMap((each) => findingLines(each, '  '))],
    clientLines(report),
    [...notes.map(({ en }) => oneLine(en)), ...(hasNames ? [] : ['Only operators see clients and statements.'])],
  ]
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n'))).join('\n\n')
}

async function showActivity(
  context: Context<TypedPeriod & { readonly sort?: PeakFigure }>,
  cluster?: string,
  member?: string,
): Promise<Outcome> {
  must(periodOf(context.flags, Date.now()))
  if (cluster !== undefined && context.flags.sort !== undefined)
    abort('usage', '--sort orders all clusters, so it cannot be used with one.', 'Omit the cluster, or --sort.')
  const { clusterId, nameOf: clusterName } = await context.scope()
  const nowMs = (await clockOf((await context.connect()).client))()
  const period = must(periodOf(context.flags, nowMs))
  if (cluster === undefined) return showPeaks(context, period, context.flags.sort ?? 'lag')
  const query = { clusterId: clusterId ?? '', ...period, range: period, series: true }
  const read = must(await readActivity(context.attempt, query, { member }))
  const name = clusterName(clusterId) ?? cluster
  const step = await terminateLines(context, { clusterId: query.clusterId, name }, blockedMember(read.report, nowMs))
  const cause = await causeLines(context, query.clusterId, period)
  return printed(formatActivity(name, read, [...cause, ...step]), EXIT.ok, publicActivity(name, read))
}

export const activityCommand = (): Command =>
  defineCommand({
    name: 'activity',
    description: 'show whether writes were slow, what they waited for, and who wrote',
    console: 'history',
    run: showActivity,
  })
    .argument('[cluster]', 'name or id of the cluster; default: the peaks of all clusters')
    .argument('[member]', 'id, name or address of a member; default: all')
    .option('--since <time>', 'start time: 5m, 03:12 or "2030-01-31 13:00" (default: 15 minutes before the end)')
    .option('--until <time>', 'end time (default: now)')
    .addOption(
      new Option('--sort <figure>', 'without a cluster: the peak to sort by (default: lag)').choices(PEAK_FIGURES),
    )
    .addHelpText(
      'after',
      `
The period is compared with the time before it. The exit code is 0 also if writes were slow.

Examples:
  $ quorate activity --since 1h
  $ quorate activity orders
  $ quorate activity orders --since 10:42 --until 10:48
  $ quorate activity orders pg2 --since 2h --json`,
    )
