/** Routes with a real HAProxy. Failovers of real engines, SSH hosts and HA servers are in test/nightly/routing. */
import { once } from 'node:events'
import { appendFileSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type Server, type Socket } from 'node:net'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { present } from '#core/base'
import { loadConfig, type Config } from '#main/config'
import { runServe } from '#main/serve/run-serve'
import { channelPair } from '#wire/channel'
import { clientOver, type ConsoleClient } from '#wire/client'
import {
  ADMIN_PASSWORD,
  freeNames,
  monitorOf,
  portOf,
  redisInstalled,
  RedisServers,
  targetAt,
} from './engines/support/redis-servers'
import { ask } from './engines/support/redis-store'
import { isAlive } from './support/alive'
import { built } from './support/built'
import { runHere } from './support/command-here'
import { eventsOf, startConsole, value } from './support/console'
import { temporaryFolder } from './support/folders'
import {
  dial,
  freeAddress,
  haproxyInstalled,
  reapProxiesIn,
  routeOf,
  untilRoute,
  usedAddresses,
} from './support/proxies'
import { until } from './support/until'

const PATIENCE_MS = 30_000

function dataDirectory(name = 'data'): string {
  const folder = temporaryFolder()
  reapProxiesIn(folder)
  return path.join(folder, name)
}

