/** A real server pages for a real Redis while its disk, its files and its clock fail. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test } from 'vitest'
import { connectToConsole } from '#console/command-socket'
import {
  ADMIN_PASSWORD,
  freeNames,
  redisInstalled,
  RedisServers,
} from '../../integration/engines/support/redis-servers'
import { installed } from '../../integration/engines/support/servers'
import { momentOf, value } from '../../integration/support/console'
import { fillDisk, mayMount, mountSmallDisk } from '../../integration/support/disk'
import { temporaryFolder } from '../../integration/support/folders'
import { quorate, run, type Running } from '../../integration/support/quorate'
import { until } from '../../integration/support/until'

const PATIENCE_MS = 45_000

async function setUp(data = temporaryFolder()) {
  const [folder, redis, names, pages] = [temporaryFolder(), new RedisServers(), await freeNames(2), [] as string[]]
  const [[primary = '', replica = ''], file] = [names, (name: string) => path.join(folder, name)]
  const slack = createServer((request, response) => {
    void text(request).then((body) => response.end('ok', () => pages.push(body)))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => (slack.close().closeAllConnections(), redis.close()))
  await Promise.all([once(slack, 'listening'), redis.replicate(names)])
  const taken = `127.0.0.1:${(slack.address() as AddressInfo).port}`
  const cluster = { name: 'cache', address: `redis://${primary}`, passwordFile: 'password' }
  const receivers = [{ name: 'chat', kind: 'slack', url: `http://${taken}/` }]
  const write = (change: object = {}): void =>
    fs.writeFileSync(file('quorate.yaml'), JSON.stringify({ receivers, clusters: [cluster], ...change }))
  fs.writeFileSync(file('password'), ADMIN_PASSWORD)
  write()
  let server: Running
  const argv = ['serve', '--config', file('quorate.yaml'), '--data', data]
  const log = (): string => server.told.stdout + server.told.stderr
  const wait = <Value>(what: string, check: () => Value | Promise<Value>) =>
    until(what, PATIENCE_MS, check, () => [log(), ...pages].join('\n'))
  const logged = (part: string) => wait(part, () => log().includes(part))
  const stop = (signal: NodeJS.Signals) => (server.child.kill(signal), server.ended)
  onTestFinished(async () => void (await stop('SIGKILL')))
  return {
    ...{ data, file, argv, redis, primary, replica, taken, cluster, write, wait, logged, stop },
    start: (env = {}) => ((server = quorate(argv, '', false, env)), logged('Quorate is at')),
    reload: (change: object) => (write(change), server.child.kill('SIGHUP')),
    paged: (pattern: RegExp) => wait(String(pattern), () => pages.some((each) => pattern.test(each))),
    /** The statuses of the pages about the cluster. */
    titles: () =>
      pages.flatMap((each) => (/clock/.test(each) ? [] : (/\[([\w ]+)\] (cache|store)/.exec(each)?.[1] ?? []))),
    async observing(members: number) {
      const client = await until(
        'the socket',
        PATIENCE_MS,
        async () => (await connectToConsole(data)) ?? undefined,
        log,
      )
      onTestFinished(() => client.close())
      const clusterId = value(await client.call('clusters.list', {}))[0]?.id ?? ''
      const responding = async () =>
        (await momentOf(client, clusterId)).observations.filter(({ reachability }) => reachability === 'ok')
      await wait('the members', async () => (await responding()).length === members)
      const failure = async () =>
        value(await client.call('health.list', { clusterId, resolvedSinceMs: null, limit: 9 })).find(
          ({ code, phase }) => code === 'node-failed' && phase === 'firing',
        )
      return { client, clusterId, failure }
    },
  }
}

const SILENCE = { clusterId: null, members: [], rule: 'node-failed', reason: 'Repair', fromMs: null }

