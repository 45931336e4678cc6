/** kill -9 in the middle of a commit and of a saga, as the command line sees it. */
import { expect, it } from 'vitest'
import { present, utf8Encode } from '#core/base'
import { listUnfinished } from '#managed/core/shards'
import { transact } from '#managed/runtime/client'
import { runHere } from '../../integration/support/command-here'
import { startConsole, untilState, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { quorate } from '../../integration/support/quorate'
import { until } from '../../integration/support/until'
import { keysOf, ownerIn, Shop, TIMEOUT_MS } from './shop'

const PATIENT = ['--timeout', String(TIMEOUT_MS / 1_000)]

async function openShop() {
  const shop = new Shop(temporaryFolder())
  const { client: console } = await startConsole(shop.data)
  const { id: clusterId } = value(await console.call('sandbox.create', { name: 'shop', nodes: 5, shards: 2 }))
  await untilState(console, clusterId, 'quorate')
  const shards = await shop.shards()
  const { cluster } = await shop.client()
  const keysIn = (group: number): readonly string[] => keysOf(200).filter((key) => ownerIn(shards, key) === group)
  const told = ({ code, stdout }: { code: number | null; stdout: string }): Record<string, unknown> => ({
    code,
    ...(JSON.parse(stdout || '{}') as object),
  })
  return {
    shop,
    cluster,
    keysIn,
    groups: shards.groups,
    unfinishedIn: (group: number) =>
      present(cluster.shards, 'the cluster is sharded').execute(() => listUnfinished(group, 1_000, 'read'), null),
    node: async (action: 'kill' | 'start' | 'pause' | 'resume', nodeIds: readonly string[]) => {
      await Promise.all(
        nodeIds.map(async (nodeId) => value(await console.call('sandbox.node', { clusterId, nodeId, action }))),
      )
    },
    data: async (...argv: readonly string[]) => told(await runHere('data', ...argv, '--json', '--data', shop.data)),
    /** Runs the command in a process of its own. */
    request: (command: string, json: object, ...more: readonly string[]) => {
      const { child, ended } = quorate(
        ['data', command, '-', '--json', '--data', shop.data, ...more],
        JSON.stringify(json),
      )
      return { child, ended: ended.then(told) }
    },
  }
}

it('the coordinator loses its majority: one client is told unknown, others locked, and all ends by itself', async () => {
  const {
    groups: [one, other],
    keysIn,
    unfinishedIn,
    node,
    data,
    request,
  } = await openShop()
  const [[ann = ''], [ben = '']] = [keysIn(1), keysIn(2)]
  const [ofOne = [], ofOther = []] = [
    [one, other],
    [other, one],
  ].map(([own, rest]) => own?.members.filter((each) => !rest?.members.includes(each)))
  expect([ofOne.length, ofOther.length]).toEqual([2, 2])
  const write = [ann, ben].map((key) => ({ kind: 'put', key, value: 'new' }))

  // Group 2 stands still, so the client waits for its yes while the coordinator is killed. A stalled machine may miss
  // that moment.
  const id = await until('a transaction in doubt', 3 * TIMEOUT_MS, async () => {
    await node('pause', ofOther)
    const { child, ended } = request('transact', { write }, '--timeout', '15')
    await until(
      'the yes of the coordinator',
      TIMEOUT_MS,
      async () => child.exitCode !== null || Boolean((await unfinishedIn(1))?.prepared.length),
    )
    await node('kill', ofOne)
    await node('resume', ofOther)
    const told = await ended
    const held = (await unfinishedIn(2))?.prepared[0]?.id
    if (held === undefined) return node('start', ofOne).then(() => false as const)
    expect(told).toMatchObject({ code: 8, outcome: 'unknown', id: held })
    return held
  })

  expect(await data('transactions')).toMatchObject({
    code: 0,
    transactions: [
      { id, waitsFor: [1], isBlocked: true, keys: [ann, ben].sort(), sinceAtMs: expect.any(Number) as number },
    ],
  })
  const others = [data('get', ben), data('put', ben, 'other'), data('scan'), request('transact', { read: [ben] }).ended]
  expect(await Promise.all(others)).toMatchObject(others.map(() => ({ code: 1, outcome: 'locked', id })))
  expect(await data('put', keysIn(2)[1] ?? '', 'free', ...PATIENT)).toMatchObject({ code: 0 })

  await node('start', ofOne)
  // The decision may have reached the log of the member that was left.
  const { read } = (await request('transact', { read: [ann, ben] }, ...PATIENT).ended) as {
    read: readonly { value: string | null }[]
  }
  expect([
    [null, null],
    ['new', 'new'],
  ]).toContainEqual(read.map((each) => each.value))
  await expect.poll(() => data('transactions')).toMatchObject({ transactions: [] })
})

it('a saga does and undoes each step once while its client, each leader and then all nodes are killed', async () => {
  const { shop, keysIn, unfinishedIn, node, data, request } = await openShop()
  const keys = [keysIn(1)[0] ?? '', keysIn(2)[0] ?? '']
  const numbers = Array.from({ length: 40 }, (_, at) => at)
  const mark = (at: number, sign: string) => ({ write: [{ kind: 'append', key: keys[at % 2], value: `${sign}${at}` }] })
  const steps = [
    ...numbers.map((at) => ({ do: mark(at, '+'), undo: mark(at, '-') })),
    { do: { expect: { seat: 'free' } }, last: true },
  ]
  const nodeIds = (await shop.status()).nodes.map(({ id }) => id)
  const leaderOf = (group: number) =>
    until(
      'a leader',
      TIMEOUT_MS,
      async () => (await shop.shards()).groups.find(({ id }) => id === group)?.leaderId ?? false,
    )
  const untilSaga = (what: string, isReached: (done: number, turnsBack: boolean) => boolean) =>
    until(what, TIMEOUT_MS, async () =>
      (await unfinishedIn(1))?.sagas.find(({ done, failure }) => isReached(done, failure !== null)),
    )
  const killAndStart = async (...victims: readonly string[]): Promise<void> => {
    await node('kill', victims)
    await node('start', victims)
  }

  // Slow links leave time for the kills.
  for (const [at, from] of nodeIds.entries())
    for (const to of nodeIds.slice(at + 1)) await shop.must('fault', 'slow', from, to, '--latency', '30ms')
  const { child } = request('saga', { steps }, ...PATIENT)
  const { id } = await untilSaga('the first steps', (done) => done >= 2)
  child.kill('SIGKILL')
  await killAndStart(await leaderOf(1))
  await untilSaga('more steps', (done, turnsBack) => done >= 15 || turnsBack)
  await killAndStart(await leaderOf(2))
  await untilSaga('the saga to turn back', (_, turnsBack) => turnsBack)
  expect(await data('transactions')).toMatchObject({ sagas: [{ id }] })
  await killAndStart(...nodeIds)

  await until('the end of the saga', TIMEOUT_MS, async () => (await unfinishedIn(1))?.sagas.length === 0)
  for (const [side, key] of keys.entries()) {
    const own = numbers.filter((at) => at % 2 === side)
    expect(await data('get', key, ...PATIENT)).toMatchObject({
      value: [...own.map((at) => `+${at}`), ...own.toReversed().map((at) => `-${at}`)].join(''),
    })
  }
})

it('a scan is answered under a steady load of transactions', async () => {
  const { cluster, keysIn, data } = await openShop()
  const sides = [keysIn(1), keysIn(2)]
  const load = { isOn: true, rounds: 0 }
  const clients = Array.from({ length: 32 }, async (_, at) => {
    const write = sides.map((keys) => ({ kind: 'put', key: keys[at] ?? '', value: utf8Encode('x') }) as const)
    for (; load.isOn; load.rounds++)
      await transact(cluster, { expect: [], read: [], write }, cluster.nowMs() + TIMEOUT_MS)
  })
  await until('the load', TIMEOUT_MS, () => load.rounds > 200)
  try {
    for (let scans = 0; scans < 10; scans++) expect(await data('scan')).toMatchObject({ code: 0 })
  } finally {
    load.isOn = false
    await Promise.all(clients)
  }
})
