/** The logs of a cluster's members, read on demand. No call names a file: the members' hosts do. */
import * as v from 'valibot'
import type { Localized } from '#core/base'
import { call, READS_USER_DATA, visibleEntries } from './define'
import { clusterId } from './fields'
import { marked } from './marks'
import type { Run } from './plans'

export const LOG_LIMITS = {
  entries: 2_000,
  entriesMax: 10_000,
  grepMax: 200,
  timeoutMs: 25_000,
  followMs: 1_500,
} as const

export const LOG_SEVERITIES = ['debug', 'info', 'warning', 'error', 'fatal'] as const
export type LogSeverity = (typeof LOG_SEVERITIES)[number]

/** `host` stands for all sources of a host that is not set up or not reached. */
export type LogSourceKind = 'file' | 'journal' | 'kernel' | 'container' | 'pod' | 'engine' | 'host'

/** All texts are redacted and bounded, and have no control characters but the line breaks of `detail`. */
export interface LogEntry {
  /** The same in every read, unlike the corrected time. */
  readonly id: string
  /** On the console's clock: corrected for the host's time zone and clock offset. */
  readonly atMs: number
  /** The line has no time of its own, so this is that of a neighbour or of the file. */
  readonly isTimeEstimated: boolean
  readonly clusterId: string
  readonly nodeId: string
  readonly source: LogSourceKind
  /** The id of the engine whose format the line has, else the member's; or `kernel`, `systemd` or `runtime`. */
  readonly program: string
  readonly pid: number | null
  /** Null: the line states none. */
  readonly severity: LogSeverity | null
  /** The engine's id of the message, or an SQLSTATE. */
  readonly code: string | null
  /** The first line, without its prefix. It may quote a client, so evidence is matched from its start. */
  readonly message: string
  /** The attributes of a structured line. Nested ones have dotted names. */
  readonly fields: Readonly<Record<string, string>>
  /** Continuation lines, such as a statement or a stack trace. Clients can write them, so they are no evidence. */
  readonly detail: string
  /** A client may have chosen the whole message, as a stored procedure can. It is no evidence. */
  readonly isClientText: boolean
  /** A line of the kernel that concerns neither the member nor its disks, memory or network link. */
  readonly isUnrelated?: true
  /** The line is about one of Quorate's own connections or requests, and so is no evidence against the cluster. */
  readonly isOfQuorate?: true
  /** Its prefix says that the server was a primary. */
  readonly isOfPrimary?: true
}

/** The time given to the lines of a pasted log that has none. It is never shown. */
export const UNDATED_MS = 86_400_001
export const isUndated = (atMs: number): boolean => atMs === UNDATED_MS

export interface LogProblem extends Localized<'message' | 'hint'> {
  readonly code: 'no-host' | 'no-source' | 'unreachable' | 'permission' | 'missing' | 'failed'
  readonly message: string
  readonly hint?: string
}

export interface LogSource {
  readonly clusterId: string
  readonly nodeId: string
  readonly kind: LogSourceKind
  /** The path, unit, container or host. May be empty. */
  readonly name: string
  /** Why it is unreadable. Null: it was read, so no entries means that nothing was logged. */
  readonly problem: LogProblem | null
  /** A limit left out older entries of the range. */
  readonly isTruncated: boolean
  /** The server has named this file as its current log. */
  readonly isCurrent?: true
}

export interface LogExcerpt {
  /** Oldest first. */
  readonly entries: readonly LogEntry[]
  /** At least one for each member. */
  readonly sources: readonly LogSource[]
}

export interface LogQuery {
  readonly clusterId: string
  /** Default: all members, and those of the cluster's store. */
  readonly nodeId?: string
  readonly sinceMs: number
  /** Default: now. */
  readonly untilMs?: number
  /** Plain text in any case, sought after redaction. */
  readonly grep?: string
  /** Phrases in lower case. A source may skip the entries that have none of them. */
  readonly anyOf?: readonly string[]
  /** The newest entries are kept. */
  readonly limit?: number
  readonly skipsKernel?: boolean
}

/** With the member's name. That of a store's member begins with the store's. */
export type Named<Item> = Item & { readonly member: string }

export interface LogPage {
  /** When the read began. */
  readonly atMs: number
  readonly entries: readonly Named<LogEntry>[]
  readonly sources: readonly Named<LogSource>[]
}

/** The first line of an entry as it is shown and searched. */
export const entryText = ({ code, message, fields }: Pick<LogEntry, 'code' | 'message' | 'fields'>): string =>
  [...(code === null ? [] : [`[${code}]`]), message, ...Object.entries(fields).map((field) => field.join('='))].join(
    ' ',
  )

/** Equal for texts that differ only in their numbers and ids. */
export const withoutNumbers = (text: string): string =>
  text.replace(/[\da-f]+/gi, (run) => (/\d/.test(run) ? '0' : run))

