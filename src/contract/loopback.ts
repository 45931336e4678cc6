/**
 * How a page connects to the console service behind `quorate serve`. The page's URL carries this run's token in its
 * fragment, `#token=…`, which browsers never send. The page opens `new WebSocket(loopbackSocketUrl(location),
 * loopbackProtocols(token))`: the token is offered as an extra subprotocol, so it appears in no request URL and no log.
 * A wrong token, Host or Origin is rejected before the connection opens.
 */
export const LOOPBACK_SOCKET_PATH = '/console'
export const LOOPBACK_PROTOCOL = 'quorate.1'
const TOKEN_PROTOCOL_PREFIX = 'token.'
/** The parameter name in the URL fragment. */
export const TOKEN_PARAMETER = 'token'

/**
 * Returns the subprotocols to offer, the real one first. The token is base64url, which is valid in a subprotocol name.
 */
export function loopbackProtocols(token: string): readonly [string, string] {
  return [LOOPBACK_PROTOCOL, `${TOKEN_PROTOCOL_PREFIX}${token}`]
}

/** Returns the token among the offered subprotocols; null if it or the real protocol is missing. */
export function tokenInProtocols(protocols: readonly string[]): string | null {
  if (!protocols.includes(LOOPBACK_PROTOCOL)) return null
  return protocols.find((each) => each.startsWith(TOKEN_PROTOCOL_PREFIX))?.slice(TOKEN_PROTOCOL_PREFIX.length) ?? null
}

/** Returns the token in a URL fragment; null if there is none. */
export function tokenInFragment(fragment: string): string | null {
  const match = /[#&]token=([A-Za-z0-9_-]{43,128})(?:&|$)/.exec(fragment)
  return match?.[1] ?? null
}

/** Returns the sub-path of a page, without a last slash. */
export const directoryOf = ({ pathname }: { readonly pathname: string }): string =>
  pathname.slice(0, pathname.lastIndexOf('/'))

export function loopbackSocketUrl(page: {
  readonly protocol: string
  readonly host: string
  readonly pathname: string
}): string {
  return `${page.protocol === 'https:' ? 'wss' : 'ws'}://${page.host}${directoryOf(page)}${LOOPBACK_SOCKET_PATH}`
}

/**
 * The version of the contract between a server and the programs that dial it. Raise it with each incompatible change.
 * A page needs none, because it comes from its server.
 */
export const PROTOCOL_VERSION = 1
/** Both ends send their PROTOCOL_VERSION in this header of the WebSocket handshake. The client decides. */
export const PROTOCOL_HEADER = 'quorate-protocol'
export const VERSION_HEADER = 'quorate-version'
/** A program asks for the sites of its token with this header. A link to a site does not, so no chain or loop forms. */
export const SITES_HEADER = 'quorate-sites'

/** Checks whether a text can be sent as a bearer token. */
export const isTokenText = (text: string): boolean => /^[!-~]{1,1024}$/.test(text)

/** Returns the host of a URL in lower case, without the brackets of an IPv6 address. */
export const hostOf = (url: { readonly hostname: string }): string =>
  url.hostname.replace(/^\[(.*)\]$/, '$1').toLowerCase()

export const isLoopbackHost = (host: string): boolean => /^(localhost|::1|127(\.\d{1,3}){3})$/.test(host)

export const AUTH_PATH = '/auth'
export const AUTH_ROUTES = {
  session: `${AUTH_PATH}/session`,
  token: `${AUTH_PATH}/token`,
  logout: `${AUTH_PATH}/logout`,
  /** Begins single sign-on. The parameter `next` is the fragment to return to. */
  login: `${AUTH_PATH}/login`,
  callback: `${AUTH_PATH}/callback`,
} as const

export interface SessionState {
  readonly isSignedIn: boolean
  /** False for a server that is opened with the token of its run, and has no sign-in page. */
  readonly isShared: boolean
  readonly singleSignOnUrl: string | null
}

/** The query parameter with which single sign-on returns a SignInError to the page. */
export const SIGN_IN_ERROR_PARAMETER = 'sign-in'
export const SIGN_IN_ERRORS = [
  'unauthorized',
  'rate-limited',
  'no-group',
  'attempt-expired',
  'provider-unreachable',
  'provider-refused',
  'provider-failed',
] as const
export type SignInError = (typeof SIGN_IN_ERRORS)[number]
