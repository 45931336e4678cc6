/** A diagnosis from log files alone. The caller reads the files, and sends only their digest. Nothing is stored. */
import * as v from 'valibot'
import { listed, t, type Text } from '#core/base'
import { CLOCKS, DIGEST_LIMITS } from '#core/log-files'
import { call, notForwarded, READS_USER_DATA } from './define'
import type { Evidence } from './diagnosis'
import type { Incident } from './incidents'
import type { LogTimeline } from './log-timeline'
import { marked } from './marks'

export const LOG_FILE_LIMITS = { filesMax: 200, timeoutMs: 120_000 } as const
/** The id of the cluster in a report. */
export const LOG_FILES_CLUSTER_ID = 'log-files'

export interface ExplainedIncident {
  readonly incident: Incident
  readonly evidence: Evidence | undefined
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
    ignored.length > 0 && t`These files were skipped because they are not ${engine.name} logs: ${listed(ignored)}.`,
    emptyFiles.length > 0 && t`These files were skipped because they are empty: ${listed(emptyFiles)}.`,
    members.length === 1 &&
      t`Only one member’s log was read. Add the other members’ logs to see failovers and lost writes.`,
  ].filter((each) => each !== false)
}

const text = (charactersMax: number) => marked(v.pipe(v.string(), v.maxLength(charactersMax)), 'text')
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0))
const time = v.pipe(count, v.maxValue(1e14))

const digest = v.object({
  name: text(4_096),
  file: text(4_096),
  lineCount: count,
  isTruncated: v.boolean(),
  entries: v.array(
    v.object({
      text: text(DIGEST_LIMITS.entryCharactersMax),
      atMs: time,
      clock: v.picklist(CLOCKS),
      count,
      program: v.optional(v.picklist(['systemd', 'kernel', 'runtime'])),
    }),
  ),
})

const request = v.object({
  digests: v.pipe(v.array(digest), v.maxLength(LOG_FILE_LIMITS.filesMax + DIGEST_LIMITS.membersMax)),
  /** Default: detected. */
  engine: v.optional(text(64)),
  /** For times that state none: an IANA name, or an offset. */
  timeZone: text(64),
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
