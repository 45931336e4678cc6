/** `quorate logs`: the logs of a cluster's members and its store, merged by time. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type Command, Option } from 'commander'
import {
  LOG_SEVERITIES,
  passesFilter,
  foldEntries,
  entryText,
  LOG_LIMITS,
  nextSinceMs,
  type LogPage,
  type LogSeverity,
  type LogFilter,
} from '#contract/logs'
import { ok, oneLine, parseTime, toPublicJson, type Result } from '#core/base'
import { JSON_VERSION } from '../public-json/version'
import { output } from '../terminal/output'
import { isFitted, verbatim, paint } from '../terminal/screen'
import { fitted, padded, widthOf } from '../terminal/wrap'
import { columnLines } from './columns'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { briefTime, localTime } from './local-time'
import { must, type Outcome } from './outcome'
import { parseInteger } from './parse-values'
import { clockOf } from './running-console'
import { bySeverity } from './tones'
import type { Watcher } from './watch'
import { pasteableHint } from './pasteable'

interface Flags {
  readonly data: string
  readonly since?: string
  readonly until?: string
  readonly grep?: string
  readonly level?: LogSeverity
  readonly kernel?: boolean
  readonly limit: string
  readonly follow?: boolean
  readonly json?: boolean
}

const DEFAULT_RANGE_MS = 3_600_000

/** JSON marks the unrelated lines instead of hiding them, and a search covers them. */
const filterOf = ({ level, kernel, json, grep }: Flags): LogFilter => ({
  level,
  showsUnrelated: kernel ?? json ?? grep !== undefined,
})

/** For a terminal: repetitions are folded, and messages wrap. */
function formatFolded({ entries }: LogPage): string {
  const rows = foldEntries(entries, { showsUnrelated: true }).flatMap(({ entry, repeats }) => {
    const { atMs, isTimeEstimated, member, program, severity, detail } = entry
    const last = repeats.at(-1)
    const count = last ? paint('strong', ` ${verbatim(`(×${repeats.length + 1}, until ${briefTime(last.atMs)})`)}`) : ''
    const level = severity === null || severity === 'info' ? '' : `${bySeverity(severity)}: `
    return [
      [briefTime(atMs) + (isTimeEstimated ? '~' : ''), member, program, level + entryText(entry) + count],
      ...detail
        .split('\n')
        .filter(Boolean)
        .map((line) => ['', '', '', paint('faint', line.trim())]),
    ]
  })
  return columnLines(rows)
    .map((line) => `${line}\n`)
    .join('')
}

function formatEntries(page: LogPage): string {
  if (isFitted()) return formatFolded(page)
  const { entries, sources } = page
  const width = Math.max(...sources.map(({ member }) => widthOf(member)))
  return entries
    .map((entry) => {
      const { atMs, isTimeEstimated, member, program, severity, detail } = entry
      const time = `${localTime(atMs)}${isTimeEstimated ? ' ~  ' : new Date(atMs).toISOString().slice(19, 23)}`
      const cells = [time, padded(member, width), program.padEnd(8), (severity ?? '-').padEnd(7), entryText(entry)]
      return `${oneLine(cells.join('  '))}\n${detail && `${detail.replace(/^/gm, '    ')}\n`}`
    })
    .join('')
}

/** One line for each kind of gap, with the members that have it. */
function notesOf({ sources }: LogPage): string[] {
  const members = new Map<string, Set<string>>()
  for (const { member, kind, problem, isTruncated } of sources) {
    const note = problem
      ? `${kind === 'kernel' ? 'No kernel messages. ' : ''}${problem.message} ${pasteableHint(problem.hint)}`.trim()
      : isTruncated && 'Older entries were left out. To see them, use --until or raise --limit.'
    if (note) members.set(note, (members.get(note) ?? new Set<string>()).add(member))
  }
  return [...members].map(([note, names]) => `${oneLine(`! ${[...names].join(', ')}: ${note}`)}\n`)
}

function exitCodeOf({ entries, sources }: LogPage): number {
  const codes = sources.filter(({ kind }) => kind !== 'kernel').map(({ problem }) => problem?.code)
  if (codes.includes(undefined) || entries.some(({ source }) => source !== 'kernel')) return EXIT.ok
  return codes.includes('unreachable') ? EXIT.unreachable : codes.includes('permission') ? EXIT.rejected : EXIT.failed
}

/** The end of a page, with at most `count` entries that pass the filter. */
function newest(page: LogPage, count: number, filter: LogFilter): LogPage {
  const older = page.entries.filter((entry) => passesFilter(entry, filter)).slice(0, -count)
  const members = new Set(older.map(({ member }) => member))
  return {
    ...page,
    entries: page.entries.slice(page.entries.findIndex((entry) => entry === older.at(-1)) + 1),
    sources: page.sources.map((each) => ({ ...each, isTruncated: each.isTruncated || members.has(each.member) })),
  }
}

type Read = (sinceMs: number, signal: AbortSignal) => Promise<Result<LogPage>>

