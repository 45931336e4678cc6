/** `quorate incidents`, `quorate alerts` and `quorate events`: what was recorded, newest first. */
import type { Command } from 'commander'
import { membersOf, type AlertState } from '../../../contract/health'
import type { RecordedEvent } from '../../../contract/history'
import { INCIDENTS_LISTED_MAX } from '../../../contract/incidents'
import { ok, type Result } from '../../../core/base'
import { durationInWords } from '../../../core/observe'
import { inWords } from '../../console/words'
import { EXIT_CODES_HELP } from '../exit-codes'
import type { Finish } from '../fault-command'
import type { Outcome } from '../outcome'
import { parseSpan } from '../quantities'
import { receiversCommand } from './receivers'
import { localTime, onRecords, recordsCommand, table, wordsOfKey, type Records } from './records'
import { publicIncident, showCommand } from './show'
import { silenceCommands } from './silences'

const PAGE_ROWS = 1_000
const EVENTS_LISTED_MAX = 50_000

interface Given {
  readonly since: string
  readonly json?: boolean
}

interface List {
  readonly headings: readonly string[]
  readonly rows: readonly (readonly string[])[]
  /** The same for programs. */
  readonly entries: readonly object[]
  readonly truncated: boolean
}
type Read = (records: Records, fromMs: number) => Promise<Result<List>>

const incidents: Read = async ({ client, clusterId, nameOf }, fromMs) => {
  const listed = await client.call('incidents.list', { clusterId, fromMs, toMs: null, limit: INCIDENTS_LISTED_MAX })
  if (!listed.ok) return listed
  const entries = listed.value.map((incident) => publicIncident(incident, nameOf))
  const rows = entries.map(({ id, sinceMs, untilMs, isSilenced, cluster, what }) => [
    localTime(sinceMs),
    cluster ?? '',
    untilMs !== null ? durationInWords(untilMs - sinceMs) : isSilenced ? 'open, silenced' : 'open',
    id,
    what,
  ])
  return ok({
    headings: ['SINCE', 'CLUSTER', 'LASTED', 'ID', 'WHAT'],
    rows,
    entries,
    truncated: entries.length === INCIDENTS_LISTED_MAX,
  })
}

function publicAlert(alert: AlertState, cluster: string | null) {
  const {
    id,
    clusterId,
    code,
    severity,
    phase,
    nodeId,
    peerId,
    sinceMs,
    firedAtMs,
    resolvedAtMs,
    by,
    acknowledged,
    silencedUntilMs,
  } = alert
  return {
    id,
    clusterId,
    cluster,
    code,
    severity,
    phase,
    nodeId,
    peerId,
    members: membersOf(alert),
    sinceMs,
    firedAtMs,
    resolvedAtMs,
    by,
    sentence: inWords(alert.sentence),
    cause: wordsOfKey(alert.cause),
    advice: wordsOfKey(alert.advice),
    acknowledged,
    silencedUntilMs,
  }
}

const alerts: Read = async ({ client, clusterId, nameOf }, fromMs) => {
  const listed = await client.call('health.list', { clusterId, resolvedSinceMs: fromMs, limit: PAGE_ROWS })
  if (!listed.ok) return listed
  const entries = listed.value
    .map((alert) => publicAlert(alert, nameOf(alert.clusterId)))
    .sort((one, other) => other.sinceMs - one.sinceMs)
  const rows = entries.map(({ sinceMs, cluster, phase, silencedUntilMs, severity, code, sentence }) => [
    localTime(sinceMs),
    cluster ?? '',
    phase !== 'resolved' && silencedUntilMs !== null ? 'silenced' : phase,
    severity,
    code,
    sentence,
  ])
  return ok({
    headings: ['SINCE', 'CLUSTER', 'STATE', 'SEVERITY', 'RULE', 'WHAT'],
    rows,
    entries,
    truncated: entries.length === PAGE_ROWS,
  })
}

/** These events repeat the words that their alert fired with. */
const OF_ALERT = new Map([
  ['alert-resolved', 'Resolved: '],
  ['alert-acknowledged', 'Acknowledged: '],
  ['alert-silenced', 'Silenced: '],
  ['alert-unsilenced', 'No longer silenced: '],
])

const events: Read = async ({ client, clusterId, nameOf }, fromMs) => {
  const filter = { clusterId, nodeIds: [], kinds: [], severities: [], text: '', fromMs, toMs: null }
  const found: RecordedEvent[] = []
  let truncated = true
  for (let asked = 0; truncated && asked < EVENTS_LISTED_MAX; asked += PAGE_ROWS) {
    const page = await client.call('history.events', { filter, beforeId: found.at(-1)?.id ?? null, limit: PAGE_ROWS })
    if (!page.ok) return page
    found.push(...page.value.events)
    truncated = page.value.more
  }
  const entries = found.map((event) => ({
    ...event,
    cluster: nameOf(event.clusterId),
    sentence: (OF_ALERT.get(event.kind) ?? '') + inWords(event.sentence),
  }))
  const rows = entries.map(({ atMs, cluster, severity, kind, sentence }) => [
    localTime(atMs),
    cluster ?? '-',
    severity,
    kind,
    sentence,
  ])
  return ok({ headings: ['TIME', 'CLUSTER', 'SEVERITY', 'KIND', 'WHAT'], rows, entries, truncated })
}

async function list(name: string, read: Read, { since, json }: Given, records: Records): Promise<Result<Outcome>> {
  const span = parseSpan(since)
  const listed = span.ok ? await read(records, Math.max(0, Date.now() - span.value)) : span
  if (!listed.ok) return listed
  const { headings, rows, entries, truncated } = listed.value
  const { isLive } = records
  const notes = [
    ...(isLive ? [] : ['No console runs: this is what was recorded until it stopped.']),
    ...(truncated ? [`Only the newest ${rows.length} are listed.`] : []),
  ]
  return ok({
    ...table(headings, rows, `No ${name} in the last ${since}.`, { [name]: entries, truncated, isLive }),
    stderr: json ? '' : notes.map((note) => `${note}\n`).join(''),
  })
}

export function listCommands(dataDirectory: string, finish: Finish): Command[] {
  const command = (name: string, description: string, read: Read): Command =>
    recordsCommand(name, description, dataDirectory)
      .argument('[cluster]', 'name or id; without it, all clusters')
      .option('--since <span>', 'how far back: 30m, 2h, 7d', '24h')
      .action(async (cluster: string | undefined, given: Given, own: Command) =>
        finish(await onRecords(own, cluster, (records) => list(name, read, given, records))),
      )
      .addHelpText(
        'after',
        `
Newest first. Without a running console the data folder is read; no cluster is started.

Examples:
  $ quorate ${name}
  $ quorate ${name} orders --since 2h --json
${EXIT_CODES_HELP}`,
      )
  const ofAlerts = command('alerts', 'list alerts; silence them, or send them to webhooks and commands', alerts)
  for (const each of [...silenceCommands(dataDirectory, finish), receiversCommand(dataDirectory, finish)])
    ofAlerts.addCommand(each)
  const ofIncidents = command('incidents', 'list disturbances: what happened, and what it cost', incidents).addCommand(
    showCommand(dataDirectory, finish),
  )
  return [ofIncidents, ofAlerts, command('events', 'list elections, failures, faults and changes', events)]
}
