import type { IncomingMessage } from 'node:http'
import { describe, expect, it } from 'vitest'
import { newToken, tokensEqual } from '../listening'
import { createGuard } from './guard'

const TOKEN = newToken()
const request = (headers: Record<string, string>, again: readonly string[] = []): IncomingMessage => {
  const rawHeaders = [...Object.entries(headers).flat(), ...again]
  return { headers, rawHeaders } as unknown as IncomingMessage
}

describe('the guard', () => {
  const local = { host: '127.0.0.1', port: 8080, url: null, tls: null, proxies: null }
  const guard = createGuard(local)
  const six = createGuard({ ...local, host: '::1' })

  it('makes tokens of 256 bits, each its own', () => {
    expect(Buffer.from(TOKEN, 'base64url')).toHaveLength(32)
    expect(newToken()).not.toBe(TOKEN)
    expect(tokensEqual(TOKEN, TOKEN)).toBe(true)
    for (const wrong of ['', TOKEN.slice(1), `${TOKEN}A`, TOKEN.toLowerCase()])
      expect(tokensEqual(wrong, TOKEN)).toBe(false)
  })

  it('answers to its own names only', () => {
    for (const host of ['127.0.0.1:8080', 'localhost:8080', 'LOCALHOST:8080'])
      expect(guard(request({ host })).status).toBe(200)
    for (const host of ['[::1]:8080', 'localhost:8080']) expect(six(request({ host })).status).toBe(200)
    const foreign = [
      '',
      '127.0.0.1',
      'localhost',
      '127.0.0.1:80',
      '127.0.0.1:8080.evil.example',
      'evil.example:8080',
      '127.1:8080',
      '0.0.0.0:8080',
      '[::1]:8080',
      'user@127.0.0.1:8080',
      '127.0.0.1:8080/',
      '2130706433:8080',
    ]
    for (const host of foreign) expect(guard(request({ host })).status, host).toBe(403)
    expect(guard(request({})).status).toBe(403)
    expect(guard(request({ host: '127.0.0.1:8080' }, ['Host', 'evil.example'])).status).toBe(403)
  })

  it('accepts no other origin', () => {
    const status = (origin: string) => guard(request({ host: '127.0.0.1:8080', origin })).status
    expect(['http://127.0.0.1:8080', 'http://127.0.0.1:8081', 'null'].map(status)).toEqual([200, 403, 403])
  })

  const proxied = createGuard({ ...local, host: '0.0.0.0', url: new URL('https://ops.example:8443/q/'), proxies: [] })
  it.each([
    ['ops.example:8443', 'https://ops.example:8443', 200],
    ['ops.example', 'https://ops.example:8443', 200],
    ['10.0.0.5:8080', 'https://ops.example:8443', 200],
    ['localhost:9000', 'http://localhost:9000', 200],
    ['ops.example', 'http://ops.example', 403],
    ['ops.example', 'https://ops.example', 403],
    ['127.0.0.1:8080', 'http://127.0.0.1:8081', 403],
    ['evil.example:8080', 'https://ops.example:8443', 403],
    ['ops.example:99999', 'https://ops.example:8443', 403],
    ['x@ops.example', 'https://ops.example:8443', 403],
  ])('behind a proxy, answers the Host %s and the Origin %s with %i', (host, origin, status) => {
    expect(proxied(request({ host, origin })).status).toBe(status)
  })

  it('with TLS, answers to any name, but only to its page of that name', () => {
    const secure = createGuard({ ...local, host: '0.0.0.0', tls: { certFile: '', keyFile: '' } })
    const status = (host: string, origin: string) => secure(request({ host, origin })).status
    expect(status('eu-1.example:8080', 'https://eu-1.example:8080')).toBe(200)
    expect(status('eu-1.example:8080', 'https://evil.example:8080')).toBe(403)
    expect(status('eu-1.example:8080', 'http://eu-1.example:8080')).toBe(403)
    expect(status('a; script-src *', 'https://a; script-src *')).toBe(403)
  })
})
