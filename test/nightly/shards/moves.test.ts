/** kill -9 in the middle of a move: it goes on, and no write is lost or done twice. */
import { randomBytes, randomInt } from 'node:crypto'
import { expect, it } from 'vitest'
import { slotOf } from '#core/observation/slots'
import { operateOnce } from '#managed/runtime/client'
import { clientOf, derivationOf, startConsole, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { quorate, run } from '../../integration/support/quorate'
import { startServe } from '../../integration/support/serve-process'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'
import { until } from '../../integration/support/until'
import { CountingWriter } from '../../integration/support/writers'
import { keysOf, ownerIn, Shop, TIMEOUT_MS } from './shop'

const KEYS = keysOf(400)
const CREATE = ['up', 'shop', '--shards', '1']

it('the leaders of the configuration group, of the source and of the target are killed, each in a move; one move is cancelled', async () => {
  const shop = new Shop(temporaryFolder())
  const { client } = await startConsole(shop.data)
  const { id: clusterId } = value(await client.call('sandbox.create', { name: 'shop', nodes: 5, shards: 1 }))
  await shop.fill(KEYS)
  const writer = new CountingWriter(await shop.client(), 'ann')
  await writer.start()
  for (const [victim, action] of [
    ['configuration', 'add'],
    ['from', 'undo'],
    ['to', 'add'],
  ] as const) {
    await shop.narrowLinks()
    const changed = shop.must('shards', 'shop', action)
    const {
      groups,
      moves: [move],
    } = await shop.untilMoving()
    const leaderId = await until(
      'a leader',
      TIMEOUT_MS,
      async () =>
        (victim === 'configuration'
          ? (await derivationOf(client, clusterId)).shards?.configuration.leaderId
          : (await shop.shards()).groups.find(({ id }) => id === move?.[victim])?.leaderId) ?? undefined,
    )
    await shop.must('fault', 'kill', leaderId)
    expect(groups).toHaveLength(2)
    expect(await changed).toContain('The change is done.')
    await shop.must('fault', 'heal')
  }
  await shop.narrowLinks()
  const removed = shop.cluster('shards', 'shop', 'remove', '1')
  await shop.untilMoving()
  expect(await shop.must('shards', 'shop', '--cancel')).toContain('rolled back: it was cancelled')
  expect(await removed).toMatchObject({ code: 6 })
  await shop.must('fault', 'heal')
  await shop.must('shards', 'shop', '--continue')
  await writer.stop()
  expect(await shop.shards()).toMatchObject({ groups: [{ id: 3, slots: ['0-1023'] }], moves: [] })
  expect([await writer.check(), await shop.lacks(KEYS)]).toEqual([[], []])
})

it('45 MB under large writes: the move is taken back while its own keys are overwritten, and ends while others are', async () => {
  const shop = new Shop(temporaryFolder())
  value(await (await startConsole(shop.data)).client.call('sandbox.create', { name: 'shop', nodes: 3, shards: 2 }))
  const { cluster } = await shop.client()
  const put = (key: string) =>
    operateOnce(cluster, { kind: 'put', key, value: randomBytes(100_000) }, cluster.nowMs() + TIMEOUT_MS)
  for (let at = 0; at < 450; at += 10)
    await Promise.all(Array.from({ length: 10 }, (_, more) => put(`{big}${at + more}`)))
  let prefix: string | null = '{big}'
  const writers = Array.from({ length: 8 }, async () => {
    while (prefix !== null) expect(await put(`${prefix}${randomInt(450)}`)).toMatchObject({ kind: 'answered' })
  })
  const to = ownerIn(await shop.shards(), 'big') === 1 ? '2' : '1'
  const outrun = await shop.cluster('shards', 'shop', 'move', String(slotOf('big')), '--to', to)
  prefix = 'other/'
  const continued = await shop.cluster('shards', 'shop', '--continue')
  prefix = null
  await Promise.all(writers)
  expect([outrun.stderr, continued.stdout]).toEqual([
    expect.stringContaining('keys changed faster than they were copied'),
    expect.stringContaining('The change is done.'),
  ])
})

it('the console of a local cluster is killed: the move goes on at the next start', async () => {
  const shop = new Shop(temporaryFolder())
  const serve = () => startServe(['--data', shop.data, '--port', '0', '--no-sandbox-cluster'])
  const first = await serve()
  value(await clientOf(first.url).call('sandbox.create', { name: 'shop', nodes: 3, shards: 1 }))
  await shop.fill(KEYS)
  await shop.narrowLinks()
  const added = shop.cluster('shards', 'shop', 'add')
  await shop.untilMoving()
  first.process.kill('SIGKILL')
  expect(await added).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('The members will continue') as unknown,
  })
  await first.exit
  await serve()
  await expect
    .poll(() => shop.cluster('shards', 'shop'), { timeout: TIMEOUT_MS })
    .toMatchObject({ stdout: expect.stringMatching(/2 groups[^]*No moves/) as unknown })
  expect(await shop.lacks(KEYS)).toEqual([])
})

it.skipIf(!mayHaveHosts())('on hosts a move needs no console, and another console takes the cluster up', async () => {
  const hosts = startHosts(3, 0)
  const shop = new Shop(temporaryFolder(), run)
  await shop.must(...CREATE, '--hosts', 'host1,host2,host3', '--ssh-config', hosts.config)
  await shop.fill(KEYS)
  const first = await startServe(['--data', shop.data, '--port', '0', '--no-sandbox-cluster'])
  const watched = new Shop(shop.data)
  await watched.narrowLinks()
  const added = quorate(['cluster', 'shards', 'shop', 'add', '--data', shop.data])
  await watched.untilMoving()
  for (const killed of [added.child, first.process]) killed.kill('SIGKILL')
  await first.exit
  // A look starts nothing and changes nothing.
  await expect
    .poll(() => shop.shards(), { timeout: TIMEOUT_MS, interval: 2_000 })
    .toMatchObject({ groups: [{ id: 1 }, { id: 2 }], moves: [] })
  await shop.must('shards', 'shop', 'move', '0-1023', '--to', '2')

  const other = new Shop(temporaryFolder(), run)
  await other.must('adopt', 'host2', '--ssh-config', hosts.config)
  await other.must('shards', 'shop', 'remove', '1')
  expect([await other.shards(), await other.lacks(KEYS)]).toMatchObject([
    { groups: [{ id: 2, slots: ['0-1023'] }] },
    [],
  ])
  await other.must('remove', 'shop', '--yes')
})
