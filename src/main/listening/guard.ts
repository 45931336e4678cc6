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

export type GuardResult = { readonly status: 200 } | { readonly status: 403; readonly reason: string }
export type RequestGuard = (request: Pick<IncomingMessage, 'headers' | 'rawHeaders'>) => GuardResult

/**
 * Returns a function that checks a request's Host and, if present, its Origin. `host` is the listen address. Beyond
 * loopback the machine's names are unknown, so any Host is accepted.
 */
export function createRequestGuard(host: string, port: number): RequestGuard {
  const address = host === '0.0.0.0' ? '127.0.0.1' : host
  const hosts = [address.includes(':') ? `[${address}]` : address, 'localhost'].map((name) => `${name}:${port}`)
  return guardWith({
    isOwnHost: (name) => host === '0.0.0.0' || hosts.includes(name),
    isOwnOrigin: (origin) => hosts.some((each) => origin === `http://${each}`),
    foreignHostReason: 'This server accepts only its own loopback name.',
  })
}

export interface OwnNames {
  /** `host` is the Host header, in lower case. */
  readonly isOwnHost: (host: string) => boolean
  readonly isOwnOrigin: (origin: string, host: string) => boolean
  readonly foreignHostReason: string
}

export function guardWith({ isOwnHost, isOwnOrigin, foreignHostReason }: OwnNames): RequestGuard {
  return ({ headers, rawHeaders }) => {
    const host = headers.host?.toLowerCase()
    if (countOf(rawHeaders, 'host') !== 1 || !host || !isOwnHost(host))
      return { status: 403, reason: foreignHostReason }
    const isCrossSite = headers['sec-fetch-site'] === 'cross-site' && headers['sec-fetch-mode'] !== 'navigate'
    if (isCrossSite || (headers.origin !== undefined && !isOwnOrigin(headers.origin, host)))
      return { status: 403, reason: 'Other sites may not use this server.' }
    return { status: 200 }
  }
}

function countOf(rawHeaders: readonly string[], name: string): number {
  let count = 0
  for (let i = 0; i < rawHeaders.length; i += 2) if (rawHeaders[i]?.toLowerCase() === name) count += 1
  return count
}
