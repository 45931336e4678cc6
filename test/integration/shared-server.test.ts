/** The HTTP side of a shared server and the client that dials it, with a stand-in for the console. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type OutgoingHttpHeaders } from 'node:http'
import { connect, type AddressInfo } from 'node:net'
import path from 'node:path'
import { duplexPair } from 'node:stream'
import { describe, expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { LOOPBACK_PROTOCOL, loopbackProtocols, PROTOCOL_HEADER, PROTOCOL_VERSION } from '#contract/loopback'
import { Sockets } from '#main/serve/sockets'
import { ok } from '#core/base'
import { dialServer, type DialOptions } from '#main/remote'
import { FAILURES_MAX } from '#main/serve/auth/failure-limit'
import type { Endpoint } from '#main/serve/endpoint'
import { startServer, type ServerOptions } from '#main/serve/server'
import type { Caller } from '#wire/handlers'
import { localhostCertificate } from './support/certificate'
import { value } from './support/console'
import { temporaryFolder } from './support/folders'

const TOKEN = 'qrt_of-ada'
const HOUR_MS = 3_600_000
const PROXIED = { url: new URL('https://ops.example/q/'), proxies: ['127.0.0.1'] }

async function start(endpoint: Partial<Endpoint> = {}, more: Partial<ServerOptions> = {}, folder = temporaryFolder()) {
  writeFileSync(path.join(folder, 'index.html'), '<head></head>')
  const revocation = new AbortController()
  const [callers, logged]: [Caller[], string[]] = [[], []]
  const log = (text: string): void => void logged.push(text)
  const server = value(
    await startServer({
      endpoint: { host: '127.0.0.1', port: 0, url: null, tls: null, proxies: null, ...endpoint },
      rendererDirectory: folder,
      version: '1.2.3',
      log: { info: log, warn: log, error: log },
      runToken: null,
      authenticate: (token, channel) =>
        token === TOKEN && !revocation.signal.aborted
          ? { name: 'ada', access: 'read', channel, signal: revocation.signal }
          : null,
      signIn: { oidc: null, sessionLifetimeMs: HOUR_MS },
      sessionsFile: path.join(folder, 'sessions.json'),
      nowMs: Date.now,
      isReady: () => true,
      onChannel: (channel, caller) => {
        callers.push(caller)
        caller.signal?.addEventListener('abort', () => channel.close())
        channel.onMessage((message) => channel.post(message))
      },
      onMetrics: (_request, response) => void response.end('metrics'),
      onApi: (_request, response, { caller, path: rest, query }) =>
        void response.end(`${caller.name} ${caller.channel} ${rest} ${query.toString()}`),
      ...more,
    }),
  )
  onTestFinished(() => server.close())
  const origin = `http://127.0.0.1:${server.port}`
  const send = (target: string, headers: Record<string, string> = {}, body?: string) =>
    fetch(origin + target, { headers, redirect: 'manual', ...(body !== undefined && { method: 'POST', body }) })
  const signIn = async (from = origin): Promise<string> =>
    (await send('/auth/token', { origin: from }, JSON.stringify({ token: ` ${TOKEN}\n` }))).headers.get('set-cookie') ??
    ''
  /** Returns the open socket, or the status of the refusal. */
  const upgrade = (headers: Record<string, string>, protocols: readonly string[] = [LOOPBACK_PROTOCOL]) =>
    new Promise<WebSocket | number>((resolve, reject) => {
      const socket = new WebSocket(`ws://127.0.0.1:${server.port}/console`, [...protocols], { headers })
      socket.on('open', () => resolve(socket)).on('error', reject)
      socket.on('unexpected-response', (_request, response) => resolve(response.resume().statusCode ?? 0))
    })
  return { server, origin, folder, revocation, callers, logged, send, signIn, upgrade }
}

const bearer = (token: string) => ({ authorization: `Bearer ${token}` })
const cookieOf = (header: string) => ({ cookie: `other=1; ${header.split(';')[0]}` })
const dial = (url: string, more: Partial<DialOptions> = {}) =>
  dialServer({ url, token: TOKEN, version: '1.0.0', ...more })
const codeOf = async (dialled: ReturnType<typeof dial>): Promise<string> => {
  const result = await dialled
  return result.ok ? 'ok' : result.error.code
}

/** Like an SSH channel, its stream is no socket. */
const tunnelTo = (port: number) => () => {
  const [near, far] = duplexPair()
  far.pipe(connect(port, '127.0.0.1').on('error', () => {})).pipe(far)
  return Promise.resolve(ok(near))
}

