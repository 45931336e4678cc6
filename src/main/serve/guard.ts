/**
 * Who may speak to the loopback server. A page of any web site can make a browser send requests to 127.0.0.1, by DNS
 * rebinding even with a readable answer: so the Host must be one of our own names, the Origin our own, and the
 * WebSocket needs the token of this run.
 */
import type { IncomingMessage } from 'node:http'
import { tokenOffered } from '../../contract/loopback'
import { guardRequests, sameToken, type Verdict } from '../listening'

export interface Guard {
  /** For every request: its Host, and its Origin where it has one. */
  request(request: IncomingMessage): Verdict
  /** For a WebSocket: an Origin of our own if any, and the token. */
  upgrade(request: IncomingMessage): Verdict
}

/** `host`: the address listened on, 127.0.0.1 or ::1. */
export function createGuard(host: '127.0.0.1' | '::1', port: number, token: string): Guard {
  const request = guardRequests(host, port)
  return {
    request,
    upgrade: (incoming) => {
      const verdict = request(incoming)
      if (verdict.status !== 200) return verdict
      const offered = (incoming.headers['sec-websocket-protocol'] ?? '').split(',').map((each) => each.trim())
      const given = tokenOffered(offered)
      if (given === null || !sameToken(given, token))
        return { status: 401, reason: 'The token is missing or not of this run.' }
      return { status: 200 }
    },
  }
}
