import { encodeQuery } from './queries'
import { decodeReply, type SessionUse } from './replies'
import type { StateMachine } from './types'

/** Queries a state machine for its open sessions, least recently used first. */
export function openSessions(state: Pick<StateMachine, 'query'>): readonly SessionUse[] {
  const reply = decodeReply(state.query(encodeQuery({ kind: 'sessions' })))
  return reply?.kind === 'sessions' ? reply.sessions : []
}
