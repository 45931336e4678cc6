/** The form of a driver's table of the lines and counters that explain. `diagnosis/causes/` decides when they count. */
import type { Translations } from '#core/base'
import type { Discarded } from '#core/leadership'
import type { EventKind } from '#contract/log-timeline'
import type { LogEntry, LogSeverity } from '#contract/logs'
import type { Slowness } from '#core/activity'
import type { NodeObservation } from '#core/observation'
import type { Fault, LoggedKind } from '#core/observe/causes'

/**
 * `starting` and `ready` outdate a member's earlier lines. After `redirected`, it logs elsewhere. A `routine` line is
 * quoted first only in a flood, and so is `stopping`, with which it turns a client away during its shutdown.
 */
export type LineKind = LoggedKind | 'starting' | 'ready' | 'redirected' | 'stopping' | 'routine'

export interface LineOptions {
  /** Must match one of the line's fields too, as `name=value`. */
  readonly field?: RegExp
  /** In an error, it may follow what wraps it, also in an error field, but no quotation or document. */
  readonly isWrapped?: true
  /** The step of its kind in the engine's own terms, with what not to do. {name} is the member. */
  readonly advice?: Translations
  /** A start logs it, and becomes ready all the same. */
  readonly outlastsStart?: true
  /** It proves nothing alone, and is quoted beside another line of its kind. */
  readonly isDetail?: true
  /** The process logs this as it exits, so later lines belong to the next start. */
  readonly isLast?: true
  /** For `stopped`: until its next line of that kind, the server waits for its clients to leave. */
  readonly awaitsClients?: true
  /** For `peer-lost`: the peer was silent, rather than closing or refusing the connection. */
  readonly isTimeout?: true
  /** For `peer-lost`: a replica has failed to open a connection to its source. */
  readonly isOfSource?: true
  /** For `quorum-lost`: the group has no leader, so nobody has stepped down. */
  readonly isLeaderless?: true
  /** The failover manager that did this. It stops a server to demote it. */
  readonly by?: string
  /** It is about one of the server's child processes. */
  readonly isOfChild?: true
  /** A start says that the previous process was shut down in order. A time in the message is that of the stop. */
  readonly followsCleanStop?: true
  /** The fault is over, or the recovery follows no crash. */
  readonly clears?: Fault | 'recovery'
}

/** A pattern is matched from the start of the message, because the rest may quote a client. Strings are codes. */
export type LineRule = readonly [kind: LineKind, match: RegExp | readonly string[], options?: LineOptions]

export type Advice = Readonly<Partial<Record<LoggedKind, Translations>>>

/** What an engine counts about itself. Reading it needs no access to a host. */
export interface Counter {
  readonly kind: Fault
  /** In the engine's terms. It is redacted and quoted like a log line. */
  readonly text: string
  /** When it happened, on the console's clock. Omitted for a state that holds now. */
  readonly atMs?: number
  /** For `slow-command`. Viewers see it, so it must be one of the server's own names. */
  readonly command?: string
  /** The engine does not date it, and only the circumstances tie it to the incident. */
  readonly isInferred?: true
}

export interface CounterSource {
  /** The member's latest poll, which has succeeded. */
  readonly observation: NodeObservation
  /** Its last response before it fell silent, if it has just returned. */
  readonly beforeSilence: Pick<NodeObservation, 'atMs' | 'extras'> | null
  /** What has made its writes slow, if they are. */
  readonly slowness?: Slowness | undefined
  /** Earlier events are too old for the incident. */
  readonly fromMs: number
  /** Reads what is too costly for a poll, through the driver's read-only control. */
  readonly inspect: <Control, Value>(read: (control: Control) => Promise<Value>) => Promise<Value>
}

/** Called at each read of a member during an incident. A state that it no longer returns is over. */
export type CounterRule = (source: CounterSource) => readonly Counter[] | Promise<readonly Counter[]>

export type { Discarded }

/** The pattern sees the message, and then the fields as `name=value`. Its named groups are the event's parameters. */
export type EventRule = readonly [kind: EventKind, match: RegExp]

/** The lines that stand in for polls in unobserved time. Each pattern begins with `^`, since the rest may quote. */
export interface PastLines {
  /** Lower-case phrases, of which each line about a start, an end, a role or a lasting fault contains one. */
  readonly landmarks?: readonly string[]
  /** What a timeline shows beyond the kinds of `lines`, or more exactly. The first match counts. */
  readonly events?: readonly EventRule[]
  /** A client's own mistake, which says nothing about the server. */
  readonly clientMistakes?: RegExp
  /** The engine calls its leader the primary. */
  readonly hasPrimary?: true
  /** Only a leader that accepts writes logs this. */
  readonly leads?: RegExp
  /** Only a replica logs this. */
  readonly follows?: RegExp
  /** A replica replicates again. */
  readonly resumes?: RegExp
  /** A peer has closed or refused the connection, which dates the end of its process. */
  readonly closed?: RegExp
  /** The leadership moves on request. */
  readonly handsOver?: RegExp
  /** The lines from which `countDiscarded` reads what a former leader gave up when it rejoined. */
  readonly discards?: RegExp
  readonly countDiscarded?: (lines: readonly LogEntry[]) => Discarded | null
  /** For an engine that can start without its data: a start has loaded it. */
  readonly loads?: RegExp
  /** A member has sent a full copy to a replica, and a replica has dropped its data for one. */
  readonly seeds?: RegExp
  readonly flushes?: RegExp
  /** A start from a backup states when that was taken. */
  readonly backedUp?: RegExp
  /** Captures the term that a promotion begins, or that a replica follows. The first term is 1. */
  readonly term?: RegExp
  /** No crash or election loses an acknowledged write. */
  readonly isLossless?: true
}

export interface CauseTable {
  readonly past?: PastLines
  /** The names of its processes in the kernel's log. Without them, only a known process ID matches. */
  readonly processes?: RegExp
  /** The program whose messages may be in another language. It alone logs shutdowns. */
  readonly translated?: string
  /** The engine also logs routine events as warnings, so that level alone is no sign of a fault. */
  readonly hasRoutineWarnings?: true
  /** The highest log level that still shows a shutdown. Default: `info`. */
  readonly shutdownLevel?: LogSeverity
  /** The first match counts. Only if they include `stopped` does a silent end prove a kill. */
  readonly lines: readonly LineRule[]
  /** Captures the name of a setting that has taken a new value. */
  readonly settingChange?: RegExp
  /** The steps in log files, for the lines that have no advice of their own. */
  readonly advice?: Advice
  /** The rule by which its polls report a lock queue of which they know no more. */
  readonly lockRule?: string
  readonly counters?: readonly CounterRule[]
  /** The engine's own settings that correct a fault. The fault's step names them. */
  readonly settings?: Readonly<Partial<Record<Fault, string>>>
}
