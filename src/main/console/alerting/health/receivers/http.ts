/** One HTTP request to a receiver. No redirect is followed, so the message and its credentials reach no other URL. */
import type { IncomingMessage } from 'node:http'
import { hostOf } from '#contract/loopback'
import { t, type Text } from '#core/base'
import { DeadlineError, ProxyError, readBody, send, TooLargeError } from '#main/outgoing'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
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
  /** Judges a response by its body. Without it, only the body of an error is read. */
  readonly judge?: (body: string) => Delivery
  /** Whether, after this result, to send it again with the service's own time if that differs from ours. */
  readonly dependsOnClock?: (failure: Delivery) => boolean
}

interface Outcome {
  readonly failure: Delivery
  /** How far the service's clock is ahead of ours. */
  readonly offsetMs?: number
}

/** A receiver cannot delay a page for longer. */
export const RETRY_AFTER_MS_MAX = 15 * 60_000
const BODY_BYTES_MAX = 64 * 1024
const ERROR_BODY_TIMEOUT_MS = 1_000
/** Client errors that pass: a proxy's login, timeout, too early, and too many requests. */
const TRANSIENT_STATUSES = [407, 408, 425, 429]
const HINTS: Readonly<Record<number, Text>> = {
  400: t`Check that the receiver’s kind matches this service, and check the key if one is required.`,
  401: t`Check the credentials.`,
  403: t`Check the credentials and their permissions.`,
  404: t`Check the URL. The service may have revoked it.`,
  410: t`The channel or integration no longer exists. Create a new one.`,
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
  const reason = t`The server responded with status ${status}.`
  if (status >= 300 && status < 400)
    return notDelivered(reason, t`Quorate does not follow redirects. Specify the final URL.`)
  const retryAfter = retryAfterOf(response, nowMs)
  if (status >= 400 && status < 500 && !TRANSIENT_STATUSES.includes(status) && retryAfter.retryAfterMs === undefined)
    return refused(
      t`The server refused the message with status ${status}.`,
      HINTS[status] ?? t`Check the URL, and that the receiver’s kind matches this service.`,
    )
  return {
    ...notDelivered(reason, status === 429 ? t`The service is rate-limiting requests.` : undefined),
    ...retryAfter,
  }
}

async function deliveryOf(response: IncomingMessage, judge: HttpRequest['judge'], nowMs: number): Promise<Delivery> {
  const status = response.statusCode ?? 0
  const read = async (): Promise<string> => String(await readBody(response, BODY_BYTES_MAX))
  if (status < 300) return judge ? judge(await read()) : null
  const failure = failureOf(response, nowMs)
  if (status < 400) return failure
  const body = await withTimeoutOr(
    read().catch(() => ''),
    ERROR_BODY_TIMEOUT_MS,
    '',
  )
  // A bot may report its rate limit under status 400.
  const judged = failure.isRefusal && judge?.(body)
  return judged?.retryAfterMs === undefined ? { ...failure, response: body } : judged
}

function errorOf(error: unknown): DeliveryFailure {
  if (error instanceof ProxyError) return notDelivered(t`The proxy ${error.predicate}.`, error.hint)
  if (error instanceof DeadlineError) return timedOut(DELIVERY_TIMEOUT_MS)
  return error instanceof TooLargeError ? notDelivered(t`The response is too large.`) : unreachable(error)
}

export async function sendRequest(
  { url, body, headers, ca, judge }: HttpRequest,
  nowMs: () => number,
  signal: AbortSignal,
): Promise<Outcome> {
  const [, host] = Object.entries(headers ?? {}).find(([name]) => name.toLowerCase() === 'host') ?? []
  const request = {
    method: body === undefined ? 'GET' : 'POST',
    headers: { ...(body !== undefined && { 'Content-Type': 'application/json' }), ...headers },
    serverName: host === undefined ? undefined : hostOf(new URL(`https://${host}`)),
    timeoutMs: DELIVERY_TIMEOUT_MS,
  }
  try {
    return await send(url, { ...request, body, ca, signal }, async (response) => ({
      offsetMs: Date.parse(response.headers.date ?? '') - nowMs() || 0,
      failure: await deliveryOf(response, judge, nowMs()),
    }))
  } catch (error) {
    return { failure: errorOf(error) }
  }
}