async function listen(address: string, serve: (socket: Socket) => void): Promise<Server> {
  const server = createServer((socket) => serve(socket.on('error', () => undefined)))
  await once(server.listen(Number(portOf(address)), '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return server
}

/** An instance of `web` that answers with its tag. */
async function register(client: ConsoleClient, tag: string): Promise<Server> {
  const address = await freeAddress()
  const server = await listen(address, (socket) => socket.end(tag))
  const check = { kind: 'tcp', address, intervalMs: 100, timeoutMs: 10_000, rise: 1, fall: 1 } as const
  value(await client.call('services.register', { name: 'web', address, tags: [tag], check }))
  return server
}

const answerAt = (address: string): Promise<string> => text(dial(address)).catch(() => '')
const kindsOf = async (client: ConsoleClient): Promise<string[]> => (await eventsOf(client)).map(({ kind }) => kind)

describe.skipIf(!haproxyInstalled())('a route to a service', () => {
  test('gives a tag its share, follows the checks, and survives a killed proxy and an edited file', async () => {
    // The path is too long for a socket, and needs quoting.
    const data = dataDirectory(`it's ${'long '.repeat(20)}data`)
    const { client } = await startConsole(data)
    const instances = [await register(client, 'v1'), await register(client, 'v1'), await register(client, 'v2')]
    const [split, other] = [await freeAddress(), await freeAddress()]
    const added = await runHere('route', 'add', 'web', '--listen', split, '--split', 'v2=5', '--data', data)
    expect(added).toMatchObject({ code: 0, stderr: '', stdout: expect.stringContaining(`Added route web: ${split}`) })
    value(await client.call('routes.add', { name: 'other', clusterId: null, service: 'web', to: 'any', listen: other }))

    const answers: string[] = []
    while (answers.length < 2_000)
      answers.push(...(await Promise.all(Array.from({ length: 20 }, () => answerAt(split)))))
    expect(new Set(answers)).toEqual(new Set(['v1', 'v2']))
    // 100, with a standard deviation of 10.
    expect(answers.filter((each) => each === 'v2').length).toSatisfy((count: number) => count > 50 && count < 150)
    const { traffic, targets, proxy } = await routeOf(client, 'web')
    expect(traffic).toMatchObject({ connectionsTotal: 2_000, errors: 0, latencyMs: expect.any(Number) })
    expect(targets.map(({ share }) => share.toFixed(3)).sort()).toEqual(['0.050', '0.475', '0.475'])

    const { pid, file } = present(proxy, 'it runs')
    const [written, otherPid] = [readFileSync(file, 'utf8'), (await routeOf(client, 'other')).proxy?.pid]
    expect(statSync(file).mode & 0o077).toBe(0)
    appendFileSync(file, 'not a keyword\n')
    process.kill(pid, 'SIGKILL')
    await untilRoute(client, 'web', (route) => route.state === 'serving' && route.proxy?.pid !== pid)
    expect(readFileSync(file, 'utf8')).toBe(written)
    expect(await kindsOf(client)).toEqual(expect.arrayContaining(['route-restarted', 'route-repaired']))

    for (const server of instances.slice(0, 2)) server.close()
    await untilRoute(client, 'web', (route) => route.targets.some(({ share }) => share === 1))
    expect(await answerAt(split)).toBe('v2')
    instances[2]?.close()
    await untilRoute(client, 'web', ({ state }) => state === 'empty')
    expect(await answerAt(split)).toBe('')
    await register(client, 'v3')
    await untilRoute(client, 'other', ({ state }) => state === 'serving')
    expect([await answerAt(other), (await routeOf(client, 'other')).proxy?.pid]).toEqual(['v3', otherPid])

    for (const name of ['other', portOf(split)])
      expect((await runHere('route', 'remove', name, '--data', data)).code).toBe(0)
    expect([isAlive(otherPid ?? 0), existsSync(file)]).toEqual([false, false])
  })

  test('is refused with the reason, and leaves nothing behind', async () => {
    const data = dataDirectory()
    const { client } = await startConsole(data)
    await register(client, 'v1')
    const [taken, free] = [await freeAddress(), await freeAddress()]
    await listen(taken, (socket) => socket.destroy())
    const refusal = async (...argv: string[]): Promise<string> => {
      const { code, stderr } = await runHere('route', 'add', ...argv, '--data', data)
      expect(code, stderr).not.toBe(0)
      return stderr
    }
    expect(await refusal('web', '--listen', taken)).toMatch(/cannot be opened .*address already in use/)
    for (const name of ['a.b', 'a b', '订单', 'a"\n server evil'])
      expect(await refusal('web', '--listen', free, '--name', name)).toContain('A route name can have')
    expect(await refusal('a"\n server evil', '--listen', free)).toContain('There is no cluster or service')
    expect(await refusal('web', '--listen', `${free}\n server evil`)).toContain('Specify a port')
    expect(await refusal('web', '--listen', free, '--split', 'v1=60,v2=60')).toContain('must not exceed 100')
    expect(await refusal('web', '--listen', free, '--to', 'primary')).toContain('A service has no roles')
    vi.stubEnv('QUORATE_HAPROXY', path.join(data, 'none'))
    expect(await refusal('web', '--listen', free).finally(() => vi.unstubAllEnvs())).toContain('apt install haproxy')
    const nobody = await freeAddress()
    value(await client.call('services.register', { name: 'web', address: nobody, tags: [], check: { kind: 'none' } }))
    expect(await refusal('web', '--listen', free)).toMatch(new RegExp(`cannot reach ${nobody}: .*ECONNREFUSED`))

    expect(value(await client.call('routes.list', {}))).toEqual([])
    expect(existsSync(path.join(data, 'routes', `web.${portOf(taken)}`))).toBe(false)
    expect(await kindsOf(client)).not.toContain('route-failed')
  })

  test('is added and removed through the API, by an admin of the whole console alone, and is exported', async () => {
    const [data, log] = [dataDirectory(), { info: () => undefined, warn: () => undefined, error: console.error }]
    const server = value(
      await runServe({
        dataDirectory: data,
        version: '0.0.0-test',
        flags: {},
        firstCluster: false,
        log,
        places: built,
      }),
    )
    onTestFinished(() => server.stop())
    const [near, far] = channelPair()
    server.console.connect(far, 'terminal')
    const client = clientOver(near)
    await register(client, 'v1')
    const signIn = async (name: string, role: 'operator' | 'admin', clusters: string[] | null) => {
      const { token } = value(await client.call('tokens.create', { name, role, clusters, expiresAtMs: null }))
      return async (method: string, at: string, body?: object): Promise<[number, unknown]> => {
        const request = {
          method,
          headers: { Authorization: `Bearer ${token}` },
          ...(body && { body: JSON.stringify(body) }),
        }
        const response = await fetch(new URL(`api/v1${at}`, server.url), request)
        return [response.status, await response.json()]
      }
    }
    const [admin, operator, limited] = [
      await signIn('ann', 'admin', null),
      await signIn('otto', 'operator', null),
      await signIn('lea', 'admin', ['orders']),
    ]
    const address = await freeAddress()
    const body = { service: 'web', listen: portOf(address) }
    expect((await fetch(new URL('api/v1/routes', server.url))).status).toBe(401)
    for (const other of [operator, limited]) expect((await other('POST', '/routes', body))[0]).toBe(403)
    expect((await admin('POST', '/routes', { ...body, listen: 'a"\n server evil' }))[0]).toBe(400)
    expect(await admin('POST', '/routes', body)).toMatchObject([201, { route: { name: 'web', listen: address } }])
    expect(await admin('POST', '/routes', body)).toMatchObject([409, { error: { code: 'port-in-use' } }])
    expect(await operator('GET', '/routes')).toMatchObject([200, { routes: [{ state: 'serving' }] }])
    expect(await limited('GET', '/routes')).toMatchObject([200, { routes: [] }])
    expect((await runHere('config', 'export', '--data', data)).stdout).toMatch(/routes:\s+- name: web\s+service: web/)
    for (const other of [operator, limited]) expect((await other('DELETE', '/routes/web'))[0]).toBe(403)
    expect(await admin('DELETE', '/routes/web')).toMatchObject([200, { removed: 'web', isStopped: true }])
    expect((await runHere('audit', '--data', data)).stdout).toMatch(/ann.*routes\.remove/)
  })

  test('can be declared, changes without dropping a connection, and stops once it is no longer declared', async () => {
    const [data, address, listenAt] = [dataDirectory(), await freeAddress(), await freeAddress()]
    await listen(address, (socket) => socket.pipe(socket))
    const declare = async (routes: readonly object[]): Promise<Config> => {
      const file = path.join(path.dirname(data), 'quorate.yaml')
      writeFileSync(file, JSON.stringify({ routes }))
      const loaded = await loadConfig(file)
      if (!loaded.ok) throw new Error(JSON.stringify(loaded.mistakes))
      return loaded.value
    }
    const route = { name: 'echo', service: 'echo', listen: listenAt }
    const { client, service } = await startConsole(data, { config: await declare([route]) })
    value(await client.call('services.register', { name: 'echo', address, tags: [], check: { kind: 'none' } }))
    const { pid, file } = present(
      (await untilRoute(client, 'echo', ({ state }) => state === 'serving')).proxy,
      'it runs',
    )
    expect(await client.call('routes.remove', { name: 'echo' })).toMatchObject({ error: { code: 'declared' } })
    const open = dial(listenAt)
    const echo = async (): Promise<string> => (open.write('x'), String(await once(open, 'data')))
    expect(await echo()).toBe('x')

    await service.applyConfig(await declare([{ ...route, split: { v2: 5 } }]))
    await untilRoute(client, 'echo', ({ traffic }) => traffic?.connectionsTotal === 0 && traffic.connections === 1)
    expect([readFileSync(file, 'utf8').includes('backend tag1'), await echo()]).toEqual([true, 'x'])

    await service.stop()
    await startConsole(data, { config: await declare([]) })
    await until('the proxy to stop', PATIENCE_MS, () => !isAlive(pid) && !existsSync(file))
  })
})

describe.skipIf(!haproxyInstalled() || !redisInstalled())('routes to a cluster', () => {
  const portAt = async (address: string): Promise<string> =>
    ((await ask(address, ADMIN_PASSWORD, 'config', 'get', 'port')) as string[])[1] ?? ''

  test('follow the primary, favour the faster replica, and go on without a console', async () => {
    const [redis, data] = [new RedisServers(), dataDirectory()]
    onTestFinished(() => redis.close())
    const [first = '', second = '', slow = '', relay = '', writes = '', reads = ''] = await freeNames(6)
    await redis.replicate([first, second])
    await listen(relay, (near) => {
      const far = dial(slow).on('close', () => near.destroy())
      near.on('close', () => far.destroy()).on('data', (bytes) => setTimeout(() => far.write(bytes), 150))
      far.pipe(near)
    })
    const announced = `replica-announce-port ${portOf(relay)}`
    redis.launch(slow, 'redis-server', [monitorOf('Server'), `replicaof 127.0.0.1 ${portOf(first)}`, announced])
    await redis.untilAll([slow], /master_link_status:up/, 'info', 'replication')
    const passwordFile = redis.file('password', present(targetAt(first).auth, 'it has a login').password)
    const before = await startConsole(data)
    const cli = (...argv: string[]) => runHere(...argv, '--data', data)
    const attached = await cli(
      'cluster',
      'attach',
      `redis://${first}`,
      '--user',
      'quorate',
      'cache',
      '--password-file',
      passwordFile,
    )
    expect(attached.code, attached.stderr).toBe(0)
    expect((await cli('route', 'add', 'cache', '--to', 'primary', '--listen', writes)).stdout).toBe(
      `Added route cache-primary: ${writes} leads to ${first}.\n`,
    )
    expect((await cli('route', 'add', 'cache', '--to', 'replica', '--listen', reads, '--fallback')).code).toBe(0)
    expect(await portAt(writes)).toBe(portOf(first))

    await untilRoute(before.client, 'cache-replica', ({ targets }) =>
      targets.some(({ address, share }) => address === relay && share > 0 && share < 0.2),
    )
    const readers = await Promise.all(Array.from({ length: 60 }, () => portAt(reads)))
    expect(readers.filter((port) => port === portOf(second)).length).toBeGreaterThan(40)
    expect(readers).not.toContain(portOf(first))
    await redis.kill(slow)
    await untilRoute(before.client, 'cache-replica', (route) => usedAddresses(route).join() === second)

    // The deposed primary still calls itself the primary, so only the console can close its connections.
    const toDeposed = dial(writes).resume()
    await untilRoute(before.client, 'cache-primary', ({ targets }) => targets[0]?.traffic?.connections === 1)
    await redis.cli(second, 'replicaof', 'no', 'one')
    expect(await cli('resolve', 'cache', '--confirm', second)).toMatchObject({ code: 0 })
    await until('the connection to close', PATIENCE_MS, () => toDeposed.closed)
    expect(await portAt(writes)).toBe(portOf(second))
    await untilRoute(before.client, 'cache-replica', (route) => usedAddresses(route).join() === second)
    await redis.cli(first, 'replicaof', '127.0.0.1', portOf(second))
    await untilRoute(before.client, 'cache-replica', (route) => usedAddresses(route).join() === first)
    expect(await kindsOf(before.client)).toContain('route-moved')

    const { proxy } = await routeOf(before.client, 'cache-primary')
    const kept = dial(writes).resume()
    await before.service.stop()
    expect(await portAt(writes)).toBe(portOf(second))
    const adopting = await startConsole(data)
    await untilRoute(adopting.client, 'cache-primary', ({ isStale }) => !isStale)
    expect([(await routeOf(adopting.client, 'cache-primary')).proxy, kept.closed]).toEqual([proxy, false])
    await adopting.service.stop()

    // Without a console, the proxy's own check takes the deposed member out, and puts no other in.
    await redis.cli(first, 'replicaof', 'no', 'one')
    await redis.cli(second, 'replicaof', '127.0.0.1', portOf(first))
    await until('the check to close the connection', PATIENCE_MS, () => kept.closed)
    await expect(portAt(writes)).rejects.toThrow()
    const after = await startConsole(data)
    await untilRoute(after.client, 'cache-primary', (route) => usedAddresses(route).join() === first)
    expect(await portAt(writes)).toBe(portOf(first))
  })
})
