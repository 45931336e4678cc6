/** What works for one group works for all of them. */
import { appendFileSync, cpSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import { built } from '../../integration/support/built'
import { startConsole, stateOf, untilState, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'
import { CountingWriter } from '../../integration/support/writers'
import { keysOf, ownerIn, Shop } from './shop'

const KEYS = keysOf(200)

async function openShop(nodes: number, shards: number): Promise<Shop> {
  const shop = new Shop(temporaryFolder())
  const { client } = await startConsole(shop.data)
  value(await client.call('sandbox.create', { name: 'shop', nodes, shards, options: { snapshotAfterEntries: 100 } }))
  await shop.fill(KEYS)
  return shop
}

const holdersIn = async (shop: Shop): Promise<readonly string[]> =>
  [...new Set((await shop.shards()).groups.flatMap(({ members }) => members))].sort()
const votersIn = async (shop: Shop): Promise<number> =>
  (await shop.status()).nodes.filter(({ member }) => member === 'voter').length

it('nodes are added, balanced, restarted with new options, replaced and removed while a client writes', async () => {
  const shop = await openShop(4, 4)
  const writer = new CountingWriter(await shop.client(), 'ann')
  await writer.start()
  await shop.must('member', 'add')
  await shop.must('shards', 'shop', 'balance')
  expect([await holdersIn(shop), await votersIn(shop)]).toEqual([['n1', 'n2', 'n3', 'n4', 'n5'], 5])
  await shop.must('options', 'shop', '--set', 'forwarding=on')
  expect((await shop.status()).nodes.map(({ restarts }) => restarts)).toEqual([1, 1, 1, 1, 1])
  await writer.stop()
  await shop.must('fault', 'kill', 'n2')
  await shop.must('member', 'replace', 'shop', 'n2')
  await shop.must('member', 'remove', 'n1')
  expect([await holdersIn(shop), await votersIn(shop)]).toEqual([['n3', 'n4', 'n5', 'n6'], 3])
  const [{ members = [], leaderId = null } = {}] = (await shop.shards()).groups
  const next = members.find((each) => each !== leaderId) ?? ''
  await shop.must('transfer', next, '--group', '1')
  expect((await shop.shards()).groups[0]?.leaderId).toBe(next)
  expect([writer.problems, await shop.lacks(KEYS)]).toEqual([[], []])
})

it.skipIf(!mayHaveHosts())(
  'a newer console upgrades the members on hosts while a client writes, and they can then move slots',
  async () => {
    const hosts = startHosts(1, 0)
    const shop = new Shop(temporaryFolder())
    const first = await startConsole(shop.data)
    const { id: clusterId } = value(
      await first.client.call('sandbox.create', {
        name: 'shop',
        nodes: 4,
        shards: 3,
        hosts: [{ name: 'host1' }],
        sshConfig: hosts.config,
      }),
    )
    await shop.fill(KEYS)
    await first.service.stop()
    const programs = temporaryFolder()
    cpSync(path.dirname(built.agentEntry), programs, { recursive: true })
    appendFileSync(path.join(programs, 'agent.js'), '\n// The next version.\n')
    const { client } = await startConsole(shop.data, { programs })
    await untilState(client, clusterId, 'quorate')
    const outdated = async (): Promise<number> =>
      (await stateOf(client, clusterId)).nodes.filter(({ isOutdated }) => isOutdated).length
    expect(await outdated()).toBe(4)
    const writer = new CountingWriter(await shop.client(), 'ann')
    await writer.start()
    await shop.must('upgrade', 'shop')
    expect(await outdated()).toBe(0)
    await shop.must('shards', 'shop', 'add')
    await writer.stop()
    expect([await writer.check(), writer.unknownOutcomes, await shop.lacks(KEYS)]).toEqual([[], 0, []])
    await shop.must('remove', 'shop', '--yes')
  },
)

it('all members of one group are lost: the others keep their keys, and the cluster grows back', async () => {
  const shop = await openShop(5, 4)
  const before = await shop.shards()
  const lost = before.groups[0]?.members ?? []
  const gone = before.groups.filter(({ members }) => members.every((each) => lost.includes(each))).map(({ id }) => id)
  for (const nodeId of lost) await shop.must('fault', 'kill', nodeId)
  expect(await shop.cluster('recover', 'shop')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Group 1 has no member left') as unknown,
  })
  expect(await shop.must('recover', 'shop', '--accept-loss')).toContain(
    'The configuration group continues with the log of',
  )
  expect(await shop.lacks(KEYS)).toEqual(KEYS.filter((key) => gone.includes(ownerIn(before, key) ?? 0)))
  await shop.fill(KEYS)
  await shop.must('member', 'add')
  expect([
    (await shop.shards()).groups.map(({ members }) => members.length),
    await votersIn(shop),
    await shop.lacks(KEYS),
  ]).toEqual([[3, 3, 3, 3], 3, []])
})

it('the source of a move loses its majority for good: the move says what it waits for, and ends after the recovery', async () => {
  const shop = await openShop(5, 1)
  await shop.narrowLinks()
  const added = shop.cluster('shards', 'shop', 'add')
  const {
    groups: [source, target],
  } = await shop.untilMoving()
  for (const nodeId of source?.members.filter((each) => !target?.members.includes(each)) ?? [])
    await shop.must('fault', 'kill', nodeId)
  await expect.poll(() => shop.must('shards', 'shop')).toContain('is waiting for group 1')
  expect(await shop.must('recover', 'shop', '--accept-loss')).toMatch(
    /^Group 1 \(1,024 slots\) continues with the log of/,
  )
  await added
  await shop.must('fault', 'heal')
  await shop.cluster('shards', 'shop', '--continue')
  expect(await shop.shards()).toMatchObject({
    groups: [{ slots: [expect.any(String)] }, { slots: [expect.any(String)] }],
    moves: [],
  })
  expect(await shop.lacks(KEYS)).toEqual([])
})
