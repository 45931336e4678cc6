import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import type { AlertState } from '#contract/health'
import { LOAD_DEFAULTS } from '#contract/load'
import type { Badge } from '#console/service'
import { createCluster, eventsOf, startCalmConsole, startConsole, untilState, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { until } from './support/until'

describe('what the console records', () => {
  it('tells a kill of the leader as events, alert, notification and badge, and all of it after a restart', async () => {
    const folder = temporaryFolder()
    const badges: Badge[] = []
    const first = await startConsole(folder, { onBadge: (badge: Badge) => void badges.push(badge) })
    const { client } = first
    const { id: clusterId, leader } = await createCluster(client, 3, 'Observed')
    let alerts: readonly AlertState[] = []
    client.open('health.watch', {}, (each) => void (alerts = each))
    value(await client.call('sandbox.node', { clusterId, nodeId: leader, action: 'kill' }))
    const fired = await until('an alert about the dead node', 30_000, () =>
      alerts.find(
        (each) =>
          each.code === 'node-failed' &&
          each.phase === 'firing' &&
          each.clusterId === clusterId &&
          each.nodeId === leader,
      ),
    )
    await expect
      .poll(() => first.notified.some((each) => each.clusterId === clusterId && each.title === 'Observed'))
      .toBe(true)
    await expect.poll(() => badges.at(-1)).toMatchObject({ worst: 'at-risk' })
    expect(badges.at(-1)?.firing).toBeGreaterThan(0)
    const kinds = (await eventsOf(client)).map((event) => event.kind)
    for (const kind of [
      'console-started',
      'operation-cluster-created',
      'operation-cluster-started',
      'fault-injected',
      'node-down',
      'leader-elected',
      'alert-fired',
    ])
      expect(kinds).toContain(kind)
    const killedAtMs = Date.now()
    await first.service.stop()

    const { client: again } = await startConsole(folder)
    expect((await eventsOf(again)).map((event) => event.kind)).toContain('console-stopped')
    const then = value(await again.call('history.moment', { clusterId, atMs: killedAtMs }))
    expect(then.observations).toHaveLength(3)
    expect(then.observations.find((each) => each.nodeId === leader)?.reachability).toBe('ended')
    await untilState(again, clusterId, 'quorate')
    await until('the alert to be resolved', 30_000, async () => {
      const list = value(await again.call('health.list', { clusterId, resolvedSinceMs: 0, limit: 100 }))
      return list.some((each) => each.id === fired.id && each.phase === 'resolved')
    })
    value(await again.call('sandbox.delete', { clusterId, name: 'Observed' }))
    expect(value(await again.call('history.extent', { clusterId }))).toEqual({ fromMs: null, toMs: null })
  })

  it('holds samples of nodes, links and load', async () => {
    const { client } = await startConsole()
    const { id: clusterId } = await createCluster(client, 3)
    value(await client.call('load.start', { clusterId, settings: LOAD_DEFAULTS }))
    await until('samples', 30_000, async () => {
      const { series } = value(
        await client.call('history.series', {
          clusterId,
          metrics: ['up', 'committed-index', 'lag-entries', 'link-rtt-ms', 'load-operations-per-second', 'load-p99-ms'],
          nodeIds: null,
          fromMs: 0,
          toMs: Date.now() + 1_000,
          pointsMax: 100,
        }),
      )
      const named = new Set(series.map(({ key }) => `${key.nodeId} ${key.metric}`))
      return (
        ['n1 up', 'n2 committed-index', 'load load-operations-per-second', 'load load-p99-ms'].every((each) =>
          named.has(each),
        ) &&
        [...named].some((each) => each.endsWith('lag-entries')) &&
        [...named].some((each) => each.endsWith('link-rtt-ms'))
      )
    })
  })

  it('raises no alert for a cluster that was stopped on purpose', async () => {
    const { client, notified } = await startCalmConsole()
    const { id: clusterId } = await createCluster(client, 3)
    value(await client.call('sandbox.stop', { clusterId }))
    const { paused } = value(await client.call('clusters.list', {}))[0] ?? { paused: false }
    expect(paused).toBe(true)
    const stoppedAtMs = Date.now()
    await until('the time in which it would have fired', 30_000, () => Date.now() - stoppedAtMs > 5_000)
    expect(value(await client.call('health.list', { clusterId, resolvedSinceMs: null, limit: 10 }))).toEqual([])
    expect(notified).toEqual([])
    const kinds = (await eventsOf(client)).map((event) => event.kind)
    expect(kinds).toContain('operation-cluster-stopped')
    for (const kind of ['node-down', 'quorum-lost', 'leader-lost', 'fault-node-ended'])
      expect(kinds).not.toContain(kind)
    await untilState(client, clusterId, 'stopped')
  })
})

describe('secrets', () => {
  it('are in no file, no log and no answer', async () => {
    const folder = temporaryFolder()
    const { client, logged } = await startConsole(folder)
    const canary = 'canary-b7d1f3'
    const pem = `-----BEGIN PRIVATE KEY-----\n${canary}\n-----END PRIVATE KEY-----`
    const target = {
      endpoints: ['127.0.0.1:1'],
      tls: { ca: null, certificate: pem, key: pem, serverName: null },
      auth: { user: 'root', password: canary },
    }
    const answers = [
      await client.call('engines.probe', { target }),
      await client.call('engines.attach', { name: 'Secret', target }),
      await client.call('engines.attach', { name: '', target }),
      await client.call('engines.attach', { name: 'x', target: { ...target, endpoints: [canary] } }),
    ]
    expect(answers.slice(1).map((each) => each.ok)).toEqual([false, false, false])
    expect(JSON.stringify(answers) + logged.join()).not.toContain(canary)
    for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
      const file = path.join(folder, name)
      if (statSync(file).isFile()) expect(readFileSync(file).includes(canary), name).toBe(false)
    }
  })
})

