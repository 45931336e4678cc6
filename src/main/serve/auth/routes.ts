/** `/auth`: how a browser signs in and out. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import * as v from 'valibot'
import { AUTH_ROUTES, SIGN_IN_ERROR_PARAMETER, type SessionState, type SignInError } from '#contract/loopback'
import { sendFailure, sendJson, sendText } from '../respond'
import type { Authenticator } from './authenticator'

interface Exchange {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly path: string
  readonly query: URLSearchParams
  readonly baseUrl: URL
}
type Route = (auth: Authenticator, exchange: Exchange) => void | Promise<void>

const ATTEMPT_LIFETIME_MS = 15 * 60_000
/** Longer than the requests to the provider may take. */
const PROVIDER_WAIT_MS = 30_000
const BODY_BYTES_MAX = 2_048
/** The page's route to return to. It is only ever a fragment, so it cannot lead to another site. */
const NEXT = /^#\/[!-~]{0,1500}$/

const attemptSchema = v.object({ state: v.string(), nonce: v.string(), verifier: v.string(), next: v.string() })

function parseJson<Schema extends v.GenericSchema>(schema: Schema, text: string): v.InferOutput<Schema> | null {
  try {
    return v.parse(schema, JSON.parse(text))
  } catch {
    return null
  }
}

const urlOf = (route: string, baseUrl: URL): URL => new URL(`.${route}`, baseUrl)

function returnToPage(
  { response, baseUrl }: Exchange,
  next: string,
  error: SignInError | null,
  cookies: string[] = [],
): void {
  const url = new URL(baseUrl)
  url.hash = next
  if (error !== null) url.searchParams.set(SIGN_IN_ERROR_PARAMETER, error)
  sendText(response, 303, 'Moved.', { Location: url.href, 'Set-Cookie': cookies })
}

const session: Route = (auth, { request, response, baseUrl }) =>
  sendJson(response, 200, {
    isSignedIn: auth.ofSession(request) !== null,
    isShared: auth.isShared,
    singleSignOnUrl: auth.oidc && urlOf(AUTH_ROUTES.login, baseUrl).href,
  } satisfies SessionState)

const signInWithToken: Route = async (auth, { request, response, baseUrl }) => {
  const isBounded = Number(request.headers['content-length']) <= BODY_BYTES_MAX
  // The client may disconnect in the middle of the body.
  const chunks = isBounded ? ((await request.toArray().catch(() => [])) as Buffer[]) : []
  const body = parseJson(v.object({ token: v.pipe(v.string(), v.trim()) }), Buffer.concat(chunks).toString())
  if (body === null)
    return sendFailure(response, 400, { code: 'invalid-input', message: 'Send {"token": "…"} as JSON.' })
  const caller = auth.ofToken(request, body.token, 'browser')
  if ('status' in caller) return sendFailure(response, caller.status, caller.failure, caller.headers)
  // The page of a server that is not shared keeps its token itself.
  sendJson(response, 200, {}, auth.isShared ? { 'Set-Cookie': auth.signIn(request, baseUrl, caller.name, body) } : {})
}

const signOut: Route = (auth, { request, response, baseUrl }) =>
  sendJson(response, 200, {}, { 'Set-Cookie': auth.signOut(request, baseUrl) })

const beginSingleSignOn: Route = async (auth, exchange) => {
  const { request, response, query, baseUrl } = exchange
  if (auth.oidc === null) return sendText(response, 404, 'Single sign-on is not configured.')
  request.setTimeout(PROVIDER_WAIT_MS)
  const next = NEXT.exec(query.get('next') ?? '')?.[0] ?? ''
  const begun = await auth.oidc.begin(urlOf(AUTH_ROUTES.callback, baseUrl))
  if (!begun.ok) {
    auth.countFailure(request, begun.error.message)
    return returnToPage(exchange, next, begun.error.code)
  }
  const attempt = Buffer.from(JSON.stringify({ ...begun.value.attempt, next })).toString('base64url')
  sendText(response, 303, 'Moved.', {
    Location: begun.value.url.href,
    'Set-Cookie': auth.attemptCookie.write(baseUrl, attempt, ATTEMPT_LIFETIME_MS),
  })
}

const finishSingleSignOn: Route = async (auth, exchange) => {
  const { request, response, query, baseUrl } = exchange
  if (auth.oidc === null) return sendText(response, 404, 'Single sign-on is not configured.')
  request.setTimeout(PROVIDER_WAIT_MS)
  const attempt = parseJson(attemptSchema, Buffer.from(auth.attemptCookie.read(request) ?? '', 'base64url').toString())
  const refuse = (code: SignInError, reason: string, cookies?: string[]): void =>
    returnToPage(exchange, attempt?.next ?? '', auth.countFailure(request, reason) ? 'rate-limited' : code, cookies)
  // The cookie stays: it may belong to a newer attempt in another tab.
  if (attempt === null || attempt.state !== query.get('state'))
    return refuse('attempt-expired', 'It has expired, or began in another browser.')
  const cleared = auth.attemptCookie.clear(baseUrl)
  const person = await auth.oidc.finish(urlOf(`${AUTH_ROUTES.callback}?${query.toString()}`, baseUrl), attempt)
  if (!person.ok) return refuse(person.error.code, person.error.message, [cleared])
  returnToPage(exchange, attempt.next, null, [auth.signIn(request, baseUrl, person.value.name, person.value), cleared])
}

const ROUTES = new Map<string, readonly [method: 'GET' | 'POST', Route]>([
  [AUTH_ROUTES.session, ['GET', session]],
  [AUTH_ROUTES.token, ['POST', signInWithToken]],
  [AUTH_ROUTES.logout, ['POST', signOut]],
  [AUTH_ROUTES.login, ['GET', beginSingleSignOn]],
  [AUTH_ROUTES.callback, ['GET', finishSingleSignOn]],
])

export async function serveAuth(auth: Authenticator, exchange: Exchange): Promise<void> {
  const { request, response, path } = exchange
  const found = ROUTES.get(path)
  if (found === undefined) return sendText(response, 404, 'Not found.')
  const [method, route] = found
  if (request.method !== method) return sendText(response, 405, `Only ${method} is supported.`, { Allow: method })
  // The guard has checked the Origin if there is one.
  if (method === 'POST' && request.headers.origin === undefined)
    return sendText(response, 403, "Only this server's own page signs in and out.")
  await route(auth, exchange)
}
