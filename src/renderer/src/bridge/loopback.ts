/** The WebSocket to `quorate serve`, opened with a token from the page's address or with the session's cookie. */
import { fail, ok, t, type Result } from '#core/base'
import { LOOPBACK_PROTOCOL, loopbackProtocols, loopbackSocketUrl } from '#contract/loopback'
import { webSocketChannel, type Channel } from '#wire/channel'
import type { Connector } from '#wire/client'
import { isRejected, readSession, restartPage } from './session'

const NO_TOKEN = fail(
  'no-token',
  t`This URL has no access token.`,
  t`Open the URL printed by “quorate serve”, including everything after the #.`,
)
const LOOPBACK_GONE = fail(
  'loopback-gone',
  t`The console service cannot be reached.`,
  t`Check that “quorate serve” is still running. After a restart, open the new URL that it prints.`,
)
const SERVER_GONE = fail(
  'server-gone',
  t`The server cannot be reached.`,
  t`If you use a reverse proxy, check that it forwards WebSocket connections.`,
)

function openSocket(token: string | null, signal: AbortSignal): Promise<Channel | null> {
  return new Promise((resolve) => {
    const socket = new WebSocket(
      loopbackSocketUrl(location),
      token === null ? [LOOPBACK_PROTOCOL] : [...loopbackProtocols(token)],
    )
    signal.addEventListener('abort', () => socket.close(), { once: true })
    socket.addEventListener('open', () => resolve(webSocketChannel(socket)), { once: true })
    socket.addEventListener('close', () => resolve(null), { once: true })
  })
}

/** `isShared`: the server may have a session for this browser. */
export function loopbackConnector(token: string | null, isShared = false): Connector {
  return async (signal): Promise<Result<Channel>> => {
    if (token === null && !isShared) return NO_TOKEN
    const channel = await openSocket(token, signal)
    if (channel) return ok(channel)
    // A browser does not tell why a WebSocket was refused.
    const session = await readSession()
    if (session && token !== null && (await isRejected(token))) restartPage(session.isSignedIn ? null : 'unauthorized')
    else if (session?.isShared && token !== null) restartPage(null)
    else if (session?.isShared && !session.isSignedIn) restartPage('ended')
    return (session?.isShared ?? isShared) ? SERVER_GONE : token === null ? NO_TOKEN : LOOPBACK_GONE
  }
}
