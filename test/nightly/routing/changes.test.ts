/** Changes of a route that is in use, with a real HAProxy. */
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Spec } from '#contract/resources'
import {
  ADMIN_PASSWORD,
  freeNames,
  portOf,
  redisInstalled,
  RedisServers,
  targetAt,
} from '../../integration/engines/support/redis-servers'
import { ask } from '../../integration/engines/support/redis-store'
import { runHere } from '../../integration/support/command-here'
import { startConsole, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { dial, freeAddress, haproxyInstalled, reapProxiesIn, routeOf } from '../../integration/support/proxies'
import { until } from '../../integration/support/until'

/** Responds to anything with `name`. */
async function serve(name: string, address: string): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => undefined).on('data', () => socket.write(name)))
  await once(server.listen(Number(portOf(address)), address.split(':')[0]), 'listening')
  onTestFinished(() => void server.close())
  return address
}

const responseOn = (socket: Socket): Promise<string> =>
  new Promise((resolve) => {
    if (socket.closed) resolve('')
    socket
      .once('data', (bytes) => resolve(String(bytes)))
      .once('close', () => resolve(''))
      .write('?')
  })

function responseAt(address: string): Promise<string> {
  const socket = dial(address)
  return responseOn(socket).finally(() => socket.destroy())
}

async function start() {
  const [data, listen] = [temporaryFolder(), await freeAddress()]
  reapProxiesIn(data)
  const { client, service } = await startConsole(data)
  for (const name of ['blue', 'green']) {
    const instances = [{ address: await serve(name, await freeAddress()) }]
    value(await client.call('resources.add', { kind: 'service', spec: { name, instances } }))
  }
  value(await client.call('resources.add', { kind: 'route', spec: { name: 'web', service: 'blue', listen } }))
  const open = dial(listen)
  expect(await responseOn(open)).toBe('blue')
  return {
    data,
    client,
    service,
    listen,
    open,
    cli: (...argv: string[]) => runHere(...argv, '--data', data),
    change: (spec: Spec) =>
      client.call('resources.change', { kind: 'route', name: 'web', spec }, { timeoutMs: 60_000 }),
  }
}

/** Also returns the distinct responses that new connections got meanwhile. */
async function underLoad<Value>(address: string, work: Promise<Value>): Promise<[Value, string[]]> {
  const [responses, done] = [new Set<string>(), new AbortController()]
  void work.finally(() => done.abort())
  while (!done.signal.aborted) responses.add(await responseAt(address))
  return [await work, [...responses]]
}

describe.skipIf(!haproxyInstalled())('a route in use', () => {
  test('keeps its proxy and its connections through a change', async () => {
    const { client, listen, open, change } = await start()
    const { proxy } = await routeOf(client, 'web')
    expect(await underLoad(listen, change({ split: { v2: 5 } }))).toMatchObject([{ ok: true }, ['blue']])
    value(await change({ service: 'green' }))
    expect(await responseAt(listen)).toBe('green')
    value(await change({ listen: `127.0.0.2:${portOf(listen)}` }))
    expect([await responseAt(listen), await responseOn(open)]).toEqual(['', 'blue'])
    expect(await routeOf(client, 'web')).toMatchObject({ proxy, state: 'serving' })
  })

  test('goes on serving when a change fails', async () => {
    const { data, client, listen, open, change, cli } = await start()
    const file = (await routeOf(client, 'web')).proxy?.file ?? ''
    const written = readFileSync(file, 'utf8')
    expect(await cli('service', 'disable', 'green')).toMatchObject({ code: 0 })
    for (const [spec, code] of [
      [{ listen: await serve('other', await freeAddress()) }, 'port-in-use'],
      [{ listen: await serve('other', `127.0.0.2:${portOf(listen)}`) }, 'port-in-use'],
      [{ listen: `0.0.0.0:${portOf(listen)}` }, 'port-in-use'],
      [{ service: 'green' }, 'member-unreachable'],
      [{ service: 'nobody' }, 'not-found'],
      [{ name: 'other' }, 'invalid-input'],
    ] as const)
      expect.soft(await underLoad(listen, change(spec))).toMatchObject([{ error: { code } }, ['blue']])
    expect(await routeOf(client, 'web')).toMatchObject({ listen, service: 'blue', state: 'serving', problem: null })
    expect([await responseOn(open), readFileSync(file, 'utf8')]).toEqual(['blue', written])
    expect(readdirSync(path.join(data, 'routes'))).toHaveLength(1)
  })

  test('opens another port before it drains the former one', async () => {
    const [{ data, listen, open, change }, next] = [await start(), await freeAddress()]
    const changed = change({ listen: next })
    await until('the former port to close', 20_000, async () => (await responseAt(listen)) === '')
    expect([await responseAt(next), await responseOn(open)]).toEqual(['blue', 'blue'])
    value(await changed)
    expect(await responseOn(open)).toBe('')
    expect(readdirSync(path.join(data, 'routes'))).toEqual([`web.${portOf(next)}`])
  })

  test('frees its port while it is disabled, and stays so if that is taken', async () => {
    const { listen, change, cli } = await start()
    value(await change({ enabled: false }))
    expect(await responseAt(listen)).toBe('')
    value(await change({ service: 'green' }))
    value(await change({ enabled: true }))
    expect(await responseAt(listen)).toBe('green')
    value(await change({ enabled: false }))
    await serve('other', listen)
    expect(await change({ enabled: true })).toMatchObject({ error: { code: 'port-in-use' } })
    expect(await cli('route', 'list')).toMatchObject({ stdout: expect.stringContaining('disabled'), stderr: '' })
  })

  test('is changed by the console of a single command, but not moved', async () => {
    const { data, service, listen, cli } = await start()
    await service.stop()
    await startConsole(data, { mode: 'command' })
    expect(await cli('route', 'set', 'web', 'service=green')).toMatchObject({ code: 0, stderr: '' })
    expect((await cli('route', 'set', 'web', `listen=${await freeAddress()}`)).stderr).toContain(
      'only while the console is running',
    )
    expect(await responseAt(listen)).toBe('green')
    expect(await cli('route', 'disable', 'web')).toMatchObject({ code: 0 })
    expect(await responseAt(listen)).toBe('')
  })

  test.skipIf(!redisInstalled())('leads to another role or cluster when the change returns', async () => {
    const [{ listen, change, cli }, redis] = [await start(), new RedisServers()]
    onTestFinished(() => redis.close())
    const [primary = '', replica = '', other = '', otherReplica = ''] = await freeNames(4)
    await Promise.all([redis.replicate([primary, replica]), redis.replicate([other, otherReplica])])
    const login = [
      '--user',
      'quorate',
      '--password-file',
      redis.file('password', targetAt(primary).auth?.password ?? ''),
    ]
    for (const [name, address] of Object.entries({ one: primary, two: other }))
      expect(await cli('cluster', 'attach', `redis://${address}`, name, ...login)).toMatchObject({ code: 0 })
    for (const [spec, address] of [
      [{ service: null, cluster: 'one' }, primary],
      [{ to: 'replica' }, replica],
      [{ to: 'primary' }, primary],
      [{ cluster: 'two' }, other],
    ] as const) {
      value(await change(spec))
      expect(await ask(listen, ADMIN_PASSWORD, 'config', 'get', 'port')).toEqual(['port', portOf(address)])
    }
  })
})
