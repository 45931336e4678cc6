/** `quorate logs`: the logs of a cluster's members and its store, merged by time. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Command, Option } from 'commander'
import { entryText, LOG_LIMITS, nextSinceMs, type LogPage } from '#contract/logs'
import { commandLine } from '#contract/receivers'
import { ok, oneLine, parseTime, toPublicJson, type Result } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { JSON_VERSION } from '../public-json/version'
import { output } from '../terminal/output'
import { localTime } from './alerts/history-access'
import { EXIT } from './exit-codes'
import { findCluster } from './find-cluster'
import { dataOption, jsonOption } from './flags'
import { withConsole } from './managed/managed-clusters'
import { failed, type Finish, type Outcome } from './outcome'
import { parseInteger } from './parse-values'
import { clockOf } from './running-console'
import type { Watcher } from './watch'

interface Flags {
  readonly data: string
  readonly since?: string
  readonly until?: string
  readonly grep?: string
  readonly limit: string
  readonly follow?: boolean
  readonly json?: boolean
}

const DEFAULT_RANGE_MS = 3_600_000

function formatEntries({ entries, sources }: LogPage): string {
  const width = Math.max(...sources.map(({ member }) => member.length))
  return entries
    .map((entry) => {
      const { atMs, isTimeEstimated, member, program, severity, detail } = entry
      const time = `${localTime(atMs)}${isTimeEstimated ? ' ~  ' : new Date(atMs).toISOString().slice(19, 23)}`
      const cells = [time, member.padEnd(width), program.padEnd(8), (severity ?? '-').padEnd(7), entryText(entry)]
      return `${oneLine(cells.join('  '))}\n${detail && `${detail.replace(/^/gm, '    ')}\n`}`
    })
    .join('')
}

/** One line for each kind of gap, with the members that have it. */
function notesOf({ sources }: LogPage, cluster: string): string[] {
  const members = new Map<string, Set<string>>()
  for (const { member, clusterId, kind, problem, isTruncated } of sources) {
    const hint = problem?.hint?.replace('CLUSTER', () =>
      commandLine([clusterId === sources[0]?.clusterId ? cluster : clusterId]),
    )
    const note = problem
      ? `${kind === 'kernel' ? 'No kernel messages. ' : ''}${problem.message} ${hint ?? ''}`.trim()
      : isTruncated && 'Older entries were left out. Read them with --until, or raise --limit.'
    if (note) members.set(note, (members.get(note) ?? new Set<string>()).add(member))
  }
  return [...members].map(([note, names]) => `${oneLine(`! ${[...names].join(', ')}: ${note}`)}\n`)
}

function exitCodeOf({ entries, sources }: LogPage): number {
  const codes = sources.filter(({ kind }) => kind !== 'kernel').map(({ problem }) => problem?.code)
  if (codes.includes(undefined) || entries.some(({ source }) => source !== 'kernel')) return EXIT.ok
  return codes.includes('unreachable') ? EXIT.unreachable : codes.includes('permission') ? EXIT.rejected : EXIT.failed
}

type Read = (sinceMs: number, signal: AbortSignal) => Promise<Result<LogPage>>

async function follow(
  read: Read,
  startMs: number,
  cluster: string,
  isJson: boolean,
  { out, stop }: Watcher,
): Promise<Outcome> {
  const seen = new Map<string, number>()
  let noted: string[] = []
  for (let sinceMs = startMs; ; await sleep(LOG_LIMITS.followMs, null, { signal: stop }).catch(() => null)) {
    const page = stop.aborted ? null : await read(sinceMs, stop)
    if (page === null || stop.aborted) return { exitCode: EXIT.ok }
    if (!page.ok) return failed(page.error)
    const entries = page.value.entries.filter(({ id }) => !seen.has(id))
    const notes = notesOf(page.value, cluster)
    output.err(notes.filter((note) => !noted.includes(note)).join(''))
    noted = notes
    if (isJson) for (const entry of entries) out(`${toPublicJson({ version: JSON_VERSION, ...entry }, 0)}\n`)
    else out(formatEntries({ ...page.value, entries }))
    // What the limit left out of the first page must not follow it.
    const isCut = page.value.sources.some(({ isTruncated }) => isTruncated)
    sinceMs = Math.min(
      page.value.atMs,
      Math.max(nextSinceMs(sinceMs, page.value), isCut ? (page.value.entries[0]?.atMs ?? 0) : 0),
    )
    // An estimated time moves with the file's, so such an entry can return much later.
    for (const { id, atMs, isTimeEstimated } of page.value.entries)
      seen.set(id, atMs + (isTimeEstimated ? DEFAULT_RANGE_MS : 5_000))
    for (const [id, expiresAtMs] of seen) if (expiresAtMs < sinceMs) seen.delete(id)
  }
}