describe('the router', () => {
  it('serves the same routes whether or not the proxy strips the sub-path', async () => {
    const { send } = await start(PROXIED)
    for (const base of ['', '/q']) {
      const api = await send(`${base}/api/v1/clusters/a%2Fb?x=1`, bearer(TOKEN))
      expect(await api.text()).toBe('ada api /clusters/a%2Fb x=1')
      expect(await (await send(`${base}/healthz`)).text()).toBe('ok\n')
      expect(await (await send(`${base}/metrics?a=b`)).text()).toBe('metrics')
      expect((await send(`${base}/`)).headers.get('content-security-policy')).toContain('wss://ops.example;')
    }
    expect((await send('/q')).headers.get('location')).toBe('/q/')
    expect((await send('/qx/healthz')).status).toBe(404)
  })

  it('is live but not ready while it stops', async () => {
    const { send } = await start({}, { isReady: () => false })
    expect([(await send('/healthz')).status, (await send('/readyz')).status]).toEqual([200, 503])
  })

  it('takes a token for a WebSocket from the subprotocol or from Authorization', async () => {
    const { upgrade, callers } = await start()
    expect(await upgrade({})).toBe(401)
    expect(await upgrade(bearer('wrong'))).toBe(401)
    expect(await upgrade({ ...bearer(TOKEN), origin: 'http://127.0.0.1:1' })).toBe(403)
    await upgrade(bearer(TOKEN))
    await upgrade({}, loopbackProtocols(TOKEN))
    expect(callers.map(({ name, channel }) => `${name} ${channel}`)).toEqual(['ada browser', 'ada browser'])
  })

  it('has room for a team, but not for one person to take it all', async () => {
    const { upgrade } = await start({}, { authenticate: (name, channel) => ({ name, access: 'read', channel }) })
    const opened = await Promise.all(Array.from({ length: 129 }, () => upgrade(bearer('ada'))))
    expect(opened.filter((each) => typeof each === 'number')).toEqual([503])
    expect(await upgrade(bearer('bob'))).toBeInstanceOf(WebSocket)
  })

  it('limits the failures of an address, but never a valid token or another address', async () => {
    const { send, logged } = await start(PROXIED)
    const attempt = (token: string, from: string) =>
      send('/api/v1/clusters', { ...bearer(token), 'x-forwarded-for': from })
    for (let count = 0; count < FAILURES_MAX; count += 1)
      expect((await attempt('a-guess', `10.9.9.${count}, 192.0.2.1`)).status).toBe(401)
    const limited = await attempt('a-guess', '192.0.2.1')
    expect([limited.status, limited.headers.has('retry-after')]).toEqual([429, true])
    expect((await attempt(TOKEN, '192.0.2.1')).status).toBe(200)
    expect((await attempt('a-guess', '192.0.2.2')).status).toBe(401)
    expect(logged.filter((line) => line.includes('192.0.2.1'))).toHaveLength(FAILURES_MAX)
    expect(logged.join()).not.toContain('a-guess')
  })
})

describe('a session', () => {
  it('has a cookie for its own path that scripts, other sites and plain HTTP do not get', async () => {
    const { signIn } = await start(PROXIED)
    expect(await signIn('https://ops.example')).toMatch(
      /; Path=\/q\/; Max-Age=3600; HttpOnly; SameSite=Strict; Secure$/,
    )
  })

  it('opens the WebSocket of its own page, and nothing else', async () => {
    const { origin, signIn, send, upgrade } = await start()
    const cookie = cookieOf(await signIn())
    expect(await upgrade({ ...cookie, origin })).toBeInstanceOf(WebSocket)
    expect(await upgrade({ ...cookie, origin: 'http://127.0.0.1:1' })).toBe(403)
    expect(await upgrade(cookie)).toBe(401)
    expect((await send('/api/v1/clusters', { ...cookie, origin })).status).toBe(401)
    expect((await send('/auth/logout', cookie, '')).status).toBe(403)
    expect((await send('/auth/logout', { ...cookie, origin })).status).toBe(405)
    expect(await signIn('http://127.0.0.1:1')).toBe('')
    for (const body of ['', '{', '{"token":1}', JSON.stringify({ token: 'x'.repeat(3_000) })])
      expect((await send('/auth/token', { origin }, body)).status).toBe(400)
  })

  it.each(['sign-out', 'revocation', 'expiry'])('ends with its connections at its %s', async (end) => {
    let aheadMs = 0
    const { origin, signIn, send, upgrade, revocation } = await start({}, { nowMs: () => Date.now() + aheadMs })
    const headers = { ...cookieOf(await signIn()), origin }
    const closed = once((await upgrade(headers)) as WebSocket, 'close')
    if (end === 'sign-out') await send('/auth/logout', headers, '')
    else if (end === 'revocation') revocation.abort()
    else aheadMs = HOUR_MS
    await closed
    expect(await upgrade(headers)).toBe(401)
    expect(await (await send('/auth/session', headers)).json()).toMatchObject({ isSignedIn: false, isShared: true })
  })

  it('survives a restart, in a file without its token or cookie', async () => {
    const first = await start(PROXIED)
    const [kept, ended] = [cookieOf(await first.signIn()), cookieOf(await first.signIn())]
    await first.send('/auth/logout', { ...ended, origin: first.origin }, '')
    await first.server.close()
    const stored = readFileSync(path.join(first.folder, 'sessions.json'), 'utf8')
    for (const secret of [TOKEN, kept.cookie.slice(-43)]) expect(stored).not.toContain(secret)
    const { send } = await start(PROXIED, {}, first.folder)
    expect(await (await send('/auth/session', kept)).json()).toMatchObject({ isSignedIn: true })
    expect(await (await send('/auth/session', ended)).json()).toMatchObject({ isSignedIn: false })
  })
})

