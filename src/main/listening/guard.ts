/** Access tokens, and the checks that block cross-site requests to a port. */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { IncomingMessage } from 'node:http'

const TOKEN_BYTES = 32

export function newToken(): string {
  return randomBytes(TOKEN_BYTES).toString('base64url')
}

/** Compares in constant time. */
export function tokensEqual(given: string, token: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(given), digest(token))
}

export type GuardResult = { readonly status: 200 } | { readonly status: 401 | 403; readonly reason: string }

/**
 * Returns a function that checks a request's Host and, if present, its Origin. `host` is the listen address. Beyond
 * loopback the machine's names are unknown, so any Host is accepted.
 */
export function createRequestGuard(host: string, port: number): (request: IncomingMessage) => GuardResult {
  const hosts = new Set([host === '::1' ? '[::1]' : '127.0.0.1', 'localhost'].map((name) => `${name}:${port}`))
  const origins = new Set([...hosts].map((each) => `http://${each}`))
  const isOwn = (name: string): boolean => host === '0.0.0.0' || hosts.has(name.toLowerCase())
  return ({ headers, rawHeaders }) => {
    if (countOf(rawHeaders, 'host') !== 1 || !headers.host || !isOwn(headers.host))
      return { status: 403, reason: 'This server accepts only its own loopback name.' }
    if (headers.origin !== undefined && !origins.has(headers.origin))
      return { status: 403, reason: 'Other sites may not use this server.' }
    const site = headers['sec-fetch-site']
    if (site === 'cross-site' && headers['sec-fetch-mode'] !== 'navigate')
      return { status: 403, reason: 'Other sites may not use this server.' }
    return { status: 200 }
  }
}

function countOf(rawHeaders: readonly string[], name: string): number {
  let count = 0
  for (let i = 0; i < rawHeaders.length; i += 2) if (rawHeaders[i]?.toLowerCase() === name) count += 1
  return count
}
