import { writeFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { newIdentity, serveHttp, serveProxy, serveReplies, setVariables } from '#test/integration/support/mock-servers'
import { DeadlineError, download, openConnection, Origin, proxyFor, readBody, send, TooLargeError } from '.'

const DEADLINE = { timeoutMs: 5_000 }
const get = (url: URL, options: { ca?: string; timeoutMs?: number } = {}): Promise<string> =>
  send(url, { ...DEADLINE, ...options }, (response) => readBody(response, 1_000)).then(String)

describe('a proxy', () => {
  test.each<[string, string, boolean]>([
    ['https://a.example.com', '', true],
    ['https://a.example.com', 'x, .example.com', false],
    ['https://example.com', '*.example.com', false],
    ['https://notexample.com', 'example.com', true],
    ['https://example.com', 'example.com:443', false],
    ['https://example.com:8443', 'example.com:443', true],
    ['https://10.1.2.3', '10.0.0.0/8', false],
    ['https://11.1.2.3', '10.0.0.0/8,10.0.0.0/99', true],
    ['https://[fd00::1]', 'fd00::1', false],
    ['https://example.com', '*', false],
    ['https://localhost', '', false],
    ['http://example.com', '', false],
  ])('is chosen for %s despite NO_PROXY=%s: %s', (url, NO_PROXY, isUsed) =>
    expect(proxyFor(new URL(url), { https_proxy: 'proxy.test:3128', NO_PROXY }) instanceof URL).toBe(isUsed),
  )

  test.each(['http', 'https', 'socks5'] as const)('by %s carries TLS, and keeps its login', async (scheme) => {
    const identity = newIdentity()
    const [{ url, requests }, proxy] = [await serveHttp(undefined, identity), await serveProxy(scheme, identity)]
    setVariables({ HTTPS_PROXY: proxy.url, SSL_CERT_FILE: identity.file })
    expect([await get(url), proxy.tunnels]).toEqual(['ok', [url.host]])
    expect(requests[0]?.headers).not.toHaveProperty('proxy-authorization')
    // The certificate has the proxy's name, but not this one.
    await expect(get(new URL(`https://127.0.0.1:${url.port}`))).rejects.toThrow('does not match')
    setVariables({ HTTPS_PROXY: proxy.url.replace('me:', 'other:') })
    await expect(get(url)).rejects.toThrow(/^the proxy (responded with status 407|refused the login)$/)
  })

  test('by SOCKS gets an IPv6 address as bytes', async () => {
    const [{ url }, proxy] = [await serveHttp(), await serveProxy('socks5')]
    setVariables({ http_proxy: proxy.url })
    await get(new URL(`http://[::1]:${url.port}`))
    expect(proxy.tunnels).toEqual([`${'1'.padStart(32, '0')}:${url.port}`])
  })

  test.each([
    ['does not speak SOCKS 5', ['4854']],
    ['requires a login', ['05ff']],
    ['its rules forbid the connection', ['0500', '05020001000000000000']],
    ['there is no route', ['0500', '05040001000000000000']],
    ['the server refused the connection', ['0500', '05050001000000000000']],
    ['cannot connect: Socks5 proxy rejected connection - TTLExpired', ['0500', '05060001000000000000']],
  ])('by SOCKS fails with: %s', async (reason, replies) => {
    const { url } = await serveHttp()
    setVariables({ http_proxy: (await serveReplies('socks5', replies)).href })
    await expect(get(url)).rejects.toThrow(reason)
  })

  test('by SOCKS that stays silent is given up at the deadline', async () => {
    const proxy = await serveReplies('socks5', ['0500'])
    const opening = openConnection({ host: 'localhost', port: 1 }, proxy, { timeoutMs: 300 })
    await expect(opening).rejects.toThrow('(timeout)')
  })

  test('by SOCKS gets no password that the protocol cannot carry', async () => {
    const [{ url }, proxy] = [await serveHttp(), await serveProxy('socks5')]
    setVariables({ http_proxy: proxy.url.replace('p%40ss', 'p'.repeat(256)) })
    await expect(get(url)).rejects.toThrow('255 bytes')
  })

  test('that is mistyped is not bypassed', () => {
    expect(() => proxyFor(new URL('https://a.test'), { HTTPS_PROXY: 'ftp://proxy.test' })).toThrow('HTTPS_PROXY')
  })
})

test.each(['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS'])('%s counts unless a CA is given', async (name) => {
  const identity = newIdentity()
  const { url } = await serveHttp(undefined, identity)
  await expect(get(url)).rejects.toThrow('certificate chain')
  writeFileSync(identity.file, `-----BEGIN CERTIFICATE-----\ndamaged\n-----END CERTIFICATE-----\n${identity.ca}`)
  setVariables({ [name]: name.endsWith('DIR') ? identity.directory : identity.file })
  expect(await get(url)).toBe('ok')
  await expect(get(url, { ca: newIdentity().ca })).rejects.toThrow('certificate chain')
})

test('the deadline covers a body that never ends', async () => {
  const { url } = await serveHttp((_request, response) => response.write('.'))
  await expect(get(url, { timeoutMs: 100 })).rejects.toThrow(DeadlineError)
})

test.each(['identity', 'gzip'])('the size limit holds for the encoding %s', async (encoding) => {
  const body = encoding === 'gzip' ? gzipSync(Buffer.alloc(1_001)) : Buffer.alloc(1_001)
  const { url } = await serveHttp((_request, response) => response.setHeader('content-encoding', encoding).end(body))
  await expect(get(url)).rejects.toThrow(TooLargeError)
})

test('a burst of requests shares four connections', async () => {
  const { url, requests } = await serveHttp()
  const origin = new Origin(url, { ...DEADLINE, keepAlive: true })
  await Promise.all(Array.from({ length: 20 }, () => origin.request('/', {}, (response) => readBody(response, 10))))
  origin.close()
  expect(new Set(requests.map(({ socket }) => socket)).size).toBe(4)
})

test('only a download follows a redirect: without the login, and not out of TLS', async () => {
  const [target, identity] = [await serveHttp(), newIdentity()]
  const redirecting = (tls?: typeof identity) =>
    serveHttp((_request, response) => response.writeHead(302, { location: target.url.href }).end('moved'), tls)
  const first = await redirecting()
  first.url.username = 'me'
  expect([await get(first.url), String(await download(first.url, DEADLINE, 10))]).toEqual(['moved', 'ok'])
  expect([first, target].map(({ requests }) => requests.at(-1)?.headers.authorization)).toEqual([
    `Basic ${btoa('me:')}`,
    undefined,
  ])
  setVariables({ SSL_CERT_FILE: identity.file })
  await expect(download((await redirecting(identity)).url, DEADLINE, 10)).rejects.toThrow('points to a non-HTTPS URL')
})