async function showLogs(
  client: ConsoleClient,
  name: string,
  member: string | undefined,
  flags: Flags,
  watcher: () => Watcher,
): Promise<Outcome> {
  const nowMs = (await clockOf(client))()
  const timeOf = (text?: string) => (text === undefined ? ok(undefined) : parseTime(text, { nowMs, direction: 'past' }))
  const [since, until] = [timeOf(flags.since), timeOf(flags.until)]
  const limit = parseInteger(flags.limit, 1, LOG_LIMITS.entriesMax, 'number of entries')
  if (!since.ok) return failed(since.error)
  if (!until.ok) return failed(until.error)
  if (!limit.ok) return failed(limit.error)
  const clusters = await client.call('clusters.list', {})
  const cluster = clusters.ok ? findCluster(clusters.value, name) : clusters
  if (!cluster.ok) return failed(cluster.error)
  const startMs = since.value ?? Math.max(0, (until.value ?? nowMs) - DEFAULT_RANGE_MS)
  const query = {
    clusterId: cluster.value.id,
    ...(member !== undefined && { member }),
    ...(until.value !== undefined && { untilMs: until.value }),
    ...(flags.grep !== undefined && { grep: flags.grep }),
  }
  let reads = 0
  const read = (sinceMs: number, signal?: AbortSignal) =>
    client.call(
      'logs.read',
      { ...query, sinceMs, limit: reads++ === 0 ? limit.value : LOG_LIMITS.entriesMax },
      { timeoutMs: 2 * LOG_LIMITS.timeoutMs, ...(signal && { signal }) },
    )
  if (flags.follow) return follow(read, startMs, cluster.value.name, flags.json === true, watcher())
  const page = await read(startMs)
  if (!page.ok) return failed(page.error)
  const [exitCode, notes] = [exitCodeOf(page.value), notesOf(page.value, cluster.value.name)]
  if (exitCode === EXIT.ok && page.value.entries.length === 0)
    notes.push(
      `The logs that were read have no ${flags.grep ? 'matching ' : ''}entry in the range from ${localTime(startMs)}.\n`,
    )
  return { exitCode, stdout: formatEntries(page.value), stderr: notes.join(''), document: page.value }
}

export const logsCommand = (dataDirectory: string, watcher: () => Watcher, finish: Finish): Command =>
  new Command('logs')
    .description("print the logs of a cluster's members and its store, merged by time")
    .argument('<cluster>', 'name or id of a cluster')
    .argument('[member]', 'only this member')
    .option('--since <time>', 'from when: 5m, 03:12 or "2030-01-31 13:00" (default: an hour before the end)')
    .option('--until <time>', 'up to when (default: now)')
    .option('--grep <text>', 'only entries with this text, in any case')
    .option('--limit <count>', 'how many of the newest entries to print', String(LOG_LIMITS.entriesMax))
    .addOption(new Option('-f, --follow', 'keep printing new entries, until Ctrl-C').conflicts('until'))
    .addOption(jsonOption())
    .addOption(dataOption(dataDirectory))
    .addHelpText(
      'after',
      `
Passwords and literals are redacted, as a best effort. Standard error names what could not be read.

Examples:
  $ quorate logs orders --since 5m
  $ quorate logs orders pg1 --follow --grep checkpoint

Exit codes:
  0  at least one member's log was read
  2  usage error, or no such member
  3  none was read: unreachable
  ${EXIT.rejected}  none was read: no permission
  6  there is no such cluster or log`,
    )
    .action(async (name: string, member: string | undefined, flags: Flags) =>
      finish(
        await withConsole(flags.data, (client) => showLogs(client, name, member, flags, watcher), {
          isNeeded: true,
          isReadOnly: true,
        }),
      ),
    )
