/** The sessions of a database server: who holds its connections, and who blocks whom. */
import * as v from 'valibot'
import { call, READS_USER_DATA } from './define'
import type { Translations } from '#core/base'
import { clusterId, nodeId } from './fields'

export const SESSION_STATES = ['active', 'waiting', 'idle-in-transaction', 'idle'] as const
/** `waiting`: for a lock, another session or a replica. */
export type SessionState = (typeof SESSION_STATES)[number]

export const SESSION_VERBS = ['terminate', 'cancel'] as const
export type SessionVerb = (typeof SESSION_VERBS)[number]

/** A null is a value that the engine does not report. */
export interface Session {
  /** As the engine shows it, such as a process ID. */
  readonly id: string
  /** `replay` applies the primary's changes, and `replication` transfers them. `prepared` has no connection. */
  readonly kind: 'client' | 'maintenance' | 'replay' | 'replication' | 'prepared' | 'internal'
  readonly state: SessionState
  readonly user: string | null
  readonly application: string | null
  /** The client's host. */
  readonly client: string | null
  readonly database: string | null
  /** The running statement, or the last one of an idle session. Literals are redacted. */
  readonly statement: string | null
  /** How long it has been in its state. */
  readonly stateMs: number | null
  readonly transactionMs: number | null
  /** In the engine's words: the lock or event that it waits for, and the contested locks that it holds. */
  readonly waitsFor: string | null
  readonly holds: string | null
  readonly blockedBy: readonly string[]
  /** The engine does not name its blockers, so `blockedBy` has the likeliest. */
  readonly isInferred: boolean
}

export interface ListedSession extends Session {
  /** `ID@FINGERPRINT`. As a verb's `session`, it matches no later session with the same ID. */
  readonly ref: string
  /** Why a verb is refused; null if it is not. */
  readonly whyNot: Readonly<Record<SessionVerb, Translations | null>>
}

export interface BlockingRow extends ListedSession {
  /** 0 for a root. */
  readonly depth: number
  /** The number of sessions that wait behind it, listed or not. */
  readonly blocks: number
}

export type SessionCounts = Readonly<Record<SessionState, number>>

export interface ClientGroup extends Pick<Session, 'application' | 'user' | 'client'> {
  readonly total: number
  readonly states: SessionCounts
}

export interface MemberSessions {
  readonly atMs: number
  /** Of clients. */
  readonly connections: number
  readonly connectionsMax: number | null
  readonly states: SessionCounts
  readonly oldestTransactionMs: number | null
  /** Depth first, the largest tree first. A root that is `waiting` has an unknown blocker, or is in a deadlock. */
  readonly blocking: readonly BlockingRow[]
  /** Largest first. */
  readonly clients: readonly ClientGroup[]
  /** The oldest transactions and statements first. */
  readonly sessions: readonly ListedSession[]
  /** How many entries each list leaves out. */
  readonly omitted: Readonly<Record<'blocking' | 'clients' | 'sessions', number>>
  /** The views or commands that were read. */
  readonly source: string
  /** What could not be read, and the grant that it needs. */
  readonly notes: readonly Translations[]
}

/** Briefer waits are ordinary. */
const BLOCKING_MS_MIN = 2_000

/** The root of the largest tree, if terminating it would end a wait that has lasted. */
export function endableBlocker({ blocking: [head] }: MemberSessions): BlockingRow | null {
  if (!head?.blocks || head.whyNot.terminate || head.state === 'waiting') return null
  return (head.transactionMs ?? head.stateMs ?? 0) < BLOCKING_MS_MIN ? null : head
}

export const SESSIONS_TIMEOUT_MS = 8_000

export const sessionsContract = {
  /** Reads the member now. Statements are users' data, so a viewer may not. */
  'sessions.read': call<MemberSessions>('operate', READS_USER_DATA)(v.object({ clusterId, nodeId }), [
    'not-supported',
    'unavailable',
  ]),
} as const
