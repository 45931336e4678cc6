/** A diagnosis from log files alone. The caller reads the files, and sends only their digest. Nothing is stored. */
import * as v from 'valibot'
import { listed, t, type Text } from '#core/base'
import { CLOCKS, DIGEST_LIMITS } from '#core/log-files'
import { call, notForwarded, READS_USER_DATA } from './define'
import type { Evidence } from './diagnosis'
import type { Incident } from './incidents'
import type { LogTimeline } from './log-timeline'
import { marked } from './marks'

export const LOG_FILE_LIMITS = {
  /** With those in directories and archives. */
  filesMax: 10_000,
  pathCharactersMax: 300,
  /** An archive may hold archives, but those may not. */
  archiveDepthMax: 2,
  /** A file may expand to this many times its size, or to `expandedBytesFree`. */
  expansionMax: 500,
  expandedBytesFree: 256e6,
  /** For a ZIP file within an archive, or from a pipe. */
  streamedZipBytesMax: 64e6,
  timeoutMs: 120_000,
} as const
/** The id of the cluster in a report. */
export const LOG_FILES_CLUSTER_ID = 'log-files'

export interface ExplainedIncident {
  readonly incident: Incident
  readonly evidence: Evidence | undefined
}

export type SkipReason =
  | 'empty'
  | 'binary'
  | 'not-a-log'
  | 'other-program'
  | 'special'
  | 'unreadable'
  | 'damaged'
  | 'encrypted'
  | 'unsupported'
  | 'too-deep'
  | 'too-large'

/** True if the file may well hold a log. */
export const isTelling = (reason: SkipReason): boolean =>
  !['empty', 'binary', 'not-a-log', 'other-program', 'special'].includes(reason)

/** Then the logs that were read cannot show that nothing failed. */
export const hasUnreadLogs = ({ skipped }: Pick<LogFilesReport, 'skipped'>): boolean =>
  skipped.some(({ reason }) => isTelling(reason))

/** Of a file that is damaged or too large, the first part may have been read. */
export interface SkippedFile {
  readonly file: string
  readonly reason: SkipReason
}

/** From the most certain to the least. `matched`: by the events that the log shares with others. */
export const ZONE_SOURCES = ['stated', 'given', 'inferred', 'matched', 'assumed'] as const
export type ZoneSource = (typeof ZONE_SOURCES)[number]

/** One member's lines in one file. */
export interface ReadFile {
  readonly file: string
  readonly member: string
  /** The member before any correction. */
  readonly detectedMember: string
  /** Null if no supported program is recognised. */
  readonly program: string | null
  /** An IANA name, or an offset. Null if no line has a time. */
  readonly zone: string | null
  readonly zoneSource: ZoneSource | null
}

export interface LogFilesReport extends LogTimeline {
  readonly engine: { readonly id: string; readonly name: string }
  readonly members: readonly {
    readonly name: string
    readonly files: readonly string[]
    readonly lineCount: number
    /** Null if no line has a time. */
    readonly period: { readonly fromMs: number; readonly toMs: number } | null
    readonly isTruncated: boolean
  }[]
  readonly files: readonly ReadFile[]
  readonly skipped: readonly SkippedFile[]
  /** The members that log in another language than English. */
  readonly translatedMembers: readonly string[]
  /** The files and services that belong to another program. */
  readonly ignored: readonly string[]
  readonly emptyFiles: readonly string[]
  /** The name of the detected engine, if no log fits the one that the user chose. */
  readonly likelierEngine: string | null
  /** Null if the logs state their own. */
  readonly assumedTimeZone: string | null
  readonly assumedYear: number | null
  /** The members whose assumed zone was corrected by the events that their logs share with the others. */
  readonly shiftedMembers: readonly string[]
  /** The members whose assumed zone does not fit the other logs, with which they were therefore not compared. */
  readonly unalignedMembers: readonly string[]
  /** The starts before which no log shows an end or a failure. Oldest first. */
  readonly unexplainedStarts: readonly { readonly name: string; readonly atMs: number }[]
  /** Newest first. */
  readonly incidents: readonly ExplainedIncident[]
}

