/** All that is saved about an incident's cause. It is plain JSON, with times on the console's clock. */
import type { CauseLink, SavedMember, UnreadSource } from '#contract/diagnosis'
import type { IncidentChange } from '#contract/incidents'
import type { LogEntry } from '#contract/logs'
import type { Baseline } from '#core/evidence'
import type { Comparison, Mismatch } from '#core/formation'
import type { Counter } from '../../engines/cause-table'

/** A period in which a member did not respond to polls. */
export interface Downtime {
  /** Its last response before. Null if this console has had none. */
  readonly upAtMs: number | null
  readonly downAtMs: number
  /** When a connection to it was first refused. */
  readonly refusedAtMs: number | null
  /** The last failed poll. */
  readonly untilMs: number
  readonly isOver: boolean
}

/** A host's TCP sockets. Addresses are hexadecimal, as in /proc/net/tcp. */
export interface Sockets {
  readonly atMs: number
  readonly own: readonly string[]
  /** The peers that acknowledge no retransmission. */
  readonly silent: readonly string[]
  /** The last reading that had such a peer. */
  readonly silentAtMs?: number | undefined
}

export interface SavedCounter extends Counter {
  readonly atMs: number
  /** Only for a state: it held at the last reading. */
  readonly isPresent?: boolean
}

export interface Period {
  readonly sinceMs: number
  readonly untilMs: number
}

/** The occurrences of one message. The first of them is among the saved lines. */
export interface MessageCount {
  /** A hash of its template, as in the baseline. */
  readonly key: string
  readonly firstId: string
  readonly lastId: string
  readonly lastAtMs: number
  readonly count: number
  /** Those that preceded the onset by more than `leadMs`. */
  readonly earlyCount: number
}

/** The messages of a member that may report a failure. */
export interface Messages {
  /** When the fault began at this member, by the polls or else by its log. */
  readonly onsetMs: number
  /** The baseline ends here, and the counts begin. */
  readonly fromMs: number
  readonly baseline: Baseline
  readonly counts: readonly MessageCount[]
  /** A read was truncated. */
  readonly hasGaps?: boolean
}

export interface CapturedMember extends SavedMember {
  /** Absent until its log has been read, and in the captures of earlier releases. */
  readonly messages?: Messages
  readonly engine: string
  readonly host: string | null
  /** It led when the incident began. */
  readonly wasLeader: boolean
  readonly downtime: Downtime | null
  readonly readAtMs: number | null
  /** Its own log was read without an error or a gap, from the first of these times to the second. */
  readonly logSpan: readonly [number, number] | null
  /** Lines from before that span show that its log would tell of a shutdown. Absent: they were not read. */
  readonly loggedEarlier?: boolean
  /** What its clients have failed to do, as the polls have measured it. */
  readonly clientsFail?: 'logins' | 'requests'
  readonly clientErrorsPerSecond?: number
  readonly hostSilentAtMs: number | null
  /** Something else on its host went on responding, so the host was not down. */
  readonly hasLiveNeighbour?: true
  readonly sockets: Sockets | null
  readonly counters?: readonly SavedCounter[]
  /** The lock queue in `sessions` was gone at the last reading. */
  readonly isQueueOver?: boolean
  /** The last lock queue that polls have shown. They keep their connection when a queue has used up all others. */
  readonly polledQueue?: {
    readonly sinceMs: number
    readonly session: string | undefined
    readonly count: number
    readonly isPresent: boolean
  }
  readonly unread: readonly Omit<UnreadSource, 'clusterId' | 'members'>[]
}

export const isHostAway = ({ unread }: CapturedMember): boolean =>
  unread.some(({ source, code }) => source !== 'engine' && code === 'unreachable')

/** The latest comparison of the members' declarations with their hosts. */
export interface SavedFormation extends Pick<Comparison, 'uncompared'> {
  readonly atMs: number
  /** What was known of the members when it began. */
  readonly basis: string
  /** The members that have not joined and do not respond, although their process runs. */
  readonly runningIds: readonly string[]
  /** The console had seen one of those that have not joined serve as a member. */
  readonly hasWorked: boolean
  /** The last mismatch. It stays once it is corrected, as the cause of the incident. */
  readonly found?:
    | {
        readonly mismatch: Mismatch
        readonly sinceMs: number
        readonly seenAtMs: number
        /** Undefined while the members are stopped. */
        readonly isPresent: boolean | undefined
        /** The latest line of its rejection. */
        readonly line?: LogEntry | undefined
      }
    | undefined
}

export interface Capture {
  readonly clusterId: string
  /** The incident's start, or the failure that last reopened it. */
  readonly sinceMs: number
  /** When writes began to fail. A stall or a surge of errors is noticed only once it has lasted. */
  readonly failingSinceMs?: number | null
  /** The incident's end. Nothing later can have caused it. */
  readonly untilMs?: number
  /** The fault may be older than `sinceMs`, because Quorate had only just begun to watch. */
  readonly isOnsetUnseen?: boolean
  /** The symptom is a surge of errors in log files, which no poll has measured. */
  readonly isFromFiles?: true
  /** Only if it was reopened: the causes of its earlier failures. */
  readonly earlier?: readonly CauseLink[]
  /** The start is from the evidence on unobserved time. */
  readonly isBackdated?: true
  /** Earlier lines are too old, or belong to the cluster's previous incident. */
  readonly earliestMs: number
  /** The members that the incident names. */
  readonly nodeIds: readonly string[]
  /** Those that any of its alerts has named. */
  readonly alertedNodeIds?: readonly string[]
  /** Its `cause`, then the rules of its alerts. */
  readonly codes: readonly string[]
  /** The cluster's store, if that accepted no writes. */
  readonly lostStores: readonly {
    readonly clusterId: string
    readonly name: string
    readonly atMs: number
    readonly isOver?: boolean
    readonly untilMs?: number
  }[]
  readonly members: readonly CapturedMember[]
  /** A comparison is under way or due. It is not saved. */
  readonly isComparing?: boolean
  /** What had changed before the incident, which stores that itself. */
  readonly changes?: readonly IncidentChange[]
  /** Only if a member had not joined. */
  readonly formation?: SavedFormation | undefined
}

export const TIMING = {
  /** The error of a corrected time. Some logs have whole seconds. */
  slackMs: 2_000,
  /** Events this close are one failure. */
  togetherMs: 15_000,
  /** A member may respond for this long after a request to shut down. */
  shutdownMs: 30_000,
  /** A fault may precede its incident by this long, or be logged that much later: replication times out in 60 s. */
  faultMs: 90_000,
  /** A message that begins at most this long before the first symptom begins with it. */
  leadMs: 5_000,
  /** Lines are saved from this long before a failure. */
  savedMs: 120_000,
  /** How far back a log is read for its baseline. A quiet log reaches the last good start that way. */
  baselineMs: 7 * 86_400_000,
  /** A process logs for this long before its `starting` line. */
  preambleMs: 5_000,
  /** After a longer pause, the same event is a new one. */
  pauseMs: 900_000,
  /** The start of a restart follows its shutdown within this time. */
  restartMs: 4_000,
} as const