describe('files that cannot be used', () => {
  const rubbish = 'this is no database and no JSON either, but long enough to be looked at. '.repeat(100)

  it('are set aside and told; clusters outlive their history', async () => {
    const folder = temporaryFolder()
    const first = await startConsole(folder)
    const { id: clusterId } = await createCluster(first.client, 1, 'Survivor')
    await first.service.stop()
    writeFileSync(path.join(folder, 'history.db'), rubbish)
    writeFileSync(path.join(folder, 'settings.json'), rubbish)
    const { client } = await startConsole(folder)
    const status = value(await client.call('system.status', {}))
    expect(status.notices.map((each) => each.sentence.key).sort()).toEqual([
      'notice.history.set-aside-corrupt',
      'notice.settings-set-aside',
    ])
    expect(status.databaseBytes).toBeGreaterThan(0)
    expect(value(await client.call('clusters.list', {}))).toMatchObject([{ id: clusterId, name: 'Survivor' }])
    await untilState(client, clusterId, 'quorate')
    const aside = readdirSync(folder).filter(
      (name) => /^(history\.db|settings\.json)\../.test(name) && !/-(wal|shm)$/.test(name),
    )
    expect(aside.some((name) => readFileSync(path.join(folder, name), 'utf8') === rubbish)).toBe(true)
    for (const notice of status.notices) value(await client.call('system.dismiss', { noticeId: notice.id }))
    expect(value(await client.call('system.status', {})).notices).toEqual([])
  })

  it('a list of clusters that is damaged gives way to what the folders tell', async () => {
    const folder = temporaryFolder()
    const first = await startConsole(folder)
    const { id: clusterId } = await createCluster(first.client, 1, 'Found again')
    await first.service.stop()
    writeFileSync(path.join(folder, 'clusters.json'), rubbish)
    const { client } = await startConsole(folder)
    expect(value(await client.call('clusters.list', {}))).toMatchObject([{ id: clusterId, name: 'Found again' }])
    expect(value(await client.call('system.status', {})).notices.map((each) => each.sentence.key)).toContain(
      'notice.clusters-set-aside',
    )
  })

  it('a file that belongs to somebody else is a clear failure that leaves no lock behind', async () => {
    const folder = temporaryFolder()
    mkdirSync(path.join(folder, 'clusters.json'))
    await expect(startConsole(folder)).rejects.toThrow(/not-usable: .*clusters\.json cannot be read/)
    rmSync(path.join(folder, 'clusters.json'), { recursive: true })
    await startConsole(folder)
  })

  it('a database module that cannot be loaded costs the history, nothing else', async () => {
    const { client } = await startConsole(temporaryFolder(), { nativeBinding: '/nowhere/better_sqlite3.node' })
    const { id: clusterId } = await createCluster(client, 1)
    expect(value(await client.call('system.status', {}))).toMatchObject({
      databaseBytes: null,
      notices: [{ sentence: { key: 'notice.history.no-database' }, dismissible: false }],
    })
    expect(await client.call('history.extent', { clusterId })).toMatchObject({ error: { code: 'unavailable' } })
  })
})
