/**
 * One sharded cluster on real processes: it grows under writes, commits over two groups, is left in doubt, and turns a
 * saga back.
 */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import type { ShardsState } from '#contract/shards'
import { present, utf8Encode } from '#core/base'
import { decodeLedgerRequest, run, waitFor, type Environment, type TransactionOutcome } from '#managed/core/shards'
import { slotOf, slotsIn } from '#core/observation/slots'
import { transact, type Client } from '#managed/runtime/client'
import { runHere } from './support/command-here'
import { clientOn, startConsole, untilState, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { until } from './support/until'
import { CountingWriter } from './support/writers'

const PATIENCE_MS = 120_000
const KEYS = Array.from({ length: 300 }, (_, at) => `user/${String(at).padStart(3, '0')}`)

type Group = ShardsState['groups'][number]
const keyIn = ({ slots }: Group): string =>
  present(
    KEYS.find((key) => slotsIn(slots).includes(slotOf(key))),
    'every group has one of the keys',
  )
const put = (key: string, text: string) => ({ kind: 'put', key, value: text })

async function openShop() {
  const {
    client: console,
    service: { dataDirectory },
  } = await startConsole()
  const { id: clusterId } = value(await console.call('sandbox.create', { name: 'shop', nodes: 5, shards: 2 }))
  await untilState(console, clusterId, 'quorate')
  const file = path.join(temporaryFolder(), 'request.json')
  const data = async (command: string, ...more: readonly string[]): Promise<Record<string, unknown>> => {
    const { code, stdout } = await runHere(
      'data',
      command,
      '--json',
      '--timeout',
      '120',
      '--data',
      dataDirectory,
      ...more,
    )
    return { code, ...(JSON.parse(stdout) as object) }
  }
  return {
    console,
    clusterId,
    data,
    client: await clientOn(console, clusterId),
    shards: async () => value(await console.call('shards.state', { clusterId })),
    node: async (action: 'kill' | 'start', ...nodeIds: readonly string[]) => {
      await Promise.all(
        nodeIds.map(async (nodeId) => value(await console.call('sandbox.node', { clusterId, nodeId, action }))),
      )
    },
    request: (command: string, json: object) => {
      writeFileSync(file, JSON.stringify(json))
      return data(command, file)
    },
  }
}

/** Writes `text` to the keys, and runs `harm` between the last yes and the decision. */
const transactUntilDecision = (
  { cluster }: Client,
  keys: readonly string[],
  text: string,
  harm: () => Promise<void>,
): Promise<TransactionOutcome | null> =>
  present(cluster.shards, 'the cluster is sharded').execute(
    (router) =>
      waitFor<TransactionOutcome | null>((reach, resume) => {
        const harmed: Environment = {
          random: reach.random,
          nowMs: () => reach.nowMs(),
          after: (ms, then) => {
            reach.after(ms, then)
          },
          sendRequest: (ask, withinMs, done) => {
            const request = decodeLedgerRequest(ask.payload)
            if (request?.kind === 'decide' && request.outcome === 'commit')
              void harm().then(() => {
                reach.sendRequest(ask, 200, done)
              })
            else reach.sendRequest(ask, withinMs, done)
          },
        }
        run(
          router.transact(
            { expect: [], read: [], write: keys.map((key) => ({ kind: 'put', key, value: utf8Encode(text) })) },
            reach.nowMs() + PATIENCE_MS,
          ),
          harmed,
          resume,
        )
      }),
    null,
  )

it('a shop grows under writes, commits over two groups, waits out a lost coordinator, and turns a saga back', async () => {
  const { console, clusterId, client, data, shards, node, request } = await openShop()
  const write = KEYS.map((key) => ({ kind: 'put', key, value: utf8Encode('100') }) as const)
  expect(
    await transact(client.cluster, { expect: [], read: [], write }, client.cluster.nowMs() + PATIENCE_MS),
  ).toMatchObject({ kind: 'committed' })

  const writers = ['ann', 'ben', 'cem'].map((name) => new CountingWriter(client, name))
  await Promise.all(writers.map((each) => each.start()))
  const leader = await until(
    'group 1 has a leader',
    PATIENCE_MS,
    async () => (await shards()).groups[0]?.leaderId ?? false,
  )
  value(await console.call('shards.change', { clusterId, change: { kind: 'add' } }))
  await node('kill', leader)
  await node('start', leader)
  const { groups } = await until('the moves are done', PATIENCE_MS, async () => {
    const state = await shards()
    return state.groups.length === 3 && state.moves.every((move) => move.state === 'done') && state
  })
  await Promise.all(writers.map((each) => each.stop()))
  expect((await Promise.all(writers.map((each) => each.check()))).flat()).toEqual([])
  expect(await data('scan', '--prefix', 'user/', '--limit', '1000')).toMatchObject({
    code: 0,
    more: false,
    pairs: KEYS.map((key) => ({ key, value: '100' })),
  })

  // The second group keeps its majority while the coordinator's is stopped.
  const pairs = groups.flatMap((one) =>
    groups.map((other) => ({
      one,
      other,
      stopped: one.members
        .toSorted((a, b) => Number(other.members.includes(a)) - Number(other.members.includes(b)))
        .slice(0, 2),
    })),
  )
  const { one, other, stopped } = present(
    pairs.find((each) => each.stopped.some((id) => !each.other.members.includes(id))),
    'two groups have different members',
  )
  const [from, to] = [keyIn(one), keyIn(other)]
  const transfer = { expect: { [from]: '100' }, read: [to], write: [put(from, '90'), put(to, '110')] }
  expect(await request('transact', transfer)).toMatchObject({
    code: 0,
    groups: [one.id, other.id],
    read: [{ key: to, value: '100' }],
  })
  expect(await request('transact', transfer)).toMatchObject({ code: 1, outcome: 'mismatch', key: from })
  expect(await data('get', to)).toMatchObject({ code: 0, value: '110', slot: slotOf(to), group: other.id })

  const outcome = await transactUntilDecision(client, [from, to], 'lost', () => node('kill', ...stopped))
  const id = outcome?.kind === 'unknown' ? outcome.id : outcome
  const listed = async (): Promise<readonly unknown[]> =>
    (await data('transactions'))['transactions'] as readonly unknown[]
  await until('the transaction is in doubt', PATIENCE_MS, async () => (await listed()).length > 0)
  expect(await listed()).toMatchObject([{ id, waitsFor: [one.id], keys: expect.arrayContaining([to]) as string[] }])
  const refused = await until('the key is told as locked', PATIENCE_MS, async () => {
    const told = await data('get', to, '--timeout', '0.3')
    return told['code'] !== 3 && told
  })
  expect(refused).toMatchObject({ code: 1, outcome: 'locked', id })
  await node('start', ...stopped)
  // The decision may have reached the log of the member that was left.
  const { read } = (await request('transact', { read: [from, to] })) as { read: readonly { value: string }[] }
  expect([
    ['90', '110'],
    ['lost', 'lost'],
  ]).toContainEqual(read.map((each) => each.value))
  await until('nothing is in doubt', PATIENCE_MS, async () => (await listed()).length === 0)

  const book = (key: string) => ({
    do: { expect: { [key]: null }, write: [put(key, 'ann')] },
    undo: { write: [{ kind: 'delete', key }] },
  })
  expect(await request('saga', { steps: [book('flight'), book('hotel'), book(to)] })).toMatchObject({
    code: 1,
    outcome: 'undone',
    steps: [{ state: 'undone' }, { state: 'undone' }, { state: 'failed' }],
  })
  expect(await console.call('transactions.run', { clusterId, text: '{"read": ["flight", "hotel"]}' })).toMatchObject({
    value: { outcome: 'done', read: [{ value: null }, { value: null }] },
  })
})
