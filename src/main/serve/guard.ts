/**
 * Access control for the loopback server. Any web site can make a browser send requests to 127.0.0.1, and with DNS
 * rebinding even read the response. So the Host must be one of our names, the Origin must be ours, and the WebSocket
 * needs the token of this run.
 */
import type { IncomingMessage } from 'node:http'
import { tokenInProtocols } from '../../contract/loopback'
import { createRequestGuard, tokensEqual, type GuardResult } from '../listening'

export interface Guard {
  /** Checks the Host of every request, and its Origin if present. */
  request(request: IncomingMessage): GuardResult
  /** Checks a WebSocket upgrade: its Origin if present, and the token. */
  upgrade(request: IncomingMessage): GuardResult
}

/** `host`: the address listened on, 127.0.0.1 or ::1. */
export function createGuard(host: '127.0.0.1' | '::1', port: number, token: string): Guard {
  const request = createRequestGuard(host, port)
  return {
    request,
    upgrade: (incoming) => {
      const verdict = request(incoming)
      if (verdict.status !== 200) return verdict
      const offered = (incoming.headers['sec-websocket-protocol'] ?? '').split(',').map((each) => each.trim())
      const offeredToken = tokenInProtocols(offered)
      if (offeredToken === null || !tokensEqual(offeredToken, token))
        return { status: 401, reason: 'The token is missing or belongs to another run.' }
      return { status: 200 }
    },
  }
}
