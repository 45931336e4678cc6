import type { MemberConnection } from '#console/engines/connection/member-connection'
import type { Deck } from '../deck'
import { Session, unreachable } from './session'

interface Subject {
  readonly transport: MemberConnection
  /** A four-letter word, or `getData` for the configuration's znode. */
  readonly request: string
  readonly timeoutMs?: number
}

const TIMED_OUT = 'timed out'

export const zookeeper = (deck: Deck, { transport, request, timeoutMs }: Subject, send: () => Promise<unknown>) =>
  new Session(deck, 'zookeeper', transport).requestOnce({
    request,
    send,
    ...(timeoutMs && { timeout: { ms: timeoutMs, error: () => new Error(TIMED_OUT) } }),
    outcomeOf: (error) => {
      if ((error as Error).message === TIMED_OUT) return 'unanswered'
      // A server without a quorum ends its sessions, and still responds to four-letter words.
      return request === 'getData' ? 'rejected' : 'broken'
    },
    unavailable: unreachable,
  })
