/** What a session promises holds while its slots change their group. */
import { expect, it } from 'vitest'
import { present } from '#core/base'
import { slotOf } from '#core/observation/slots'
import { operate } from '#managed/runtime/client'
import { startConsole, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { until } from '../../integration/support/until'
import { ownerIn, Shop, TIMEOUT_MS } from './shop'

const PATIENT = ['--timeout', '90']

async function openShop(): Promise<Shop> {
  const shop = new Shop(temporaryFolder())
  const { client } = await startConsole(shop.data)
  value(await client.call('sandbox.create', { name: 'shop', nodes: 3, shards: 2 }))
  return shop
}

const moveOn = async (shop: Shop, key: string): Promise<string> =>
  shop.must('shards', 'shop', 'move', String(slotOf(key)), '--to', ownerIn(await shop.shards(), key) === 1 ? '2' : '1')

it('a member that has missed a move never gives a session less than it wrote', async () => {
  const shop = await openShop()
  const get = (...more: readonly string[]) =>
    shop.ask('get', 'cart', '--session', 'ann', '--consistency', 'read-your-writes', ...more)
  expect(await shop.ask('put', 'cart', 'milk', '--session', 'ann', ...PATIENT)).toMatchObject({ code: 0 })
  expect(await get('--member', 'n3', ...PATIENT)).toMatchObject({ value: 'milk', by: 'n3' })
  await shop.must('fault', 'partition', 'n1,n2/n3')
  await until('the others lead all groups', TIMEOUT_MS, async () =>
    (await shop.shards()).groups.every(({ leaderId }) => leaderId !== null && leaderId !== 'n3'),
  )
  // The slot leaves, and comes back. All the while n3 takes it to be where it was.
  for (const item of ['eggs', 'rice']) {
    await moveOn(shop, 'cart')
    expect(await shop.ask('put', 'cart', item, '--session', 'ann', ...PATIENT)).toMatchObject({ code: 0 })
    expect(await get('--member', 'n3', '--timeout', '2')).not.toHaveProperty('value', expect.any(String))
    expect(await get(...PATIENT)).toMatchObject({ value: item })
  }
  expect(await shop.ask('get', 'cart', '--consistency', 'eventual', '--member', 'n3', ...PATIENT)).toMatchObject({
    value: 'milk',
  })
  await shop.must('fault', 'heal')
  await expect.poll(() => get('--member', 'n3', ...PATIENT), { timeout: TIMEOUT_MS }).toMatchObject({ value: 'rice' })
})

it('each addition counts once, while its counter moves back and forth and the leader of its group is killed', async () => {
  const shop = await openShop()
  const client = await shop.client()
  const counts: number[] = []
  let isOver = false
  const adders = Array.from({ length: 4 }, async () => {
    const session = value(await client.openSession(TIMEOUT_MS))
    while (!isOver) {
      const added = await operate(session, { kind: 'add', key: 'sales', delta: 1 }, client.cluster.nowMs() + TIMEOUT_MS)
      counts.push(added.kind === 'answered' && added.reply.kind === 'number' ? added.reply.value : NaN)
    }
  })
  for (const isKilling of [false, true, false, true]) {
    const [shards, before] = [await shop.shards(), counts.length]
    const moved = moveOn(shop, 'sales')
    if (isKilling) {
      await until(
        'the move is in the table',
        TIMEOUT_MS,
        async () => (await shop.shards()).tableVersion > shards.tableVersion,
      )
      await shop.must(
        'fault',
        'kill',
        present(shards.groups.find(({ id }) => id === ownerIn(shards, 'sales'))?.leaderId, 'the source has a leader'),
      )
    }
    await moved
    await shop.must('fault', 'heal')
    await until('more additions', TIMEOUT_MS, () => counts.length > before + 20)
  }
  isOver = true
  await Promise.all(adders)
  expect(counts.sort((one, other) => one - other)).toEqual(counts.map((_, at) => at + 1))
})

it('an action without the name of the cluster says what is missing', async () => {
  const shop = await openShop()
  for (const line of ['add', 'add --dry-run', 'remove 2', 'move 0-41 --to 2']) {
    expect(await shop.cluster('shards', ...line.split(' '))).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('The name of the cluster must come before') as unknown,
    })
  }
})
