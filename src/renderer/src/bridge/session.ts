/** The session of a browser with a shared server. Its cookie is out of the page's reach. */
import {
  AUTH_ROUTES,
  SIGN_IN_ERROR_PARAMETER,
  SIGN_IN_ERRORS,
  tokenInFragment,
  type SessionState,
  type SignInError,
} from '#contract/loopback'

/** Why the sign-in page is shown, or why signing in failed. */
export type SignInProblem = SignInError | 'ended' | 'unreachable' | 'wrong-address' | 'no-cookie'

/** Session storage key of a token from the page's address. */
const TOKEN_KEY = 'quorate.token'
const ENDED_KEY = 'quorate.session-ended'
/** The session's cookie, or the token of the page's address, no longer works. */
const ENDINGS = ['ended', 'unauthorized'] as const
const TIMEOUT_MS = 10_000
const PROBLEMS: Readonly<Record<number, SignInProblem>> = {
  400: 'unauthorized',
  401: 'unauthorized',
  403: 'wrong-address',
  429: 'rate-limited',
}

/** Returns null if the server cannot be reached. */
const send = (route: string, body?: object): Promise<Response | null> =>
  fetch(`.${route}`, {
    signal: AbortSignal.timeout(TIMEOUT_MS),
    ...(body && { method: 'POST', body: JSON.stringify(body), headers: { 'Content-Type': 'application/json' } }),
  }).catch(() => null)

export async function readSession(): Promise<SessionState | null> {
  const response = await send(AUTH_ROUTES.session)
  return response?.ok ? (response.json() as Promise<SessionState>).catch(() => null) : null
}

/** Returns null on success. */
export async function signIn(token: string): Promise<SignInProblem | null> {
  const response = await send(AUTH_ROUTES.token, { token })
  if (!response?.ok) return PROBLEMS[response?.status ?? 0] ?? 'unreachable'
  const session = await readSession()
  if (session?.isShared !== false) return session?.isSignedIn === false ? 'no-cookie' : null
  sessionStorage.setItem(TOKEN_KEY, token.trim())
  return null
}

/** A valid token passes the limit of failed attempts, so that refusal rejects a token too. */
export const isRejected = async (token: string): Promise<boolean> =>
  [401, 429].includes((await send(AUTH_ROUTES.token, { token }))?.status ?? 0)

/** Returns the address that begins single sign-on, and then returns to the present route. */
export const singleSignOnLink = (url: string): string => `${url}?next=${encodeURIComponent(location.hash)}`

let isSigningOut = false

/** Returns false if the server could not be told. */
export async function signOut(): Promise<boolean> {
  isSigningOut = true
  const isSignedOut = (await send(AUTH_ROUTES.logout, {}))?.ok === true
  if (isSignedOut) restartPage(null)
  else isSigningOut = false
  return isSignedOut
}

/** Reloads the page at the same route, so that it keeps nothing of what the session could see. */
export function restartPage(why: (typeof ENDINGS)[number] | null): void {
  sessionStorage.removeItem(TOKEN_KEY)
  if (why !== null && !isSigningOut) sessionStorage.setItem(ENDED_KEY, why)
  location.reload()
}

export const hasSessionEnded = (): boolean => sessionStorage.getItem(ENDED_KEY) !== null

/** Returns what led to the sign-in page, once. */
export function takeSignInProblem(): SignInProblem | null {
  const url = new URL(location.href)
  const error = SIGN_IN_ERRORS.find((each) => each === url.searchParams.get(SIGN_IN_ERROR_PARAMETER))
  const ending = ENDINGS.find((each) => each === sessionStorage.getItem(ENDED_KEY))
  sessionStorage.removeItem(ENDED_KEY)
  url.searchParams.delete(SIGN_IN_ERROR_PARAMETER)
  if (error) history.replaceState(null, '', url)
  return error ?? ending ?? null
}

/**
 * Moves the token from the URL to this tab's session storage, so that it is neither bookmarked nor visible on screen.
 */
export function extractToken(): string | null {
  const token = tokenInFragment(location.hash)
  if (token === null) return sessionStorage.getItem(TOKEN_KEY)
  sessionStorage.setItem(TOKEN_KEY, token)
  history.replaceState(null, '', `${location.pathname}${location.search}#/`)
  return token
}