describe('dialling a server', () => {
  it('works over TLS under a sub-path, also through a tunnel and after the certificate is renewed', async () => {
    const [first, renewed] = [localhostCertificate(), localhostCertificate()]
    const tls = { certFile: '', keyFile: '' }
    const { server, callers } = await start({ url: PROXIED.url, tls }, { certificate: first })
    const url = `https://localhost:${server.port}/q#/clusters`
    const tunnel = tunnelTo(server.port)
    for (const more of [{}, { tunnel }]) {
      const { channel, version } = value(await dial(url, { ca: first.cert, ...more }))
      channel.post({ index: 2n ** 60n })
      expect([version, await new Promise((resolve) => channel.onMessage(resolve))]).toEqual([
        '1.2.3',
        { index: 2n ** 60n },
      ])
      channel.close()
    }
    expect(callers[0]).toMatchObject({ name: 'ada', channel: 'remote' })
    expect(await codeOf(dial(url))).toBe('untrusted-certificate')
    expect(await codeOf(dial(url.replace('localhost', '127.0.0.1'), { ca: first.cert }))).toBe('untrusted-certificate')
    expect(await codeOf(dial(url.replace('https', 'http')))).toBe('unreachable')
    server.setCertificate(renewed)
    expect(await codeOf(dial(url, { ca: renewed.cert }))).toBe('ok')
  })

  it('says what is wrong', async () => {
    const { origin, server } = await start()
    expect(await codeOf(dial(origin, { token: 'wrong' }))).toBe('unauthorized')
    expect(await codeOf(dial(origin, { token: 'two\nlines' }))).toBe('unauthorized')
    expect(await codeOf(dial(`${origin}/elsewhere/`))).toBe('not-a-server')
    expect(await codeOf(dial(origin.replace('http', 'https')))).toBe('not-a-server')
    expect(await codeOf(dial(origin, { ca: 'no PEM' }))).toBe('invalid-input')
    expect(await codeOf(dial('http://ops.invalid/'))).toBe('insecure-url')
    expect(await codeOf(dial('ops.invalid:8443'))).toBe('invalid-input')
    await server.close()
    expect(await codeOf(dial(origin))).toBe('unreachable')
  })

  it('needs no TLS in a tunnel', async () => {
    const { origin, server } = await start()
    const tunnel = tunnelTo(server.port)
    value(await dial(origin, { tunnel })).channel.close()
  })

  it.each([
    ['0.7.0', true],
    ['0.10.1', true],
    ['0.6.0', false],
  ])('dials a server of release %s: %s', async (version, isDialled) => {
    const sockets = new Sockets(version, () => undefined)
    const other = createServer().listen(0, '127.0.0.1')
    other.on('upgrade', (request, socket, head) =>
      sockets.accept(request, socket, head, { name: 'kim', channel: 'remote' }),
    )
    await once(other, 'listening')
    onTestFinished(() => (sockets.close(), void other.close()))
    expect(await dial(`http://127.0.0.1:${(other.address() as AddressInfo).port}`)).toMatchObject(
      isDialled
        ? { value: { version } }
        : { error: { code: 'upgrade-server', message: expect.stringContaining(version) } },
    )
  })

  it.each<[number, OutgoingHttpHeaders, string]>([
    [401, { 'content-length': 0 }, 'upgrade-server'],
    [401, { [PROTOCOL_HEADER]: PROTOCOL_VERSION + 1 }, 'upgrade-client'],
    [200, {}, 'not-a-server'],
    [502, {}, 'unreachable'],
  ])('reads the status %i with %j as %s', async (status, headers, code) => {
    const other = createServer((_request, response) => response.writeHead(status, headers).end()).listen(0, '127.0.0.1')
    await once(other, 'listening')
    onTestFinished(() => void other.close())
    expect(await codeOf(dial(`http://127.0.0.1:${(other.address() as AddressInfo).port}`))).toBe(code)
  })
})
