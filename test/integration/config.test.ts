/** The configuration file on a console, with real Redis servers. */
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import { text as bodyOf } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { ClusterInfo } from '#contract/clusters'
import type { Target } from '#contract/engines'
import { loadConfig, parseConfig } from '#main/config'
import { connectToConsole } from '#console/command-socket'
import type { ConsoleClient } from '#wire/client'
import {
  ADMIN_PASSWORD,
  freeNames,
  MONITOR,
  redisInstalled,
  RedisServers,
  targetAt,
} from './engines/support/redis-servers'
import { runHere } from './support/command-here'
import { eventsOf, momentOf, startConsole, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { quorate, run } from './support/quorate'
import { until } from './support/until'

const PATIENCE_MS = 60_000

const clustersOf = async (client: ConsoleClient): Promise<readonly ClusterInfo[]> =>
  value(await client.call('clusters.list', {}))
const alertsOf = async (client: ConsoleClient) =>
  value(await client.call('health.list', { clusterId: null, resolvedSinceMs: 0, limit: 100 }))

/** Waits until so many members have this reachability in a poll after the call. */
async function untilPolled(client: ConsoleClient, clusterId: string, members: number, wanted = 'ok'): Promise<void> {
  const sinceMs = Date.now()
  await until(`${String(members)} members to be ${wanted}`, PATIENCE_MS, async () => {
    const { observations } = await momentOf(client, clusterId)
    return observations.filter(({ reachability, atMs }) => reachability === wanted && atMs > sinceMs).length === members
  })
}

const untilCanaryWrites = (client: ConsoleClient, clusterId: string): Promise<unknown> =>
  until(
    'a canary write',
    PATIENCE_MS,
    async () => value(await client.call('canary.status', { clusterId })).result?.outcome === 'confirmed',
  )

describe.skipIf(!redisInstalled())('a configuration file', () => {
  const redis = new RedisServers()
  let [primary, replica, unused] = ['', '', '']
  beforeAll(async () => {
    ;[primary = '', replica = '', unused = ''] = await freeNames(3)
    await redis.replicate([primary, replica])
  })
  afterAll(() => redis.close())

  const cache = (more = ''): string =>
    `  - { name: cache, address: "redis://${primary}", user: ${MONITOR.user}, passwordFile: password, ${more} }\n`

  function workplace() {
    const folder = temporaryFolder()
    const [data, file, password] = ['data', 'quorate.yaml', 'password'].map((name) => path.join(folder, name)) as [
      string,
      string,
      string,
    ]
    writeFileSync(password, `${MONITOR.password}\n`)
    const write = (clusters: string, more = ''): void =>
      writeFileSync(file, `settings: { pollInterval: 200ms }\nclusters:\n${clusters}${more}`)
    async function start() {
      const loaded = await loadConfig(file)
      if (!loaded.ok) throw new Error(JSON.stringify(loaded.mistakes))
      return startConsole(data, { config: loaded.value })
    }
    return { data, file, password, write, start }
  }

  test('is served, reloaded on SIGHUP, and observed again after kill -9 without an alert', async () => {
    const { data, file, write } = workplace()
    const sent: string[] = []
    const webhook = createServer(
      (request, response) => void bodyOf(request).then((body) => response.end(() => sent.push(body))),
    ).listen(0, '127.0.0.1')
    onTestFinished(() => void webhook.close())
    await once(webhook, 'listening')
    async function serve() {
      const running = quorate(['serve', '--config', file, '--data', data])
      onTestFinished(async () => void (running.child.kill(), await running.ended))
      await until(
        'the server',
        PATIENCE_MS,
        () => running.told.stdout.includes('Quorate is at'),
        () => running.told.stderr,
      )
      const client = await until('its socket', PATIENCE_MS, async () => (await connectToConsole(data)) ?? undefined)
      onTestFinished(() => client.close())
      return { ...running, client }
    }

    write(cache())
    const first = await serve()
    const [{ id } = { id: '' }] = await clustersOf(first.client)
    await untilPolled(first.client, id, 2)
    const url = `http://127.0.0.1:${String((webhook.address() as AddressInfo).port)}/`
    value(await first.client.call('receivers.add', { clusterId: null, target: { kind: 'webhook', url } }))

    write(cache('critical: true, password: hunter2'))
    first.child.kill('SIGHUP')
    await until('the alert', PATIENCE_MS, () => sent.length === 1)
    expect(sent[0]).toContain(`${file} has an error at line 3`)
    expect(await clustersOf(first.client)).toMatchObject([{ critical: false }])
    write(cache('critical: true'))
    first.child.kill('SIGHUP')
    await until('its end', PATIENCE_MS, () => sent.length === 2)
    expect(sent[1]).toContain('resolved')
    expect(await clustersOf(first.client)).toMatchObject([{ id, critical: true, isDeclared: true }])

    const remembered = path.join(data, 'declared.json')
    await until(
      'the members to be saved',
      PATIENCE_MS,
      () => existsSync(remembered) && readFileSync(remembered, 'utf8').includes(replica),
    )
    first.child.kill('SIGKILL')
    expect(JSON.stringify([await first.ended, sent])).not.toMatch(/hunter2|sesame/)
    const { client } = await serve()
    expect((await momentOf(client, id)).expected).toHaveLength(2)
    await untilPolled(client, id, 2)
    const fired = (await alertsOf(client)).filter(
      ({ firedAtMs, severity }) => firedAtMs !== null && severity !== 'info',
    )
    expect(fired).toMatchObject([{ code: 'config-invalid', phase: 'resolved' }])
    for (const name of readdirSync(data).filter((each) => each.endsWith('.json')))
      expect(readFileSync(path.join(data, name), 'utf8')).not.toContain(MONITOR.password)
  })

  test('adds, changes and removes clusters, and leaves the others connected', async () => {
    const { file, password, write, start } = workplace()
    const down = `  - { name: down, address: "redis://${unused}", rules: { node-failed: { pendingFor: 0 }, not-observed: { pendingFor: 0 } } }\n`
    write(cache())
    const { client, service } = await start()
    const [{ id } = { id: '' }] = await clustersOf(client)
    await untilPolled(client, id, 2)
    const connections = async () =>
      (await redis.cli(primary, 'client', 'list')).match(new RegExp(`^id=\\d+(?=.* user=${MONITOR.user}\\b)`, 'gm'))
    const before = await connections()

    write(
      cache('mode: operate, canary: { user: default, passwordFile: admin }') + down,
      'rules: { no-leader: { notify: false } }',
    )
    writeFileSync(path.join(path.dirname(file), 'admin'), ADMIN_PASSWORD)
    expect(await service.reloadConfig()).not.toBeNull()
    const alert = await until('an alert', PATIENCE_MS, async () =>
      (await alertsOf(client)).find(({ phase, clusterId }) => phase === 'firing' && clusterId !== id),
    )
    await untilCanaryWrites(client, id)
    expect(await connections()).toEqual(before)
    expect(value(await client.call('operations.settings', { clusterId: id })).mode).toBe('operate')
    for (const refused of [
      await client.call('engines.detach', { clusterId: id }),
      await client.call('operations.setMode', { clusterId: id, mode: 'read-only' }),
      await client.call('health.setRule', { code: 'no-leader', notify: true }),
      await client.call('system.setSettings', { pollIntervalMs: 900 }),
    ])
      expect(refused).toMatchObject({ error: { code: 'declared', message: expect.stringContaining(file) as string } })
    value(await client.call('health.setRule', { code: 'quota', notify: false }))

    writeFileSync(password, 'rotated')
    await service.reloadConfig()
    await untilPolled(client, id, 2, 'auth-failed')
    expect(await alertsOf(client)).toContainEqual(expect.objectContaining({ id: alert.id, phase: 'firing' }))

    write(cache())
    await service.reloadConfig()
    expect(await clustersOf(client)).toMatchObject([{ id }])
    expect(await alertsOf(client)).toContainEqual(expect.objectContaining({ id: alert.id, phase: 'resolved' }))
    expect(value(await client.call('engines.detached', {}))).toMatchObject([{ id: alert.clusterId, name: 'down' }])
    expect(await eventsOf(client, { clusterId: alert.clusterId, kinds: ['alert-fired'] })).not.toEqual([])
  })

  test('is exported without secrets, and takes over the stored cluster until it is removed', async () => {
    const { data, file, password, write, start } = workplace()
    const attaching = await startConsole(data)
    const attach = [
      'cluster',
      'attach',
      `redis://${primary}`,
      'cache',
      '--user',
      MONITOR.user,
      '--password-file',
      password,
    ]
    expect((await runHere(...attach, '--data', data)).code).toBe(0)
    const admin = path.join(path.dirname(file), 'admin')
    writeFileSync(admin, ADMIN_PASSWORD)
    await untilPolled(attaching.client, (await clustersOf(attaching.client))[0]?.id ?? '', 2)
    expect((await runHere('cluster', 'canary', 'cache', 'on', '--password-file', admin, '--data', data)).code).toBe(0)
    await attaching.service.stop()

    const stored = await startConsole(data)
    const [{ id: clusterId } = { id: '' }] = await clustersOf(stored.client)
    await untilPolled(stored.client, clusterId, 2)
    await untilCanaryWrites(stored.client, clusterId)
    const operator = { user: 'default', password: ADMIN_PASSWORD }
    value(await stored.client.call('operations.setLogins', { clusterId, operator }))
    value(await stored.client.call('operations.setMode', { clusterId, mode: 'operate' }))
    value(await stored.client.call('health.useRuleSet', { clusterId, set: 'wan' }))
    value(await stored.client.call('health.setRule', { clusterId, code: 'node-failed', pendingForMs: 0 }))
    await stored.service.stop()
    const listed = readFileSync(path.join(data, 'clusters.json'), 'utf8')

    const { stdout } = await run('config', 'export', '--data', data)
    expect(stdout).not.toContain('sesame')
    const target: Target = targetAt(primary)
    expect(parseConfig(stdout, file, { QUORATE_CACHE_OPERATOR_PASSWORD: ADMIN_PASSWORD })).toMatchObject({
      value: {
        clusters: [
          {
            name: 'cache',
            target,
            operator,
            canary: { login: operator },
            mode: 'operate',
            ruleSet: 'wan',
            rules: { 'node-failed': { pendingForMs: 0 } },
          },
        ],
      },
    })

    write(cache())
    const { client, service } = await start()
    expect(await clustersOf(client)).toMatchObject([{ id: clusterId, isDeclared: true }])
    expect(value(await client.call('operations.settings', { clusterId }))).toMatchObject({
      mode: 'read-only',
      operatorUser: null,
    })
    expect(value(await client.call('config.export', {})).text).toContain(`passwordFile: ${password}`)

    write(`  - { name: Cache, address: "etcd://${unused}" }\n`)
    await service.reloadConfig()
    expect(await clustersOf(client)).toMatchObject([{ name: 'Cache' }, { id: clusterId, name: 'cache (stored)' }])
    await untilPolled(client, clusterId, 2)
    expect(value(await client.call('operations.settings', { clusterId })).mode).toBe('operate')
    expect(readFileSync(path.join(data, 'clusters.json'), 'utf8')).toBe(listed)
  })
})
