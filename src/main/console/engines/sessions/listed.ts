/** A session as users see it: redacted, bounded, and with the verbs that it allows. */
import { createHash } from 'node:crypto'
import type { Translations } from '#contract/engines'
import type { ListedSession, SessionVerb } from '#contract/sessions'
import { redactMessage } from '#core/base'
import { text } from '../../operations/verb'
import { STATEMENT_CHARACTERS_MAX, type EngineSessions, type RawSession, type SessionIdentity } from './driver'

const NAME_CHARACTERS_MAX = 200

export const refOf = ({ id, identity }: SessionIdentity): string =>
  `${id}@${createHash('sha256').update(identity).digest('hex').slice(0, 8)}`

export const isBusy = ({ state }: RawSession): boolean => state === 'active' || state === 'waiting'

export function whyRefused(verb: SessionVerb, session: RawSession): Translations | null {
  const { kind, refusal, awaitsReplica, isEnding } = session
  if (kind === 'replay' || kind === 'replication')
    return text(
      'It is a replication worker, and ending it would interrupt replication.',
      '这是复制进程，结束它会中断复制。',
    )
  if (refusal) return refusal
  if (kind !== 'client' && kind !== 'maintenance') return text('It belongs to the engine itself.', '它属于引擎自身。')
  if (awaitsReplica)
    return text(
      'Its commit may be waiting for a standby. Ending it would leave a write that no standby has confirmed.',
      '它的提交可能正在等待备库。结束它会留下未经任何备库确认的写入。',
    )
  if (isEnding) return text('It was terminated already, and is rolling back.', '它已被终止，正在回滚。')
  return verb === 'cancel' && !isBusy(session)
    ? text(
        'No query is running, so cancelling has no effect. Terminate it instead.',
        '没有正在运行的查询，取消不起作用。请改为终止。',
      )
    : null
}

const printable = (raw: string): string | null => raw.replace(/[\s\p{C}]+/gu, ' ').trim() || null

/** For text that a client has chosen. */
export const cleanName = (raw: string | null | undefined): string | null =>
  raw ? printable(redactMessage(raw.slice(0, NAME_CHARACTERS_MAX))) : null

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
