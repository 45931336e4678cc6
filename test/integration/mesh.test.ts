/** The service mesh between real HAProxy processes. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { Agent, createServer as createHttpServer, get } from 'node:http'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { connect, type ConnectionOptions } from 'node:tls'
import { describe, expect, onTestFinished, test } from 'vitest'
import { present, UNIT_MS } from '#core/base'
import { loadConfig } from '#main/config'
import { issueCertificate, newKeyPair } from '#trust/certificate'
import type { ConsoleClient } from '#wire/client'
import { runHere } from './support/command-here'
import { eventsOf, startConsole, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { dial, freeAddress, haproxyInstalled, reapProxiesIn, routeOf, untilRoute } from './support/proxies'
import { until } from './support/until'

const PATIENCE_MS = 30_000

function dataDirectory(): string {
  const folder = temporaryFolder()
  reapProxiesIn(folder)
  return path.join(folder, 'data')
}

async function registerWeb(client: ConsoleClient, server: Server): Promise<void> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const address = `127.0.0.1:${String((server.address() as AddressInfo).port)}`
  value(await client.call('services.register', { name: 'web', address, tags: [], check: { kind: 'none' } }))
}

/** Resolves to the echo, or to '' if the connection closes instead. */
const echoOn = (socket: Socket): Promise<string> =>
  new Promise((resolve) => {
    socket.once('data', (data) => resolve(String(data)))
    // A TLS socket that ends with a write pending may never close.
    for (const event of ['end', 'close']) socket.once(event, () => resolve(''))
    if (socket.readable) socket.write('hello')
    else resolve('')
  })
const echoAt = (socket: Socket): Promise<string> => echoOn(socket).finally(() => socket.destroy())

const identityOf = async (client: ConsoleClient, route: string): Promise<string> =>
  readFileSync(path.join(present((await routeOf(client, route)).proxy, 'it runs').file, '../identity.pem'), 'utf8')

function selfSigned(subject: string): ConnectionOptions {
  const { publicKey, privateKey } = newKeyPair()
  const cert = issueCertificate({ subject, issuer: subject, publicKey, issuerKey: privateKey, isAuthority: false })
  return { cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) }
}

