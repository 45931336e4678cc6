/**
 * A query that is stuck in a SQL server keeps its session after the client has left. Repeating it in each new session
 * would use up `max_connections`, so a new session first asks whether the last one has ended.
 */
import { t } from '#core/base'
import { connectionError, DriverError } from '../connection/errors'
import type { MemberConnection } from '../connection/member-connection'
import type { ConnectionConfig } from '../engine'

/** Less than a poll waits. It also tells the session from a later one with the same id. */
export const STUCK_SECONDS = 10

export interface PolledSession {
  /** The server's id of the session. */
  readonly pid: unknown
  /** When the query without a response was sent, by `performance.now()`; null if there is none. */
  readonly unansweredSinceMs: number | null
}

const LAST_SESSIONS = new WeakMap<ConnectionConfig, PolledSession>()

/** Makes `session` the one that polls the member. Throws while the query of the one before is still running. */
export async function succeedSession(
  { endpoint, access }: Pick<MemberConnection, 'endpoint' | 'access'>,
  session: PolledSession,
  isStuck: (pid: number) => Promise<boolean>,
): Promise<void> {
  const { pid, unansweredSinceMs } = LAST_SESSIONS.get(access) ?? {}
  const wasAbandoned = performance.now() - (unansweredSinceMs ?? Infinity) >= 1_000 * STUCK_SECONDS
  if (wasAbandoned && typeof pid === 'number' && (await isStuck(pid)))
    throw new DriverError(
      connectionError(
        'unreachable',
        'unknown',
        'status',
        t`${endpoint} is running, but a status query is hanging in session ${pid}.`,
        t`Find out what that session is waiting for. Polling will resume when the session ends.`,
      ),
    )
  LAST_SESSIONS.set(access, session)
}