async function follow(read: Read, startMs: number, flags: Flags, { out, stop }: Watcher): Promise<Outcome> {
  const seen = new Map<string, number>()
  let noted: string[] = []
  for (let sinceMs = startMs; ; await sleep(LOG_LIMITS.followMs, null, { signal: stop }).catch(() => null)) {
    const reply = stop.aborted ? null : await read(sinceMs, stop)
    // Ctrl-C fails the read that it interrupts.
    if (reply === null || stop.aborted) return { exitCode: EXIT.ok }
    const page = must(reply)
    const entries = page.entries.filter((entry) => !seen.has(entry.id) && passesFilter(entry, filterOf(flags)))
    const notes = notesOf(page)
    output.err(fitted(notes.filter((note) => !noted.includes(note)).join('')))
    noted = notes
    if (flags.json) for (const entry of entries) out(`${toPublicJson({ version: JSON_VERSION, ...entry }, 0)}\n`)
    else out(formatEntries({ ...page, entries }))
    // What the limit left out of the first page must not follow it.
    const isCut = page.sources.some(({ isTruncated }) => isTruncated)
    sinceMs = Math.min(page.atMs, Math.max(nextSinceMs(sinceMs, page), isCut ? (page.entries[0]?.atMs ?? 0) : 0))
    // An estimated time moves with the file's, so such an entry can return much later.
    for (const { id, atMs, isTimeEstimated } of page.entries)
      seen.set(id, atMs + (isTimeEstimated ? DEFAULT_RANGE_MS : 5_000))
    for (const [id, expiresAtMs] of seen) if (expiresAtMs < sinceMs) seen.delete(id)
  }
}

async function showLogs(
  context: Context,
  member: string | undefined,
  flags: Flags,
  watcher: () => Watcher,
): Promise<Outcome> {
  const nowMs = (await clockOf((await context.connect()).client))()
  const timeOf = (text?: string) =>
    text === undefined ? undefined : must(parseTime(text, { nowMs, direction: 'past' }))
  const since = timeOf(flags.since)
  const until = timeOf(flags.until)
  const limit = must(parseInteger(flags.limit, 1, LOG_LIMITS.entriesMax, 'number of entries'))
  const cluster = await context.cluster()
  const startMs = since ?? Math.max(0, (until ?? nowMs) - DEFAULT_RANGE_MS)
  const query = {
    clusterId: cluster.id,
    ...(member !== undefined && { member }),
    ...(until !== undefined && { untilMs: until }),
    ...(flags.grep !== undefined && { grep: flags.grep }),
  }
  let reads = 0
  const read = async (sinceMs: number, signal?: AbortSignal): Promise<Result<LogPage>> => {
    const count = reads++ === 0 ? limit : LOG_LIMITS.entriesMax
    const reply = await context.attempt(
      'logs.read',
      // The console's limit also counts the entries that are hidden here.
      { ...query, sinceMs, limit: flags.level || !filterOf(flags).showsUnrelated ? LOG_LIMITS.entriesMax : count },
      { timeoutMs: 2 * LOG_LIMITS.timeoutMs, ...(signal && { signal }) },
    )
    return reply.ok ? ok(newest(reply.value, count, filterOf(flags))) : reply
  }
  if (flags.follow) return follow(read, startMs, flags, watcher())
  const whole = must(await read(startMs))
  const page = { ...whole, entries: whole.entries.filter((entry) => passesFilter(entry, filterOf(flags))) }
  const exitCode = exitCodeOf(whole)
  const notes = notesOf(page)
  if (!filterOf(flags).showsUnrelated && whole.entries.some((entry) => entry.isUnrelated))
    notes.push('Unrelated kernel lines are hidden. Use --kernel to show them.\n')
  if (exitCode === EXIT.ok && page.entries.length === 0)
    notes.push(
      `The logs that were read have no ${flags.grep || flags.level ? 'matching ' : ''}entry in the range from ${localTime(startMs)}.\n`,
    )
  return { exitCode, stdout: formatEntries(page), stderr: notes.join(''), document: page }
}

export const logsCommand = (watcher: () => Watcher): Command =>
  defineCommand({
    name: 'logs',
    description: "print the logs of a cluster's members and its store, merged by time",
    console: 'embedded',
    run: (context: Context<Flags>, _cluster: string, member?: string) =>
      showLogs(context, member, context.flags, watcher),
  })
    .argument('<cluster>', 'name or id of a cluster')
    .argument('[member]', 'show logs from this member only')
    .option('--since <time>', 'start time: 5m, 03:12 or "2030-01-31 13:00" (default: an hour before the end)')
    .option('--until <time>', 'end time (default: now)')
    .option('--grep <text>', 'show only entries containing this text (case-insensitive)')
    .addOption(
      new Option('--level <level>', 'minimum log level; lines without a level are included').choices(LOG_SEVERITIES),
    )
    .option('--kernel', 'also show kernel lines that do not concern the member or its disks, memory or network link')
    .option('--limit <count>', 'how many of the newest entries to print', String(LOG_LIMITS.entriesMax))
    .addOption(new Option('-f, --follow', 'keep printing new entries, until Ctrl-C').conflicts('until'))
    .addHelpText(
      'after',
      `
Passwords and literals are redacted on a best-effort basis. Standard error lists what could not be read.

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