describe.skipIf(!redisInstalled())('a server', () => {
  test.skipIf(!mayMount())('starts on a full or read-only disk, pages, and recovers', async () => {
    const data = temporaryFolder()
    mountSmallDisk(data, '8m')
    const free = fillDisk(data, 0)
    const bed = await setUp(data)
    await bed.start()
    await bed.stop('SIGKILL')
    await bed.start()
    const { client } = await bed.observing(2)
    await bed.paged(/cannot be saved.*is full/)
    expect((await run(...bed.argv)).stderr).toContain('is in use')
    await bed.redis.kill(bed.replica)
    await bed.paged(/\] cache/)
    expect(
      value(await client.call('silences.add', { ...SILENCE, untilMs: Date.now() + 600_000 })).warning,
    ).toBeDefined()
    expect((await client.call('system.setSettings', { retentionDays: 9 })).ok).toBe(false)
    free()
    await bed.paged(/Resolved.*Changes cannot be saved/)
    expect(fs.readFileSync(path.join(data, 'silences.json'), 'utf8')).toContain('Repair')
    expect((await bed.stop('SIGTERM')).code).toBe(0)
    expect(fs.readdirSync(data).filter((name) => name.startsWith('console'))).toEqual([])

    execFileSync('mount', ['-o', 'remount,ro', data])
    await bed.start()
    await bed.paged(/cannot be saved.*EROFS/)
    execFileSync('mount', ['-o', 'remount,rw', data])
    value(await (await bed.observing(1)).client.call('system.setSettings', { retentionDays: 9 }))
    expect(bed.titles()).not.toContain('Resolved')
  })

  test('starts without a password, a port and its state files, and takes up the password', async () => {
    const bed = await setUp()
    bed.write({ discovery: { dns: bed.taken } })
    fs.rmSync(bed.file('password'))
    fs.writeFileSync(path.join(bed.data, 'format.json'), '{"form')
    await bed.start()
    await bed.paged(/format\.json/)
    await bed.stop('SIGKILL')
    fs.writeFileSync(path.join(bed.data, 'format.json'), '{"format":3}')
    fs.mkdirSync(path.join(bed.data, 'settings.json'))
    await bed.start()
    for (const each of [/clusters\[0\]\.passwordFile/, /settings\.json/, /DNS/, /\] cache.*password/])
      await bed.paged(each)
    fs.writeFileSync(bed.file('password'), ADMIN_PASSWORD)
    await bed.observing(2)
  })

  test.each(['clusters', 'receivers'])('misses its %s at every start with a cut-off file', async (section) => {
    const bed = await setUp()
    await bed.start()
    bed.write({ [section]: undefined })
    for (let restarts = 0; restarts < 2; restarts++) {
      await bed.stop('SIGTERM')
      await bed.start()
      await bed.logged(`has lost its ${section}`)
    }
    bed.reload({ [section]: undefined })
    await bed.logged('stays in force')
    expect((await run('status', '--data', bed.data)).stderr).toContain('The heartbeat is suspended')
  })

  test('keeps a page open through a loss of history, a cut-off file and a rename', async () => {
    const bed = await setUp()
    await bed.start()
    await bed.observing(2)
    await bed.redis.kill(bed.replica)
    await bed.wait('the page', () => fs.readFileSync(path.join(bed.data, 'outboxes.json'), 'utf8').includes('cache'))
    await bed.stop('SIGKILL')
    for (const name of ['history.db', 'history.db-wal']) fs.writeFileSync(path.join(bed.data, name), 'x'.repeat(8_192))
    await bed.start()
    const { failure } = await bed.observing(1)
    const alert = await bed.wait('the alert', failure)
    bed.reload({ clusters: undefined })
    await bed.paged(/may be truncated/)
    bed.reload({ clusters: [{ ...bed.cluster, name: 'store' }] })
    await bed.logged('Renamed: cluster cache to cluster store.')
    expect(alert).toMatchObject({ id: (await failure())?.id })
    bed.reload({ clusters: [] })
    await bed.logged('Removed: cluster store.')
    await bed.paged(/No longer observed/)
    expect(bed.titles()).toEqual(['Warning', 'No longer observed'])
  })

  test.skipIf(!installed('faketime', 'faketime'))(
    'pages, and ends a silence on time, while its clock jumps',
    async () => {
      const bed = await setUp()
      const setClock = (offset: string): void => {
        fs.writeFileSync(bed.file('next'), offset)
        fs.renameSync(bed.file('next'), bed.file('clock'))
      }
      setClock('+0')
      await bed.start({
        LD_PRELOAD: execFileSync('faketime', ['-m', 'now', 'printenv', 'LD_PRELOAD'], { encoding: 'utf8' }).trim(),
        FAKETIME_TIMESTAMP_FILE: bed.file('clock'),
        FAKETIME_CACHE_DURATION: '1',
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
      })
      const { client, failure } = await bed.observing(2)
      const untilMs = Date.now() + 18_000
      value(await client.call('silences.add', { ...SILENCE, untilMs }))
      setClock('+40d')
      await bed.logged('set ahead')
      setClock('-10m')
      await bed.logged('set back')
      await bed.redis.kill(bed.replica)
      expect(await bed.wait('the alert', failure)).toMatchObject({ silencedUntilMs: untilMs })
      expect(bed.titles()).toEqual([])
      await bed.wait('the page', () => bed.titles().length > 0)
      expect(value(await client.call('silences.list', {}))).toEqual([])
    },
  )
})
