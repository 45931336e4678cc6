/** Recognises log lines by the tables, and chooses those that are saved. Pure. */
import { hash } from 'node:crypto'
import type { LogEntry } from '#contract/logs'
import { errorFieldsOf, isCandidate, templateOf } from '#core/evidence'
import { stampOf } from '#core/log-files'
import { causeByKind, CONSEQUENCES, OUTCOMES, START_FAILURES } from '#core/observe/causes'
import type { CauseTable, LineKind, LineOptions, LineRule } from '../../engines/cause-table'
import { TIMING, type CapturedMember } from './capture'
import { COMMON_ERRORS, systemErrorOf } from './system-errors'

export interface Line extends LogEntry, LineOptions {
  /** Null: no table knows it, or a client may have written it. */
  readonly kind: LineKind | null
  /** Its kind follows from a standard error text, and not from the engine's table. */
  readonly isSystemError?: true
  /** It stands for one of the engine's counters. */
  readonly isCounter?: true
}

export const settingChangedBy = (entry: LogEntry, table: CauseTable | undefined): string | undefined =>
  entry.isClientText ? undefined : table?.settingChange?.exec(entry.message)?.[1]

export const OOM_KILL = /(?:(?:Memory cgroup o|O)ut of memory[^:]*: )?Kill(?:ed)? process (\d+) \(([^)]*)\)/

const SYSTEM_LINES: Readonly<Record<string, readonly LineRule[]>> = {
  kernel: [['out-of-memory', OOM_KILL]],
  // It outlives the server, so its lines are neither signs of life nor last words.
  pgbouncer: [],
  systemd: [
    [
      'out-of-memory',
      /\S+: (A process of this unit has been killed by the OOM|Failed with result 'oom-kill'|systemd-oomd killed)/,
    ],
    ['watchdog', /\S+: (Watchdog timeout|Failed with result 'watchdog')/],
    ['start-timeout', /\S+: [Ss]tart(-pre|-post)? operation timed out/],
    ['killed', /\S+: Main process exited, code=killed, status=9\b/],
    ['crashed', /\S+: Main process exited, code=(dumped|killed, status=(4|6|7|8|11)\b)/],
    ['exited', /\S+: (Main process exited|Deactivated successfully|Succeeded)/],
    ['stopped', /Stopping /],
  ],
  runtime: [
    ['evicted', /Pod evicted|Event (Evicted|Preempted):/],
    ['deleted', /Pod deleted/],
    ['probe-failed', /Event Killing: .*failed (liveness|startup) probe/],
    ['out-of-memory', /Container terminated/, { field: /^reason=OOMKilled/ }],
    ['killed', /Container terminated/, { field: /^exitCode=137$/ }],
    ['crashed', /Container terminated/, { field: /^exitCode=13[24569]$/ }],
    ['exited', /Container terminated/],
    ['stopped', /Container asked to stop/],
    ['recreated', /Container recreated/],
    ['removed', /Container removed/],
    ['crash-loop', /Container in a crash loop/],
    ['unhealthy', /Health check failed/],
    ['routine', /Health check passed/],
    ['port-in-use', /Container failed to start: .*(port is already allocated|address already in use)/],
  ],
}

export const isOwn = ({ program }: LogEntry): boolean => !Object.hasOwn(SYSTEM_LINES, program)
export const isError = ({ severity }: LogEntry): boolean => severity === 'error' || severity === 'fatal'

/** The line is about a client's statement, or a client may have written it. */
export const isOfClient = ({ isClientText, detail }: LogEntry): boolean =>
  isClientText || /^STATEMENT: +(?! |START_REPLICATION)/m.test(detail)

/** False for the lines of the system, and for those of the server's manager. */
export const isServers = (entry: LogEntry, table: CauseTable | undefined): boolean =>
  isOwn(entry) && entry.program === (table?.translated ?? entry.program)

/** Returns the time with which a message ends, if its zone is known. */
export function statedTimeOf({ message }: Line): number | undefined {
  const stamp = stampOf(message.slice(message.lastIndexOf(' at ') + ' at '.length))
  return stamp?.clock === 'zoned' ? stamp.atMs : undefined
}

/** A template masks the user, so the lines about Quorate's own sessions are counted apart. */
export const keyOf = (line: LogEntry): string =>
  hash('sha1', templateOf(line) + (line.isOfQuorate ? '|own' : '')).slice(0, 12)

export const isUsual = (line: LogEntry, { messages }: CapturedMember): boolean =>
  messages?.baseline.counts[keyOf(line)] !== undefined

/** The line says what is wrong, rather than what happened. */
export const namesFault = ({ kind, isDetail }: Line): boolean =>
  causeByKind(kind ?? '') !== undefined &&
  !isDetail &&
  ![...CONSEQUENCES, 'stopped', 'exited', 'switchover'].includes(kind ?? '')

/** A start that warns about its host, or about what may fail later, has not failed for that reason. */
export const isAdvice = ({ message }: LogEntry): boolean =>
  /^WARNING\b|\b(?:may|might) (?:fail|cause|lead to|result in)\b/.test(message)

/** True for a mere warning after which its process went on for a while, and then gave up with another of `lines`. */
export function wasOutlived(line: Line, lines: readonly Line[]): boolean {
  const end = lines.find((each) => each.atMs >= line.atMs && (each.severity === 'fatal' || each.kind === 'crashed'))
  return line.severity !== null && !isError(line) && line.atMs < (end?.atMs ?? 0) - TIMING.slackMs
}

