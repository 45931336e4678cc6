/** One HTTP request to a receiver. No redirect is followed, so the message and its credentials reach no other URL. */
import http, { type IncomingMessage, type OutgoingHttpHeaders } from 'node:http'
import https, { type RequestOptions } from 'node:https'
import { unescape } from 'node:querystring'
import { checkServerIdentity } from 'node:tls'
import { hostOf } from '../../../../../contract/loopback'
import { notDelivered, refused, unreachable, type Delivery, type DeliveryFailure } from './delivery'
import { proxyFor } from './proxy'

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
const BODY_CHARACTERS_MAX = 64 * 1024
/** Client errors that pass: timeout, too early, and too many requests. */
const TRANSIENT_STATUSES = [408, 425, 429]
const HINTS: Readonly<Record<number, string>> = {
  400: 'Check that the kind fits this service, and its key if it takes one.',
  401: 'Check the credentials.',
  403: 'Check the credentials, and what they allow.',
  404: 'Check the URL. The service may have revoked it.',
  410: 'The channel or integration no longer exists. Create a new one.',
}

export const basicAuthorization = (user: string, password: string): string =>
  `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`

const credentialsIn = ({ username, password }: URL, header: string): OutgoingHttpHeaders =>
  username + password === '' ? {} : { [header]: basicAuthorization(unescape(username), unescape(password)) }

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
  if (status === 407) return proxyFailure(status)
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

const proxyFailure = (status = 0): DeliveryFailure =>
  notDelivered(`The proxy responded with status ${status}.`, 'Check HTTPS_PROXY, HTTP_PROXY and NO_PROXY.')

async function readBody(response: IncomingMessage): Promise<string> {
  let body = ''
  for await (const part of response.setEncoding('utf8') as AsyncIterable<string>)
    if ((body += part).length > BODY_CHARACTERS_MAX) break
  return body
}

/** HTTPS passes a proxy in a tunnel, which hides everything but host and port. Plain HTTP is forwarded by it. */
async function routeTo(
  url: URL,
  ca: string | undefined,
  proxy: URL | null,
  signal: AbortSignal,
): Promise<RequestOptions> {
  const path = url.pathname + url.search
  const at = (server: URL): RequestOptions => ({
    protocol: server.protocol,
    hostname: hostOf(server),
    port: server.port,
    agent: false,
  })
  if (proxy === null) return { ...at(url), path, ca }
  if (url.protocol === 'http:')
    return {
      ...at(proxy),
      path: url.origin + path,
      headers: { Host: url.host, ...credentialsIn(proxy, 'Proxy-Authorization') },
    }
  const { HttpsProxyAgent } = await import('https-proxy-agent')
  return {
    ...at(url),
    path,
    ca,
    agent: new HttpsProxyAgent(proxy, { signal }),
    // In a tunnel to an IP address, the certificate would be compared with the proxy's name.
    checkServerIdentity: (_name, certificate) => checkServerIdentity(hostOf(url), certificate),
  }
}

export async function sendRequest(
  { url, body, headers, ca, judge }: HttpRequest,
  nowMs: () => number,
  signal: AbortSignal,
): Promise<Delivery> {
  const proxy = proxyFor(url)
  if (proxy instanceof Error) return notDelivered(proxy.message, 'Correct it, then restart Quorate.')
  const route = await routeTo(url, ca, proxy, signal)
  const options: RequestOptions = {
    ...route,
    signal,
    method: body === undefined ? 'GET' : 'POST',
    headers: {
      'User-Agent': 'Quorate',
      ...(body !== undefined && { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(body) }),
      ...(route.headers as OutgoingHttpHeaders | undefined),
      ...credentialsIn(url, 'Authorization'),
      ...headers,
    },
  }
  return new Promise((done) => {
    let isAtProxy = proxy !== null
    const onError = (error: unknown): void => done(unreachable(error, isAtProxy ? 'The proxy' : undefined))
    const request = (options.protocol === 'https:' ? https : http).request(options, (response) => {
      const isAccepted = Math.floor((response.statusCode ?? 0) / 100) === 2
      if (isAccepted && judge) return void readBody(response).then(judge).then(done, onError)
      done(isAccepted ? null : failureOf(response, nowMs()))
      response.destroy()
    })
    request.on('proxyConnect', ({ statusCode }: { statusCode: number }) => {
      isAtProxy = false
      if (statusCode !== 200) done(proxyFailure(statusCode))
    })
    request.on('error', onError).end(body)
  })
}