describe.skipIf(!haproxyInstalled())('the mesh', () => {
  test('gives nothing to a caller without an identity or with a denied one, and only records an audit rule', async () => {
    const data = dataDirectory()
    const { client } = await startConsole(data)
    let arrivals = 0
    await registerWeb(
      client,
      createServer((socket) => ((arrivals += 1), socket.on('error', () => undefined).pipe(socket))),
    )
    const route = async (...argv: string[]): Promise<string> => {
      const { code, stdout, stderr } = await runHere('route', ...argv, '--data', data)
      return code === 0 ? stdout + stderr : `failed: ${stderr}`
    }
    const [web, shop, blog] = [await freeAddress(), await freeAddress(), await freeAddress()]
    expect(await route('add', 'web', '--call-as', 'shop', '--listen', shop)).toContain(
      'No route provides the service web.',
    )
    expect(await route('add', 'web', '--serve-as', 'web', '--listen', '0.0.0.0:1')).toContain('a single IP address')
    expect(await route('deny', 'a"\n server evil', 'web')).toMatch(/^failed: .*Use 1 to 63/s)
    expect(await route('add', 'web', '--serve-as', 'web', '--listen', web, '--no-check')).toMatch(/^Added route web:/)
    expect(await route('add', 'web', '--call-as', 'shop', '--listen', shop)).toMatch(/^Added route shop-to-web:/)
    expect(await route('add', 'web', '--call-as', 'blog', '--listen', blog)).toMatch(/leads to web\.\n$/)
    const [ofShop, ofBlog] = [dial(shop), dial(blog)]
    expect([await echoOn(ofShop), await echoOn(ofBlog)]).toEqual(['hello', 'hello'])

    const dialTls = (options: ConnectionOptions): Socket =>
      connect({ socket: dial(web), rejectUnauthorized: false, ...options }).on('error', () => undefined)
    const before = arrivals
    for (const socket of [dial(web), dialTls({}), dialTls(selfSigned('shop'))])
      expect(await echoAt(socket)).not.toContain('hello')
    expect(arrivals).toBe(before)

    expect(await route('deny', '*', 'web', '--audit')).toContain('It is not enforced.')
    expect(await route('allow', 'shop', 'web')).toBe('Set the rule: allow shop to call web.\n')
    expect([await echoAt(dial(shop)), await echoAt(dial(blog)), await echoOn(ofBlog)]).toEqual([
      'hello',
      'hello',
      'hello',
    ])

    await route('deny', '*', 'web')
    const [admitted, pem] = [arrivals, await identityOf(client, 'blog-to-web')]
    expect([await echoOn(ofBlog), await echoAt(dialTls({ key: pem, cert: pem }))]).toEqual(['', ''])
    expect([await echoAt(dial(blog)), await echoOn(ofShop), arrivals]).toEqual(['', 'hello', admitted])
    await expect
      .poll(async () => JSON.parse(await route('mesh', '--json')) as unknown)
      .toMatchObject({
        rules: [
          { from: '*', action: 'deny', audit: false },
          { from: 'shop', action: 'allow' },
        ],
        calls: [
          { from: 'blog', to: 'web', verdict: 'deny', connections: { open: 0, accepted: 2, denied: 2, wouldDeny: 1 } },
          { from: 'shop', to: 'web', verdict: 'allow', connections: { open: 1, accepted: 2, denied: 0, wouldDeny: 0 } },
        ],
      })
    expect((await eventsOf(client)).map(({ kind }) => kind).filter((kind) => kind.startsWith('mesh-'))).toEqual([
      'mesh-denied',
      'mesh-would-deny',
    ])
    expect((await runHere('audit', '--data', data)).stdout).toMatch(/mesh\.setRule.*from=shop/)
    expect((await runHere('config', 'export', '--data', data)).stdout).toMatch(
      /callAs: shop.*mesh:\s+rules:.*from: shop/s,
    )

    await route('forget', '*', 'web')
    expect(await echoAt(dial(blog))).toBe('hello')
    ofShop.destroy()
  })

  test('can be declared, and renews its certificates without a failed request', async () => {
    const [data, web, shop, blog] = [dataDirectory(), await freeAddress(), await freeAddress(), await freeAddress()]
    const file = path.join(path.dirname(data), 'quorate.yaml')
    const routes = [
      { name: 'web', listen: web, serveAs: 'web', http: true },
      { name: 'shop', listen: shop, callAs: 'shop', http: true },
      { name: 'blog', listen: blog, callAs: 'blog' },
    ].map((each) => ({ service: 'web', ...each }))
    writeFileSync(file, JSON.stringify({ routes, mesh: { rules: [{ from: 'shop', to: 'web', action: 'allow' }] } }))
    const loaded = await loadConfig(file)
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.mistakes))
    let aheadMs = 0
    const { client } = await startConsole(data, { config: loaded.value, nowMs: () => Date.now() + aheadMs })
    await registerWeb(
      client,
      createHttpServer((_request, response) => response.end('served')),
    )
    for (const { name } of routes) await untilRoute(client, name, ({ state }) => state === 'serving')
    expect(await client.call('mesh.removeRule', { from: 'shop', to: 'web', audit: false })).toMatchObject({
      error: { code: 'declared' },
    })

    const request = (address: string, agent: Agent): Promise<string> =>
      new Promise((resolve) =>
        get(`http://${address}/`, { agent }, (response) => resolve(text(response))).on('error', (error) =>
          resolve(error.message),
        ),
      )
    const agents = [true, true, false].map((keepAlive) => new Agent({ keepAlive }))
    const [load, answers] = [new AbortController(), [] as string[]]
    onTestFinished(() => load.abort())
    const requesting = agents.map(async (agent) => {
      while (!load.signal.aborted) answers.push(await request(shop, agent))
    })
    const untilMore = (count: number): Promise<boolean> =>
      until('more requests', PATIENCE_MS, () => answers.length > count + 50)
    await untilMore(0)
    const identities = (): Promise<string[]> => Promise.all(routes.map(({ name }) => identityOf(client, name)))
    const old = await identities()
    aheadMs = 11 * UNIT_MS.d
    await until('the renewal', PATIENCE_MS, async () => (await identities()).every((each) => !old.includes(each)))
    await untilMore(answers.length)
    load.abort()
    await Promise.all(requesting)
    expect(new Set(answers)).toEqual(new Set(['served']))
    const [pem = ''] = (await identities()).slice(1)
    const direct = connect({ socket: dial(web), rejectUnauthorized: false, key: pem, cert: pem })
    await once(direct, 'secureConnect')
    expect(Date.parse(direct.getPeerCertificate().valid_to) - Date.now()).toBeGreaterThan(40 * UNIT_MS.d)
    direct.destroy()

    // An idle connection outlives the reload that denies its caller.
    const idle = new Agent({ keepAlive: true })
    expect(await request(blog, idle)).toBe('served')
    value(await client.call('mesh.setRule', { from: 'blog', to: 'web', action: 'deny', audit: false }))
    expect(await request(blog, idle)).toMatch(/hang up|ECONNRESET/)
    for (const each of [...agents, idle]) each.destroy()
  })
})
