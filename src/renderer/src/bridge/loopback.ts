/** Session storage key of the access token for the WebSocket to `quorate serve`. */
import { fail, ok } from '../../../core/base'
import { loopbackProtocols, loopbackSocketUrl, tokenInFragment } from '../../../contract/loopback'
import { webSocketChannel } from '../../../wire/channel'
import type { Connector } from '../../../wire/client'

const TOKEN_KEY = 'quorate.token'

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

export function loopbackConnector(token: string | null): Connector {
  return (signal) =>
    new Promise((resolve) => {
      if (token === null)
        return resolve(
          fail(
            'no-token',
            'This address carries no access token.',
            'Open the address that “quorate serve” printed, with all that follows the #.',
          ),
        )
      const socket = new WebSocket(loopbackSocketUrl(location), [...loopbackProtocols(token)])
      const unreachable = fail(
        'loopback-gone',
        'The console service cannot be reached.',
        'See whether “quorate serve” still runs. After a restart, open the new address that it prints.',
      )
      signal.addEventListener('abort', () => socket.close(), { once: true })
      socket.addEventListener('open', () => resolve(ok(webSocketChannel(socket))), { once: true })
      socket.addEventListener('close', () => resolve(unreachable), { once: true })
    })
}
