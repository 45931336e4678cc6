/** `quorate status`, and the ways to name a cluster, against a real console, a real etcd and a managed cluster. */
import { once } from 'node:events'
import { existsSync, rmSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { runHere } from './support/command-here'
import { EtcdTestCluster, etcdInstalled } from './support/etcd-cluster'
import { temporaryFolder } from './support/folders'
import { quorate, run, type Ended } from './support/quorate'
import { startServe } from './support/serve-process'
import { until } from './support/until'

interface Report {
  readonly isLive: boolean
  readonly clusters: readonly { id: string; name: string; isSilenced: boolean; summary: { state: string } }[]
}

const reportOf = ({ stdout }: Ended): Report => JSON.parse(stdout) as Report
const rowsOf = (ended: Ended): string[] =>
  reportOf(ended).clusters.map(
    ({ name, isSilenced, summary }) => `${name} ${summary.state}${isSilenced ? ' silenced' : ''}`,
  )

async function startEtcd(members = 3): Promise<EtcdTestCluster> {
  const etcd = await EtcdTestCluster.start({ isCalm: true, members })
  onTestFinished(() => etcd.close())
  return etcd
}

test('status creates no data directory', async () => {
  const data = path.join(temporaryFolder(), 'none')
  expect(await run('status', '--data', data)).toMatchObject({
    code: 6,
    stderr: expect.stringContaining('No data directory') as string,
  })
  expect(existsSync(data)).toBe(false)
})

test('observe HOST:PORT sends no password to a server of unknown kind', async () => {
  let received = ''
  const server = createServer((socket) => {
    socket.on('error', () => undefined).on('data', (part: Buffer) => void (received += part.toString('latin1')))
    socket.end('220 mail\r\n')
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const argv = ['observe', address, '--user', 'monitor', '--data', temporaryFolder()]
  const { code, stderr } = await quorate(argv, '', false, { QUORATE_PASSWORD: 'hunter2' }).ended
  expect([code, stderr]).toEqual([5, expect.stringContaining('No supported engine')])
  expect(received).not.toMatch(new RegExp(`hunter2|${btoa('monitor:hunter2')}`))
})

describe.skipIf(!etcdInstalled())('with a real etcd', () => {
  test('status ranks attached and managed clusters, with and without a running console', async () => {
    const [etcd, data] = [await startEtcd(), temporaryFolder()]
    const serve = await startServe(['--data', data, '--no-sandbox-cluster'])
    const command = (...argv: readonly string[]): Promise<Ended> => runHere(...argv, '--data', data)
    const succeed = async (...argv: readonly string[]): Promise<string> => {
      const ended = await command(...argv)
      expect(ended, argv.join(' ')).toMatchObject({ code: 0 })
      return ended.stdout
    }
    const statusBecomes = (code: number, ...rows: readonly string[]): Promise<void> =>
      expect
        .poll(() => command('status', '--json').then((ended) => [ended.code, ...rowsOf(ended)]), { timeout: 60_000 })
        .toEqual([code, ...rows])

    expect(await succeed('observe', etcd.member('n1').endpoint)).toContain('(etcd ')
    await succeed('cluster', 'attach', `etcd://${etcd.member('n1').endpoint}`, '--cluster', 'orders')
    expect((await run('cluster', 'up', 'demo', '--data', data)).code).toBe(0)
    await statusBecomes(0, 'orders quorate', 'demo quorate')
    expect(await succeed('status')).toMatch(/^orders +etcd \S+ +healthy +\S.*\ndemo +Raft +healthy +\S/m)
    expect(await succeed('cluster', 'list')).toMatch(/^orders .* attached .*\ndemo .* managed /m)
    expect(await succeed('cluster', 'status', 'orders')).toContain(etcd.member('n3').endpoint)
    expect((await command('status', 'orders')).stdout).toMatch(/^Leader: n\d.* · Followers: .* · Tolerates: /m)

    const id = reportOf(await command('status', 'demo', '--json')).clusters[0]?.id ?? ''
    await succeed('data', 'put', 'demo', 'key', 'value')
    expect(await succeed('data', 'get', 'key', '--cluster', id)).toBe('value\n')
    await succeed('cluster', 'fault', 'heal', 'demo')
    for (const argv of [['status'], ['observe'], ['alerts'], ['incidents'], ['events'], ['alerts', 'silences']])
      for (const naming of [['nope'], ['--cluster', 'nope']])
        expect(await command(...argv, ...naming)).toMatchObject({
          code: 6,
          stderr: expect.stringContaining(
            'no cluster called nope.\n  What to do: Specify one of: orders, demo.',
          ) as string,
        })
    expect((await command('cluster', 'stop', 'orders')).stderr).toContain('That cluster is attached.')

    await succeed('cluster', 'fault', 'kill', 'demo', 'n1')
    await statusBecomes(1, 'demo at-risk', 'orders quorate')
    await succeed('cluster', 'fault', 'kill', 'n2', '--cluster', 'demo')
    await etcd.kill('n3')
    await statusBecomes(4, 'demo no-quorum', 'orders at-risk')
    await succeed('alerts', 'silence', 'demo', '--for', '1h', '--reason', 'test')
    await statusBecomes(4, 'orders at-risk', 'demo no-quorum silenced')
    await succeed('cluster', 'stop', '--cluster', 'demo')
    await statusBecomes(1, 'orders at-risk', 'demo stopped')

    serve.process.kill('SIGTERM')
    await serve.exit
    const pollOnce = async (): Promise<unknown[]> => {
      const ended = await run('status', '--json', '--data', data)
      return [ended.code, reportOf(ended).isLive, ...rowsOf(ended)]
    }
    etcd.restart('n3')
    await etcd.ready()
    const healthy = [0, false, 'orders quorate', 'demo stopped']
    expect(await Promise.all([pollOnce(), pollOnce()])).toEqual([healthy, healthy])
    await Promise.all([etcd.kill('n2'), etcd.kill('n3')])
    await until('etcd to lose its leader', 30_000, async () => (await pollOnce())[0] === 4)
    expect(await pollOnce()).toEqual([4, false, 'orders no-quorum', 'demo stopped'])
  })

  test('without a console, a stack is polled as a whole, and a missing password is unknown', async () => {
    const [[app, store, locked], data] = [
      await Promise.all([startEtcd(1), startEtcd(1), startEtcd(1)]),
      temporaryFolder(),
    ]
    locked.enableAuth()
    const serve = await startServe(['--data', data, '--no-sandbox-cluster'])
    const attach = (name: string, etcd: EtcdTestCluster, ...flags: readonly string[]): Promise<Ended> =>
      quorate(['cluster', 'attach', `etcd://${etcd.endpoints.join()}`, name, '--data', data, ...flags], '', false, {
        QUORATE_PASSWORD: 'root',
      }).ended
    for (const attached of [
      await attach('app', app),
      await attach('store', store),
      await attach('locked', locked, '--user', 'root'),
    ])
      expect(attached).toMatchObject({ code: 0 })
    expect((await runHere('cluster', 'depends', 'app', '--on', 'store', '--data', data)).code).toBe(0)
    serve.process.kill('SIGTERM')
    await serve.exit
    expect((await run('status', 'locked', '--data', data)).code).toBe(0)
    rmSync(path.join(data, 'secret-keys.json'))
    const ended = await run('status', '--json', '--data', data)
    expect([ended.code, ...rowsOf(ended)]).toEqual([1, 'locked unknown', 'app quorate', 'store quorate'])
    expect((await run('status', 'app', '--data', data)).code).toBe(0)
  })
})
