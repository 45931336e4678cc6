/** A session as users see it: redacted, bounded, and with the verbs that it allows. */
import { createHash } from 'node:crypto'
import { redactName, t, type Translations } from '#core/base'
import type { ListedSession, SessionVerb } from '#contract/sessions'
import { STATEMENT_CHARACTERS_MAX, type EngineSessions, type RawSession, type SessionIdentity } from './driver'

export const refOf = ({ id, identity }: SessionIdentity): string =>
  `${id}@${createHash('sha256').update(identity).digest('hex').slice(0, 8)}`

export const isBusy = ({ state }: RawSession): boolean => state === 'active' || state === 'waiting'

export function whyRefused(verb: SessionVerb, session: RawSession): Translations | null {
  const { kind, refusal, awaitsReplica, isEnding } = session
  if (kind === 'replay' || kind === 'replication')
    return t`The session is a replication worker, and terminating it would interrupt replication.`
  if (refusal) return refusal
  if (kind !== 'client' && kind !== 'maintenance') return t`The session belongs to the engine itself.`
  if (awaitsReplica)
    return t`The session’s commit may be waiting for a standby. Terminating it would leave a write that no standby has confirmed.`
  if (isEnding) return t`The session has already been terminated, and is rolling back.`
  return verb === 'cancel' && !isBusy(session)
    ? t`No query is running, so cancelling would have no effect. Terminate the session instead.`
    : null
}

const printable = (raw: string): string | null => raw.replace(/[\s\p{C}]+/gu, ' ').trim() || null

/** For text that a client has chosen. */
export const cleanName = (raw: string | null | undefined): string | null => (raw ? printable(redactName(raw)) : null)

const age = (ms: number | null | undefined): number | null =>
  typeof ms === 'number' ? Math.max(0, Math.round(ms)) : null

export const listed = (session: RawSession, engine: Pick<EngineSessions, 'redact'>): ListedSession => ({
  id: session.id,
  ref: refOf(session),
  kind: session.kind,
  state: session.state,
  user: cleanName(session.user),
  application: cleanName(session.application),
  client: cleanName(session.client),
  database: cleanName(session.database),
  statement: printable(engine.redact(session.statement?.slice(0, STATEMENT_CHARACTERS_MAX) ?? '')),
  stateMs: age(session.stateMs),
  transactionMs: age(session.transactionMs),
  waitsFor: cleanName(session.waitsFor),
  holds: cleanName(session.holds),
  blockedBy: session.blockedBy ?? [],
  isInferred: session.isInferred ?? false,
  whyNot: { terminate: whyRefused('terminate', session), cancel: whyRefused('cancel', session) },
})
