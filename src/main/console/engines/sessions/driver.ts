/** What a driver provides for its sessions to be listed and ended. */
import type { Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import type { Session, SessionVerb } from '#contract/sessions'
import type { Context } from '../../operations/verb'

export const SESSIONS_MAX = 20_000
export const STATEMENT_CHARACTERS_MAX = 1_000

/** What tells a session, and its work, from later ones. Plans store it. */
export interface SessionIdentity extends Pick<Session, 'id'> {
  /** Differs between sessions of the same ID, also across restarts. */
  readonly identity: string
  readonly transactionId?: string | null
  /** A counter, or the time of its start. */
  readonly statementId?: number | null
}

/** Its statement is not redacted yet. */
export type RawSession = SessionIdentity &
  Pick<Session, 'kind' | 'state'> & { readonly [Key in keyof Session]?: Session[Key] | undefined } & {
    /** It commits, and may wait for a replica's acknowledgement. */
    readonly awaitsReplica?: boolean
    /** It was terminated, and still rolls back. */
    readonly isEnding?: boolean
    /** Why this engine cannot end it. */
    readonly refusal?: Translations
  }

export interface RawSessions {
  readonly sessions: readonly RawSession[]
  readonly connectionsMax: number | null
  readonly source: string
  readonly notes?: readonly Translations[]
}

export interface SessionServer<Control> {
  readonly control: Control
  /** Where clients connect, if the member is polled elsewhere. */
  readonly clientAddress: string | undefined
}

export interface EngineSessions<Control = unknown> {
  /** With `id`, it returns only that session, and may omit its blockers. */
  read(server: SessionServer<Control>, id?: string): Promise<RawSessions>
  redact(statement: string): string
  /** By how much two readings of one `statementId` can differ. Default: 0. */
  readonly statementIdSlack?: number
  /** As the plan shows it. */
  command(verb: SessionVerb, session: SessionIdentity): string
  whyDenied(server: SessionServer<Control>, verb: SessionVerb, session: RawSession): Promise<Explanation | null>
  end(
    server: SessionServer<Control>,
    verb: SessionVerb,
    session: RawSession,
    context: Context<Control>,
  ): Promise<unknown>
}

export const oldestTransactionFirst = (one: RawSession, other: RawSession): number =>
  (other.transactionMs ?? -1) - (one.transactionMs ?? -1)
