/** `quorate incidents`, `quorate alerts` and `quorate events`: recorded history, newest first. */
import { Option, type Command } from 'commander'
import type { RecordedEvent } from '#contract/history'
import { parseDuration, parseTime } from '#core/base'
import { formatInEnglish } from '#console/engines/messages'
import { publicAlert, publicIncident } from '../../public-json/records'
import { verbatim } from '../../terminal/screen'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { briefTime, localTime } from '../local-time'
import { tableOutcome, abort, must, printed, type Outcome } from '../outcome'
import { bySeverity } from '../tones'
import { acknowledgeCommand } from './acknowledge'
import { incidentsSince, shownIdOf } from './find-incident'
import { clusterNamesOf, durationOf, startOf } from './format-incident'
import { noteCommand, reportCommand } from './handover'
import { receiversCommand } from './receivers'
import { exportCommand } from './recordings'
import { showIncidentCommand } from './show-incident'
import { silenceCommands } from './silences'

const PAGE_ROWS = 1_000
const EVENTS_LISTED_MAX = 50_000

interface Flags {
  readonly since: string
  readonly json?: boolean
  readonly csv?: boolean
}

interface List {
  readonly headings: readonly string[]
  readonly optional?: readonly string[]
  readonly rows: readonly (readonly string[])[]
  /** The rows for JSON output. */
  readonly entries: readonly object[]
  readonly truncated: boolean
}
export type ListReader = (context: Context, fromMs: number) => Promise<List>

const readIncidents: ListReader = async (context, fromMs) => {
  const { clusterId, nameOf } = await context.scope()
  const { incidents, isAwaiting, truncated } = await incidentsSince(context, clusterId, fromMs)
  const entries = incidents.map((incident) => publicIncident(incident, nameOf))
  const rows = incidents.map((each) => [
    shownIdOf(each),
    startOf(each),
    clusterNamesOf(each, nameOf),
    bySeverity(each.judgement.severity),
    `${durationOf(each)}${isAwaiting(each) ? ', unacknowledged' : ''}`,
    each.judgement.cause?.kind ?? 'unknown',
    formatInEnglish(each.judgement.title) + (each.reconstructed ? ' (reconstructed)' : ''),
  ])
  return {
    headings: ['ID', 'SINCE', 'CLUSTER', 'SEVERITY', 'DURATION', 'CAUSE', 'TITLE'],
    optional: ['CAUSE'],
    rows,
    entries,
    truncated,
  }
}

const readAlerts: ListReader = async ({ call, scope }, fromMs) => {
  const { clusterId, nameOf } = await scope()
  const listed = await call('health.list', { clusterId, resolvedSinceMs: fromMs, limit: PAGE_ROWS })
  const entries = listed
    .map((alert) => publicAlert(alert, nameOf(alert.clusterId)))
    .sort((one, other) => other.sinceMs - one.sinceMs)
  const rows = entries.map(
    ({ sinceMs, cluster, phase, silencedUntilMs, severity, code, sentence, acknowledged, isNoLongerObserved }) => [
      briefTime(sinceMs),
      cluster ?? '',
      isNoLongerObserved ? 'no longer observed' : phase !== 'resolved' && silencedUntilMs !== null ? 'silenced' : phase,
      bySeverity(severity),
      code,
      acknowledged?.by === undefined ? sentence : `${sentence} Acknowledged by ${acknowledged.by}.`,
    ],
  )
  return {
    headings: ['SINCE', 'CLUSTER', 'STATE', 'SEVERITY', 'RULE', 'SUMMARY'],
    optional: ['RULE'],
    rows,
    entries,
    truncated: entries.length === PAGE_ROWS,
  }
}

/** These events repeat the message of their alert, so a prefix distinguishes them. */
const ALERT_EVENT_PREFIXES = new Map([
  ['alert-escalated', 'Escalated: '],
  ['alert-resolved', 'Resolved: '],
  ['alert-closed', 'No longer observed: '],
  ['alert-acknowledged', 'Acknowledged: '],
  ['alert-silenced', 'Silenced: '],
  ['alert-unsilenced', 'No longer silenced: '],
])

const ALL_EVENTS = { nodeIds: [], kinds: [], severities: [], text: '', toMs: null }

