/** What every source of logs is asked, and what it returns. */
import type { LogProblem, LogSource, LogSourceKind } from '#contract/logs'

export const LINE_BYTES_MAX = 16_384

export interface LogLine {
  /** On the clock of its writer. Null: it has none. */
  readonly atMs: number | null
  readonly text: string
  /** Set where the source vouches for it, and it is not the engine. */
  readonly program?: string
  readonly pid?: number
}

export interface Selection {
  readonly sinceMs: number
  /** Null: to the end. */
  readonly untilMs: number | null
  /** In lower case. A source may skip entries that lack one. */
  readonly words: readonly string[]
  /** Phrases in lower case. A source may skip entries that have none of them. */
  readonly anyOf?: readonly string[] | undefined
  /** Of each source, which keeps the newest. */
  readonly bytesMax: number
  readonly skipsKernel?: boolean | undefined
}

/** Its lines are not redacted yet. */
export interface RawLog extends Omit<LogSource, 'clusterId' | 'nodeId'> {
  readonly lines: readonly LogLine[]
  /** It was found beside the member's own sources. */
  readonly isOfPooler?: true
  /** How far the clock of the lines is ahead of the console's. */
  readonly offsetMs: number
  /** When the last of the lines was written, if that is known. */
  readonly modifiedAtMs?: number
}

export const shifted = (selection: Selection, offsetMs: number): Selection => ({
  ...selection,
  sinceMs: selection.sinceMs + offsetMs,
  untilMs: selection.untilMs === null ? null : selection.untilMs + offsetMs,
})

export const unreadable = (kind: LogSourceKind, name: string, problem: LogProblem): RawLog => ({
  kind,
  name,
  problem,
  isTruncated: false,
  lines: [],
  offsetMs: 0,
})

/** A killed process logs nothing, so its runtime's record stands in. */
export const terminationLine = (atMs: number, exitCode: number, reason: string): LogLine => ({
  atMs,
  program: 'runtime',
  text: JSON.stringify({ level: exitCode === 0 ? 'info' : 'error', msg: 'Container terminated', reason, exitCode }),
})

/** What the runtime says about a member; nothing if the time is 0. */
export const runtimeLines = (atMs: number, entry: object): LogLine[] =>
  atMs ? [{ atMs, program: 'runtime', text: JSON.stringify({ level: 'warning', ...entry }) }] : []
