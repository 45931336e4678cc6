/**
 * Any web site can make a browser send requests to this server, and with DNS rebinding even read the response. So the
 * Host must be one of our names, and the Origin must be ours.
 */
import { isIP } from 'node:net'
import { hostOf, isLoopbackHost } from '#contract/loopback'
import { createRequestGuard, guardWith, type RequestGuard } from '../listening'
import { schemeOf, type Endpoint } from './endpoint'

const HOST = /^([a-z\d_.-]+|\[[a-f\d:.]+\])(:\d{1,5})?$/

export function createGuard(endpoint: Endpoint): RequestGuard {
  const { url, tls } = endpoint
  if (url === null && tls === null) return createRequestGuard(endpoint.host, endpoint.port)
  const ownUrl = (host: string): string => `${schemeOf(endpoint)}://${host}`
  const nameOf = (host: string): string => hostOf(new URL(ownUrl(host)))
  // A foreign name fails the browser's check of the certificate, and an IP address cannot be rebound.
  const isOwnName = (name: string): boolean =>
    tls !== null || name === url?.hostname || name === 'localhost' || isIP(name) !== 0
  return guardWith({
    isOwnHost: (host) => HOST.test(host) && URL.canParse(ownUrl(host)) && isOwnName(nameOf(host)),
    // A page that came directly from this server, without the proxy, must have come over TLS or loopback.
    isOwnOrigin: (origin, host) =>
      origin === url?.origin || (origin === ownUrl(host) && (tls !== null || isLoopbackHost(nameOf(host)))),
    foreignHostReason:
      'This server accepts only the name in its configured URL. A reverse proxy must pass the Host header.',
  })
}
