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
  const match = /[#&]token=([A-Za-z0-9_-]{43})(?:&|$)/.exec(fragment)
  return match?.[1] ?? null
}

export function loopbackSocketUrl(page: { readonly host: string }): string {
  return `ws://${page.host}${LOOPBACK_SOCKET_PATH}`
}
