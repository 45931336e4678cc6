/**
 * Who works on a member, as a poll shows it. Names, tables and statements are users' data: they go to the history of
 * activity, and never into an observation, which viewers and receivers get.
 */

/** What an active session waits for. `cpu`: nothing. `client`: its next statement, within a transaction. */
export const WAITS = ['cpu', 'disk', 'standby', 'lock', 'client', 'other'] as const
export type Wait = (typeof WAITS)[number]

/** `writes` and `sessionIds` are for each client. No details are fetched of a write or a read below these ages. */
export const ACTIVITY_LIMITS = {
  clients: 20,
  addresses: 3,
  writes: 8,
  sessionIds: 16,
  slowWriteMs: 20,
  longReadMs: 5_000,
} as const

/** A part that the engine does not show is empty. */
export interface ClientName {
  readonly application: string
  readonly user: string
}

/** What a slow write, or a replica's applier, works on. */
export interface Work {
  /** Redacted by the driver. */
  readonly statement?: string
  readonly table?: string
  /** How the engine finds the rows, in its own words: `COLLSCAN`, `find_row`. */
  readonly plan?: string
  /** The client at the head of the lock's queue, if the engine proves which it is. */
  readonly blocker?: ClientName & { readonly statement?: string }
}

export interface WriteInProgress extends Work {
  /** Since its transaction began. */
  readonly ageMs: number
  readonly wait: Wait
  /** It waits for a lock on a whole table, which writers never take from one another. */
  readonly isTableLock?: boolean
  /** It waits for the lock of a commit, which keeps it until a standby has confirmed. */
  readonly isBehindCommit?: boolean
}

/** A running statement that is not known to write. */
export interface LongRead extends Pick<Work, 'statement'> {
  readonly ageMs: number
}

/** Writes that the engine itself has counted and timed, since the previous sample that had this count. */
export interface TimedWrites {
  readonly count: number
  readonly totalMs: number
  /** The part of `totalMs` that went by in waiting for standbys. */
  readonly standbyMs?: number
}

/** The sessions of one application and user. Those of Quorate and of the engine itself are left out. */
export interface ClientSample extends ClientName {
  /** Without ports. */
  readonly addresses?: readonly string[]
  readonly connections: number
  /** Sessions at work, whether they read or write. */
  readonly active?: Readonly<Partial<Record<Wait, number>>>
  /** Sessions that write, or whose statement of the last seconds was a write, whatever its outcome. */
  readonly writers: number
  /** Of the writers, as the engine's log has them. */
  readonly sessionIds?: readonly number[]
  /** Oldest first. Young ones count too, since they show what is usual. */
  readonly writes?: readonly WriteInProgress[]
  /** The oldest. */
  readonly read?: LongRead
  readonly timed?: TimedWrites
}

/** Each part is reported once: a poll that has not read it omits it, and does not repeat a cached one. */
export interface ActivitySample {
  /** The busiest, writers first. A remainder has an empty name. Absence proves nothing: brief sessions are missed. */
  readonly clients?: readonly ClientSample[]
  /** Of the whole member. */
  readonly timed?: TimedWrites
  /** While commits wait for standbys: the members that they wait for, slowest first. */
  readonly standbyIds?: readonly string[]
  /** Reported by a replica that is behind. */
  readonly applying?: Work
  /** The optional grants and settings that would show more, in the engine's spelling: `PROCESS`, `userstat=1`. */
  readonly lacks?: readonly string[]
}