export interface LogFilter {
  /** The lowest that is shown. A line that states none is always shown: a failed start often prints such lines. */
  readonly level?: LogSeverity | undefined
  readonly showsUnrelated?: boolean | undefined
}

export const passesFilter = ({ severity, isUnrelated }: LogEntry, filter: LogFilter): boolean =>
  (!isUnrelated || filter.showsUnrelated === true) &&
  (severity === null || LOG_SEVERITIES.indexOf(severity) >= LOG_SEVERITIES.indexOf(filter.level ?? 'debug'))

export interface LogRow<Entry> {
  readonly entry: Entry
  /** The later entries that it stands for, oldest first. */
  readonly repeats: readonly Entry[]
}

/** The most lines of a cycle that is folded, such as "connecting, refused, retrying". */
const CYCLE_LINES_MAX = 4
/** After a longer pause, the same line is a new event. */
const REPEAT_GAP_MS_MAX = 60_000

/** Filters entries, and folds each that repeats one of its member's last rows. New entries never move a row. */
export function foldEntries<Entry extends LogEntry>(
  entries: readonly Entry[],
  filter: LogFilter = {},
): LogRow<Entry>[] {
  const rows: LogRow<Entry>[] = []
  const lastRows = new Map<string, { shape: string; atMs: number; repeats: Entry[] }[]>()
  for (const entry of entries.filter((each) => passesFilter(each, filter))) {
    const { clusterId, nodeId, program, severity, code, atMs } = entry
    const writer = `${clusterId} ${nodeId} ${program}`
    const shape = `${severity} ${code} ${withoutNumbers(`${entryText(entry)} ${entry.detail}`)}`
    const last = lastRows.get(writer) ?? []
    const repeated = last.find((each) => each.shape === shape && atMs - each.atMs <= REPEAT_GAP_MS_MAX)
    if (repeated) {
      repeated.repeats.push(entry)
      repeated.atMs = atMs
    } else {
      const repeats: Entry[] = []
      rows.push({ entry, repeats })
      // A new line ends the runs before it, so that what follows it is not shown above it.
      const open = last.filter((each) => each.repeats.length === 0)
      lastRows.set(writer, [...open, { shape, atMs, repeats }].slice(-CYCLE_LINES_MAX))
    }
  }
  return rows
}

/** Lines reach a log a little after their time. */
const OVERLAP_MS = 5_000

/** To follow, read again from here and skip known ids. It waits for a host that is away, so that nothing is missed. */
export const nextSinceMs = (sinceMs: number, { atMs, sources }: LogPage): number =>
  Math.max(sinceMs, atMs - (sources.some(({ problem }) => problem?.code === 'unreachable') ? 300_000 : OVERLAP_MS))

/**
 * Returns the request for the last lines of the member whose host command failed, or null. Viewers can read a run, so
 * it holds no line itself.
 */
export function failedStepQuery({ plan, steps, failure, startedAtMs, endedAtMs }: Run) {
  const step = plan.steps.find(({ host }, at) => host !== undefined && ['failed', 'sent'].includes(steps[at] ?? ''))
  if (!step?.memberId || failure === null || endedAtMs === null) return null
  // Some logs have whole seconds.
  return {
    clusterId: plan.clusterId,
    member: step.memberId,
    sinceMs: startedAtMs - 1_000,
    untilMs: endedAtMs + 1_000,
    limit: 200,
  }
}

/** Returns the last lines of the member itself. Its host's kernel logs whether or not the member has a log. */
export const lastOwnLines = <Entry extends LogEntry>(entries: readonly Entry[] = []): Entry[] =>
  entries.filter(({ program }) => program !== 'kernel').slice(-10)

const time = v.pipe(v.number(), v.minValue(0), v.maxValue(8e15))

export const logsContract = {
  // Following repeats the call, which would flood the audit log.
  'logs.read': call<LogPage>('operate', {
    ...READS_USER_DATA,
    scope: ({ atMs, entries, sources }, sees) => ({
      atMs,
      entries: visibleEntries(entries, sees),
      sources: visibleEntries(sources, sees),
    }),
  })(
    v.object({
      clusterId,
      /** Its id, name or address. */
      member: v.exactOptional(marked(v.pipe(v.string(), v.minLength(1), v.maxLength(512)), 'text')),
      sinceMs: time,
      untilMs: v.exactOptional(time),
      grep: v.exactOptional(marked(v.pipe(v.string(), v.maxLength(LOG_LIMITS.grepMax)), 'text')),
      limit: v.exactOptional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(LOG_LIMITS.entriesMax))),
    }),
    [],
    2 * LOG_LIMITS.timeoutMs,
  ),
} as const