async function exportEvents({ call, scope }: Context, fromMs: number): Promise<Outcome> {
  const { clusterId } = await scope()
  const filter = { ...ALL_EVENTS, clusterId, fromMs }
  const exported = await call('history.exportEvents', { filter, format: 'csv' })
  const { text, rows, truncated } = exported
  const stderr = truncated ? `Only the newest ${rows} are listed.\n` : ''
  return { ...printed(verbatim(text.replaceAll('\r\n', '\n')), EXIT.ok, {}), stderr }
}

const readEvents: ListReader = async ({ call, scope }, fromMs) => {
  const { clusterId, nameOf } = await scope()
  const filter = { ...ALL_EVENTS, clusterId, fromMs }
  const found: RecordedEvent[] = []
  let truncated = true
  for (let requested = 0; truncated && requested < EVENTS_LISTED_MAX; requested += PAGE_ROWS) {
    const page = await call('history.events', { filter, beforeId: found.at(-1)?.id ?? null, limit: PAGE_ROWS })
    found.push(...page.events)
    truncated = page.more
  }
  const entries = found.map((event) => ({
    ...event,
    cluster: nameOf(event.clusterId),
    sentence: (ALERT_EVENT_PREFIXES.get(event.kind) ?? '') + formatInEnglish(event.sentence),
  }))
  const rows = entries.map(({ atMs, cluster, severity, kind, sentence }) => [
    briefTime(atMs),
    cluster ?? '-',
    bySeverity(severity),
    kind,
    sentence,
  ])
  return { headings: ['TIME', 'CLUSTER', 'SEVERITY', 'KIND', 'SUMMARY'], optional: ['KIND'], rows, entries, truncated }
}

export async function listSince(name: string, read: ListReader, context: Context<Flags>): Promise<Outcome> {
  const { since, json, csv } = context.flags
  const nowMs = Date.now()
  const start = must(parseTime(since, { nowMs, direction: 'past' }))
  if (start > nowMs)
    return abort('usage', `${localTime(start)} is in the future.`, 'Specify a past time or a duration for --since.')
  if (csv) return exportEvents(context, start)
  const period = parseDuration(since).ok ? `in the last ${since}` : `since ${localTime(start)}`
  const { headings, optional, rows, entries, truncated } = await read(context, start)
  const { isLive } = await context.scope()
  const notes = [
    ...(isLive ? [] : ['No console is running. This data was recorded before the console stopped.']),
    ...(truncated ? [`Only the newest ${rows.length} are listed.`] : []),
  ]
  return {
    ...tableOutcome(headings, rows, `No ${name} ${period}.`, { [name]: entries, truncated, isLive }, optional),
    stderr: json ? '' : notes.map((note) => `${note}\n`).join(''),
  }
}

const listCommand = (name: string, description: string, read: ListReader): Command =>
  defineCommand({
    name,
    description,
    console: 'history',
    run: (context: Context<Flags>) => listSince(name, read, context),
  })
    .argument('[cluster]', 'cluster name or id (default: all clusters)')
    .option(
      '--since <time>',
      'start of the period: a duration (30m, 2h, 7d) or a time (10:00, "2030-01-31 13:00")',
      '24h',
    )
    .addHelpText(
      'after',
      `
The newest are listed first. If no console is running, this command reads the data directory; no cluster is started.

Examples:
  $ quorate ${name}
  $ quorate ${name} orders --since 2h --json
${EXIT_CODES_HELP}`,
    )

export function alertsCommand(): Command {
  const command = listCommand('alerts', 'list and silence alerts, and manage their receivers', readAlerts)
  for (const each of [...silenceCommands(), receiversCommand()]) command.addCommand(each)
  return command
}

const listIncidents = (context: Context<Flags>): Promise<Outcome> => listSince('incidents', readIncidents, context)

export const incidentsCommand = (): Command =>
  listCommand('incidents', 'list incidents, with their cause and impact', readIncidents)
    .addCommand(showIncidentCommand())
    .addCommand(acknowledgeCommand())
    .addCommand(noteCommand(listIncidents))
    .addCommand(reportCommand(listIncidents))
    .addCommand(exportCommand(listIncidents))

export const eventsCommand = (): Command =>
  listCommand('events', 'list elections, failures, faults and changes', readEvents).addOption(
    new Option('--csv', "print CSV, in the same format as the app's export").conflicts('json'),
  )
