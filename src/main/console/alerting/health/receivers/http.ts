/** One HTTP request to a receiver. No redirect is followed, so the message and its credentials reach no other URL. */
import type { IncomingMessage } from 'node:http'
import { hostOf } from '../../../../../contract/loopback'
import { DeadlineError, ProxyError, readBody, send, TooLargeError } from '../../../../outgoing'
import {
  DELIVERY_TIMEOUT_MS,
  notDelivered,
  refused,
  timedOut,
  unreachable,
  type Delivery,
  type DeliveryFailure,
} from './delivery'

export interface HttpRequest {
  readonly url: URL
  /** Without one, the request is a GET. */
  readonly body?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly ca?: string | undefined
  /** Judges a response with status 2xx by its body. Without it, no body is read. */
  readonly judge?: (body: string) => Delivery
}

/** A receiver cannot delay a page for longer. */
export const RETRY_AFTER_MS_MAX = 15 * 60_000
const BODY_BYTES_MAX = 64 * 1024
/** Client errors that pass: a proxy's login, timeout, too early, and too many requests. */
const TRANSIENT_STATUSES = [407, 408, 425, 429]
const HINTS: Readonly<Record<number, string>> = {
  400: 'Check that the kind fits this service, and its key if it takes one.',
  401: 'Check the credentials.',
  403: 'Check the credentials, and what they allow.',
  404: 'Check the URL. The service may have revoked it.',
  410: 'The channel or integration no longer exists. Create a new one.',
}

/** A date is compared with the server's own clock, if the response has it. */
function retryAfterOf({ headers }: IncomingMessage, nowMs: number): Pick<DeliveryFailure, 'retryAfterMs'> {
  const given = headers['retry-after']?.trim() ?? ''
  const waitMs = /^\d+(\.\d+)?$/.test(given)
    ? Number(given) * 1_000
    : Date.parse(given) - (Date.parse(headers.date ?? '') || nowMs)
  return waitMs > 0 ? { retryAfterMs: Math.min(waitMs, RETRY_AFTER_MS_MAX) } : {}
}

function failureOf(response: IncomingMessage, nowMs: number): DeliveryFailure {
  const status = response.statusCode ?? 0
  const reason = `The server responded with status ${status}.`
  if (status >= 300 && status < 400) return notDelivered(reason, 'Quorate follows no redirect. Give the final URL.')
  const retryAfter = retryAfterOf(response, nowMs)
  if (status >= 400 && status < 500 && !TRANSIENT_STATUSES.includes(status) && retryAfter.retryAfterMs === undefined)
    return refused(
      `The server refused the message with status ${status}.`,
      HINTS[status] ?? 'Check the URL, and that the kind fits this service.',
    )
  return { ...notDelivered(reason, status === 429 ? 'The service limits the rate.' : undefined), ...retryAfter }
}

export async function sendRequest(
  { url, body, headers, ca, judge }: HttpRequest,
  nowMs: () => number,
  signal: AbortSignal,
): Promise<Delivery> {
  const [, host] = Object.entries(headers ?? {}).find(([name]) => name.toLowerCase() === 'host') ?? []
  const request = {
    method: body === undefined ? 'GET' : 'POST',
    headers: { ...(body !== undefined && { 'Content-Type': 'application/json' }), ...headers },
    serverName: host === undefined ? undefined : hostOf(new URL(`https://${host}`)),
    timeoutMs: DELIVERY_TIMEOUT_MS,
  }
  try {
    return await send(url, { ...request, body, ca, signal }, async (response) => {
      if (Math.floor((response.statusCode ?? 0) / 100) !== 2) return failureOf(response, nowMs())
      return judge ? judge(String(await readBody(response, BODY_BYTES_MAX))) : null
    })
  } catch (error) {
    if (error instanceof ProxyError) return notDelivered(`The proxy ${error.predicate}.`, error.hint)
    if (error instanceof DeadlineError) return timedOut(DELIVERY_TIMEOUT_MS)
    return error instanceof TooLargeError ? notDelivered('The response is too large.') : unreachable(error)
  }
}
