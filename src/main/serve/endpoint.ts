/** Where a server listens, and the address that its users know it by. */
import type { IncomingMessage } from 'node:http'
import { hostname } from 'node:os'
import { isLoopbackHost } from '#contract/loopback'
import { joinHostPort } from '#core/base'

export interface Endpoint {
  readonly host: string
  /** 0 selects a free port. */
  readonly port: number
  /** The public address of the page. Its path ends in a slash. */
  readonly url: URL | null
  readonly tls: { readonly certFile: string; readonly keyFile: string } | null
  /** The addresses and networks of the reverse proxies. Null: there is none. */
  readonly proxies: readonly string[] | null
}

/** Checks whether the server is meant to be reached from other machines. */
export const isExposed = ({ host, url, proxies }: Endpoint): boolean =>
  !isLoopbackHost(host) || url !== null || proxies !== null

export const schemeOf = ({ tls }: Endpoint): string => (tls === null ? 'http' : 'https')

/** Returns the address to tell people. */
export function publicUrlOf(endpoint: Endpoint): URL {
  const { url, host, port } = endpoint
  const name = host === '0.0.0.0' || host === '::' ? hostname() : host
  return url ?? new URL(`${schemeOf(endpoint)}://${joinHostPort(name, port)}/`)
}

/** Returns the address of the page, for a request that has passed the guard. */
export function baseUrlOf(endpoint: Endpoint, { headers: { host, origin } }: Pick<IncomingMessage, 'headers'>): URL {
  const { url } = endpoint
  if (url !== null && (origin === undefined || origin === url.origin)) return url
  return new URL(origin ?? `${schemeOf(endpoint)}://${host}`)
}

/**
 * Splits a request's target, and removes the base path if it is there: a proxy may or may not strip it. The path is
 * empty for the base path without its last slash.
 */
export function pathUnder(
  { url }: Endpoint,
  target: string,
): { readonly path: string; readonly query: URLSearchParams } {
  const [path = ''] = target.split('?', 1)
  const base = url?.pathname.slice(0, -1) ?? ''
  return {
    path: `${path}/`.startsWith(`${base}/`) ? path.slice(base.length) : path,
    query: new URLSearchParams(target.slice(path.length)),
  }
}