const STARTS_SHOWN_MAX = 5
const inUtc = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`

export const skipTextOf = (reason: SkipReason): Text =>
  ({
    empty: t`it is empty`,
    binary: t`it is a binary file, or UTF-16 without a byte order mark`,
    'not-a-log': t`it does not look like a log`,
    'other-program': t`it is another program’s log`,
    special: t`it is not a regular file`,
    unreadable: t`it could not be opened or read`,
    damaged: t`it is damaged or incomplete`,
    encrypted: t`it is encrypted`,
    unsupported: t`its compression is not supported; unpack it first`,
    'too-deep': t`it is nested too deeply; unpack it first`,
    'too-large': t`it expands beyond the limit; unpack it first`,
  })[reason]

const SKIPPED_SHOWN_MAX = 3

/** One sentence for each reason. */
function skipCaveatsOf({ skipped, files }: LogFilesReport): Text[] {
  const isRead = (path: string): boolean => files.some(({ file }) => `${file}/`.startsWith(`${path}/`))
  const others = skipped.filter(({ reason }) => reason !== 'empty' && reason !== 'other-program')
  return [...new Set(others.map(({ reason }) => reason))].flatMap((reason) => {
    const alike = others.filter((each) => each.reason === reason)
    const why = skipTextOf(reason)
    const shown = alike
      .slice(0, SKIPPED_SHOWN_MAX)
      .map(({ file }) => (isRead(file) ? t`Only a part of ${file} was read: ${why}.` : t`${file} was skipped: ${why}.`))
    const more = alike.length - shown.length
    return more > 0 ? [...shown, t`Further files skipped for that reason: ${more}.`] : shown
  })
}

/** The caller knows the files of which the console got no digest. */
export const withSkipped = (report: LogFilesReport, skipped: readonly SkippedFile[]): LogFilesReport => {
  const known = new Set(skipped.map(({ file }) => file))
  const isNew = (file: string): boolean => !known.has(file)
  return {
    ...report,
    emptyFiles: report.emptyFiles.filter(isNew),
    skipped: [...skipped, ...report.skipped.filter(({ file }) => isNew(file))],
  }
}

const NAMES_SHOWN_MAX = 10
const shortList = (names: readonly string[]): Text =>
  listed(names.length > NAMES_SHOWN_MAX ? [...names.slice(0, NAMES_SHOWN_MAX), '…'] : names)

/** What a reader must know about the limits of a report. */
export function caveatsOf(report: LogFilesReport): Text[] {
  const { members, ignored, emptyFiles, engine, likelierEngine, assumedTimeZone, assumedYear } = report
  const { shiftedMembers, unalignedMembers, unexplainedStarts } = report
  const undated = members.flatMap(({ name, period }) => (period ? [] : name))
  const truncated = members.flatMap(({ name, isTruncated }) => (isTruncated ? name : []))
  return [
    likelierEngine !== null &&
      t`These logs appear to be from ${likelierEngine}, not ${engine.name}, so the result may be wrong.`,
    ...unexplainedStarts
      .slice(-STARTS_SHOWN_MAX)
      .map(({ name, atMs }) => t`${name} started at ${inUtc(atMs)}; the log does not show how it stopped.`),
    t`This diagnosis comes from the logs alone. The cluster’s current state is unknown.`,
    assumedTimeZone === null
      ? undated.length < members.length &&
        report.files.every(({ zoneSource }) => zoneSource !== 'given') &&
        t`The time zone was inferred from log lines that include a zone or a Unix timestamp.`
      : t`Times without a zone were read as ${assumedTimeZone}.`,
    shiftedMembers.length > 0 &&
      t`The times from ${listed(shiftedMembers)} were shifted to another zone, to match the events in the other logs.`,
    unalignedMembers.length > 0 &&
      t`The times from ${listed(unalignedMembers)} may be in another zone, so they were not compared with the other logs.`,
    assumedYear !== null && t`Dates without a year were read as ${String(assumedYear)}.`,
    undated.length > 0 && t`The log lines from ${listed(undated)} have no timestamps, so only their order is known.`,
    truncated.length > 0 &&
      t`The log from ${listed(truncated)} has too many distinct messages, so older ones were skipped.`,
    ignored.length > 0 && t`These files were skipped because they are not ${engine.name} logs: ${shortList(ignored)}.`,
    emptyFiles.length > 0 && t`These files were skipped because they are empty: ${shortList(emptyFiles)}.`,
    ...skipCaveatsOf(report),
    report.translatedMembers.length > 0 &&
      t`The log from ${listed(report.translatedMembers)} is not in English, so failovers and causes may be missed. Set lc_messages to C to log in English.`,
    members.length === 1 &&
      t`Only one member’s log was read. Add the other members’ logs to see failovers and lost writes.`,
  ].filter((each) => each !== false)
}

const text = (charactersMax: number) => marked(v.pipe(v.string(), v.maxLength(charactersMax)), 'text')
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const time = v.pipe(count, v.maxValue(1e14))

const digest = v.object({
  name: text(4_096),
  isAssigned: v.optional(v.boolean()),
  file: text(4_096),
  laterFiles: v.optional(v.pipe(v.array(text(4_096)), v.maxLength(LOG_FILE_LIMITS.filesMax))),
  isFound: v.optional(v.boolean()),
  hasWholeEntries: v.optional(v.boolean()),
  lineCount: count,
  isTruncated: v.boolean(),
  entries: v.array(
    v.object({
      text: text(DIGEST_LIMITS.entryCharactersMax),
      atMs: time,
      clock: v.picklist(CLOCKS),
      count,
      spanMs: v.optional(time),
      program: v.optional(v.picklist(['systemd', 'kernel', 'runtime'])),
      tag: v.optional(text(64)),
    }),
  ),
})

const correction = v.object({
  /** A member, or the end or a directory of a path, in which `*` stands for any part of a name. */
  target: text(4_096),
  /** Only the lines of this detected member. */
  of: v.optional(text(4_096)),
  member: v.optional(text(64)),
  timeZone: v.optional(text(64)),
})
export type LogCorrection = v.InferOutput<typeof correction>

const request = v.object({
  digests: v.pipe(v.array(digest), v.maxLength(DIGEST_LIMITS.logsMax + DIGEST_LIMITS.membersMax)),
  /** Default: detected. */
  engine: v.optional(text(64)),
  /** For times that state none: an IANA name, or an offset. */
  timeZone: text(64),
  /** Of those that apply to a file, the last counts. */
  corrections: v.optional(v.pipe(v.array(correction), v.maxLength(DIGEST_LIMITS.logsMax))),
  sinceMs: v.optional(time),
})
export type LogFilesRequest = v.InferOutput<typeof request>

export const logFilesContract = notForwarded({
  'logs.diagnose': call<LogFilesReport>('operate', { ...READS_USER_DATA, scope: 'console' })(
    request,
    [],
    LOG_FILE_LIMITS.timeoutMs,
  ),
})
