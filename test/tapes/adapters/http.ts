import type { HttpResponse } from '#console/engines/connection/http-client'
import { ABANDONMENT_COLUMNS } from '#console/engines/drivers/rabbitmq/responses'
import { DeadlineError, type HttpPool } from '#main/outgoing'
import type { Deck } from '../deck'

interface Subject {
  readonly endpoint: string
  readonly pool: HttpPool
  readonly line: string
  readonly body?: string
  readonly timeoutMs: number
}

export const DATE_RESOLUTION_MS = 1_000
/** How a server fails a new connection, at a limit or with an expired certificate, while it serves the open ones. */
const TURNED_AWAY = /CERT|ECONNRESET|EPIPE/
/** Vault's driver sends it over open connections and new ones, whose outcomes must stay apart. */
const ALSO_PROBED = 'GET /v1/sys/health'
const UNKNOWN_PAGE = { status: 404, text: '', dateMs: NaN, certificateEndsAtMs: Infinity }
/** Older tapes lack this field of OpenSearch's statistics, and still serve. */
const INDEX_TIME = ',nodes.*.indices.indexing.index_time_in_millis'

const usedPools = new WeakSet<HttpPool>()

export function http(
  deck: Deck,
  { endpoint, pool, line, body, timeoutMs }: Subject,
  send: () => Promise<HttpResponse>,
): Promise<HttpResponse> {
  const isFirst = !usedPools.has(pool)
  usedPools.add(pool)
  const request = body === undefined ? line.replace(INDEX_TIME, '') : `${line} ${body}`
  return deck.exchange({
    peer: `http ${endpoint}`,
    request: isFirst && line === ALSO_PROBED ? `(new connection) ${request}` : request,
    send,
    ifNeverSent: line.endsWith(ABANDONMENT_COLUMNS) ? { ...UNKNOWN_PAGE, status: 200, text: '{}' } : undefined,
    timeout: { ms: timeoutMs, error: () => new DeadlineError(timeoutMs) },
    outcomeOf: (error) => {
      if (error instanceof DeadlineError || pool.isClosed) return 'unanswered'
      return isFirst && TURNED_AWAY.test(String((error as NodeJS.ErrnoException).code)) ? 'rejected' : 'broken'
    },
    encode: ({ status, dateMs, certificateEndsAtMs, text }) => `${status} ${dateMs} ${certificateEndsAtMs}\n${text}`,
    decode: (reply, { retime }) => {
      const [head = ''] = reply.split('\n', 1)
      const [status = 0, clockMs = NaN, certificateEndsAtMs = Infinity] = head.split(' ').map(Number)
      const dateMs = retime(clockMs, DATE_RESOLUTION_MS)
      return { status, dateMs, certificateEndsAtMs, text: reply.slice(head.length + 1) }
    },
    unavailable: () => UNKNOWN_PAGE,
  })
}