const anchored = new WeakMap<RegExp, RegExp>()

function beginsWith(text: string | undefined, pattern: RegExp): boolean {
  if (!anchored.has(pattern)) anchored.set(pattern, new RegExp(`^(?:${pattern.source})`, pattern.flags))
  return text !== undefined && anchored.get(pattern)?.test(text) === true
}

/** From a quotation or a document on, the text may be a client's. */
function wraps(text: string, pattern: RegExp): boolean {
  const at = text.search(pattern)
  return at >= 0 && !/["{]|(?<!\w)'/.test(text.slice(0, at))
}

function matches(entry: LogEntry, [, match, { field, isWrapped } = {}]: LineRule): boolean {
  const { message, code, fields } = entry
  const isMatch =
    match instanceof RegExp
      ? [message, fields['exception'], fields['rootException']].some((text) => beginsWith(text, match)) ||
        (isWrapped === true && isError(entry) && [message, ...errorFieldsOf(entry)].some((text) => wraps(text, match)))
      : match.includes(code ?? '')
  return isMatch && (!field || Object.entries(fields).some(([name, value]) => field.test(`${name}=${value}`)))
}

/** A standard error says more than these kinds. */
const VAGUE_KINDS: readonly (LineKind | undefined)[] = [undefined, 'crashed', 'exited', 'corrupt', ...OUTCOMES]

/** A statement can name a file or a port that is denied, missing or taken, but these faults are the server's. */
const UNPROVOKED_KINDS: readonly LineKind[] = ['disk-full', 'disk-error', 'no-memory', 'connection-limit']

/** A server that runs a client's statement has started, whatever the error of that statement says. */
const isProvoked = (entry: LogEntry, [kind]: LineRule): boolean =>
  START_FAILURES.some((each) => each === kind) && isOfClient(entry)

export function recognise(entry: LogEntry, table: CauseTable | undefined): Line {
  const rules = entry.isClientText ? [] : isOwn(entry) ? table?.lines : SYSTEM_LINES[entry.program]
  const rule = rules?.find((each) => matches(entry, each) && !isProvoked(entry, each))
  const error = isOwn(entry) && VAGUE_KINDS.includes(rule?.[0]) ? systemErrorOf(entry) : undefined
  const isFault = error && (isOfClient(entry) ? UNPROVOKED_KINDS.includes(error) : !COMMON_ERRORS.includes(error))
  if (isFault) return { ...entry, kind: error, isSystemError: true }
  return { ...entry, kind: rule?.[0] ?? null, ...rule?.[2] }
}

/** An empty line, or a rule under a heading. */
export const isBlank = ({ message, detail }: LogEntry): boolean => !/[\p{L}\p{N}]/u.test(message + detail)

/** Per member. */
export const SAVED = { linesMax: 200, charactersMax: 128 * 1_024, repeatsMax: 3, detailMax: 1_000 } as const

/**
 * Adds lines to an excerpt. Within the limits it prefers recognised lines, then those that may report a failure, then
 * those nearest to `atMs`. Repetitions come last, so that a flood displaces nothing. The lines in `firstIds` stay,
 * and so does the newest of each kind, which tells whether a fault lasts.
 */
export function excerptOf(
  entries: readonly LogEntry[],
  table: CauseTable | undefined,
  atMs: number,
  firstIds?: ReadonlySet<string>,
): LogEntry[] {
  const distinct = new Map<string, LogEntry>()
  // An estimated time is best at the first reading.
  for (const entry of entries)
    if (!distinct.has(entry.id) && !entry.isUnrelated && !isBlank(entry))
      distinct.set(entry.id, { ...entry, detail: entry.detail.slice(0, SAVED.detailMax) })
  const repeats = new Map<string, number>()
  const lines = [...distinct.values()].map((entry) => ({ entry, ...recognise(entry, table) }))
  const newest = new Map(
    lines.toSorted((one, other) => one.atMs - other.atMs).map(({ kind, clears, id }) => [`${kind} ${clears}`, id]),
  )
  const ranked = lines
    .sort((one, other) => Math.abs(one.atMs - atMs) - Math.abs(other.atMs - atMs))
    .map(({ entry, kind, clears }) => {
      if (kind !== null && newest.get(`${kind} ${clears}`) === entry.id) return { entry, rank: -1 }
      if (firstIds?.has(entry.id)) return { entry, rank: 0 }
      const key = `${kind} ${entry.atMs < atMs} ${templateOf(entry)}`
      const count = (repeats.get(key) ?? 0) + 1
      repeats.set(key, count)
      const preferred = [
        kind !== null && kind !== 'routine',
        isError(entry),
        isOwn(entry) && isCandidate(entry),
        kind !== null,
        isOwn(entry),
        true,
      ]
      return { entry, rank: count > SAVED.repeatsMax ? preferred.length : preferred.indexOf(true) }
    })
    .sort((one, other) => one.rank - other.rank)
  let characters = 0
  const kept = new Set(
    ranked
      .slice(0, SAVED.linesMax)
      .map(({ entry }) => entry)
      .filter((entry) => (characters += JSON.stringify(entry).length) <= SAVED.charactersMax),
  )
  return [...distinct.values()].filter((entry) => kept.has(entry)).sort((one, other) => one.atMs - other.atMs)
}
