/**
 * Members whose log was damaged while they were stopped: they take no part, and are filled again from a quorum of the
 * others. Real processes, through the console.
 */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import type { ConsoleClient } from '#wire/client'
import { ALL_VARIANTS, variants } from '../variants'
import {
  clientOn,
  createCluster,
  derivationOf,
  momentOf,
  startCalmConsole,
  startConsole,
  stateOf,
  untilLevel,
  untilState,
  value,
} from './support/console'
import { temporaryFolder } from './support/folders'
import { expectKept, progress, startWriters, written } from './support/soundness'
import { until } from './support/until'

/** Changes one byte of the first write of `writer` in a log that nobody has open. */
function flipByte(directory: string, writer: string): void {
  for (const name of readdirSync(directory)) {
    const bytes = readFileSync(path.join(directory, name))
    const at = bytes.indexOf(`count/${writer}`)
    if (at < 0) continue
    bytes[at] = 0
    return writeFileSync(path.join(directory, name), bytes)
  }
  throw new Error(`No file in ${directory} holds a write of ${writer}.`)
}

async function damage(client: ConsoleClient, clusterId: string, nodeId: string): Promise<void> {
  // The others may have acknowledged every write without it.
  await until(`${nodeId} to have the first writes`, 30_000, async () =>
    (await momentOf(client, clusterId)).observations.some(
      (each) => each.nodeId === nodeId && Number(each.extras['entriesApplied']) > 20,
    ),
  )
  value(await client.call('sandbox.node', { clusterId, nodeId, action: 'kill' }))
  const node = (await stateOf(client, clusterId)).nodes.find((each) => each.nodeId === nodeId)
  flipByte(node?.directory ?? '', 'w0')
  expect(await client.call('sandbox.node', { clusterId, nodeId, action: 'start' })).toMatchObject({
    ok: false,
    error: { code: 'log-corrupt' },
  })
}

/** At first the console knows only that the member is down. */
const untilDamaged = (client: ConsoleClient, clusterId: string) =>
  until('the damage to be told', 60_000, async () => {
    const each = await derivationOf(client, clusterId)
    return each.state === 'at-risk' && each.issues.some(({ code }) => code === 'member-damaged') && each
  })

test.each(variants('raft', 'paxos'))(
  'a damaged member of %s does not count, and is filled again from the others, never from one alone',
  async (protocol) => {
    const { client } = await startCalmConsole()
    const { id, leader } = await createCluster(client, 3, 'Story', protocol)
    const operations = await clientOn(client, id)
    const writers = await startWriters(operations, 2)
    await progress(writers, 60)
    const [damaged = '', other = ''] = ['n1', 'n2', 'n3'].filter((each) => each !== leader)
    await damage(client, id, damaged)
    const risky = await untilDamaged(client, id)
    expect(risky).toMatchObject({
      margin: { voters: 3, agreeing: 2, canLose: 0 },
      sentence: { rest: [{}, { parameters: { troubleKey: 'trouble.damaged', names: damaged } }] },
    })
    expect(risky.issues.find(({ code }) => code === 'member-damaged')).toMatchObject({
      nodeId: damaged,
      severity: 'critical',
      advice: 'advice.refill',
    })
    expect(
      await client.call('sandbox.member', { clusterId: id, change: { kind: 'refill', nodeId: other } }),
    ).toMatchObject({ ok: false, error: { code: 'wrong-state' } })

    expect(
      value(await client.call('sandbox.member', { clusterId: id, change: { kind: 'refill', nodeId: damaged } })),
    ).toEqual({ nodeId: 'n4' })
    const whole = await until('three voters that agree', 60_000, async () => {
      const { operation } = await stateOf(client, id)
      expect(operation?.failure ?? null).toBeNull()
      const each = await derivationOf(client, id)
      return operation?.phase === 'done' && each.state === 'quorate' && each.topology.nodes.length === 3
        ? each
        : undefined
    })
    expect(whole.topology.nodes.map((node) => node.id)).not.toContain(damaged)
    await Promise.all(writers.map((writer) => writer.stop()))
    operations.cluster.setMembers(
      (await stateOf(client, id)).nodes.map(({ nodeId, port }) => ({ nodeId, host: '127.0.0.1', port })),
    )

    // With one more damaged and another lost, what is left is one that may be stale: it fills nobody.
    await damage(client, id, other)
    value(await client.call('sandbox.node', { clusterId: id, nodeId: leader, action: 'kill' }))
    await untilState(client, id, 'no-quorum')
    expect(
      await client.call('sandbox.member', { clusterId: id, change: { kind: 'refill', nodeId: other } }),
    ).toMatchObject({
      ok: false,
      error: { code: 'no-leader', hint: expect.stringContaining('--accept-loss') as string },
    })
    value(await client.call('sandbox.node', { clusterId: id, nodeId: leader, action: 'start' }))
    await untilState(client, id, 'at-risk')
    await expectKept(writers)
  },
)

test.runIf(ALL_VARIANTS)(
  'a damaged member of PBFT comes back under its own name, and votes once it cannot contradict what it forgot',
  async () => {
    const { client } = await startConsole()
    const { id } = await createCluster(client, 4, 'Story', 'pbft')
    const operations = await clientOn(client, id)
    const before = await written(operations, 60)
    // The primary, in a group that nobody asks anything: no view would end by itself.
    await damage(client, id, 'n1')
    expect(await untilDamaged(client, id)).toMatchObject({
      margin: { agreeing: 3, canLose: 0 },
      sentence: { rest: [{}, { parameters: { troubleKey: 'trouble.damaged' } }] },
    })
    const refill = () => client.call('sandbox.member', { clusterId: id, change: { kind: 'refill', nodeId: 'n1' } })
    expect(value(await refill())).toEqual({ nodeId: 'n1' })
    await until('it says that it is refilled', 30_000, async () => {
      const each = await derivationOf(client, id)
      expect(each.state).not.toBe('quorate')
      // The view change can last as long as the rebuild, and the summary then reports the election.
      const isReported =
        each.state === 'no-quorum' || each.sentence.rest?.at(-1)?.parameters['troubleKey'] === 'trouble.refill'
      return isReported && each.topology.nodes.find((node) => node.id === 'n1')?.isRefilling === true
    })
    const whole = await untilState(client, id, 'quorate', 60_000)
    expect(whole.margin).toMatchObject({ voters: 4, agreeing: 4, faulty: 0, canLose: 1 })
    expect(await refill()).toMatchObject({ ok: false, error: { code: 'wrong-state' } })

    // From now on it is one of the three that it takes.
    value(await client.call('sandbox.node', { clusterId: id, nodeId: 'n2', action: 'kill' }))
    await expectKept([before, await written(operations, 60, 'w1')])
  },
)

test('a member whose folder is gone is no new member: it has forgotten how it voted', async () => {
  const { client } = await startConsole()
  const { id, leader } = await createCluster(client, 3)
  const lost = leader === 'n1' ? 'n2' : 'n1'
  const start = () => client.call('sandbox.node', { clusterId: id, nodeId: lost, action: 'start' })
  value(await client.call('sandbox.node', { clusterId: id, nodeId: lost, action: 'kill' }))
  value(await start())
  await untilState(client, id, 'quorate')
  value(await client.call('sandbox.node', { clusterId: id, nodeId: lost, action: 'kill' }))
  const { nodes } = await stateOf(client, id)
  rmSync(nodes.find(({ nodeId }) => nodeId === lost)?.directory ?? '', { recursive: true })
  expect(await start()).toMatchObject({ ok: false, error: { code: 'log-corrupt' } })
  expect(await untilDamaged(client, id)).toMatchObject({
    sentence: { rest: [{}, { parameters: { troubleKey: 'trouble.damaged' } }] },
  })
})

test.each(variants('paxos', 'raft'))(
  'writes that a majority of %s forgot are told, also by the next console, until the member that knows of them is replaced',
  async (protocol) => {
    const data = temporaryFolder()
    const { client, notified, service } = await startConsole(data)
    const { id, leader } = await createCluster(client, 3, 'Story', protocol)
    const [n2 = '', n3 = ''] = ['n1', 'n2', 'n3'].filter((each) => each !== leader)
    const act = async (nodeId: string, action: 'kill' | 'start') => {
      value(await client.call('sandbox.node', { clusterId: id, nodeId, action }))
    }
    const directoryOf = async (nodeId: string) =>
      (await stateOf(client, id)).nodes.find((each) => each.nodeId === nodeId)?.directory ?? ''
    await act(n2, 'kill')
    const old = path.join(temporaryFolder(), 'old')
    cpSync(await directoryOf(n2), old, { recursive: true })
    await act(n2, 'start')
    await untilState(client, id, 'quorate')
    await act(n3, 'kill')
    await written(await clientOn(client, id), 60)
    const writtenAtMs = Date.now()
    // What the console never heard of it cannot miss.
    await until('the console to have heard the leader after the last write', 30_000, async () =>
      (await momentOf(client, id)).observations.some(
        ({ nodeId, atMs, reachability }) => nodeId === leader && reachability === 'ok' && atMs > writtenAtMs,
      ),
    )
    // n2 comes back with the folder that it had before, and elects a leader with n3, which was away.
    for (const nodeId of [leader, n2]) await act(nodeId, 'kill')
    rmSync(await directoryOf(n2), { recursive: true })
    cpSync(old, await directoryOf(n2), { recursive: true })
    for (const nodeId of [n2, n3]) await act(nodeId, 'start')
    await until(
      'an alert',
      30_000,
      () => notified.some(({ critical, body }) => critical && /^[^.]*Data lost/.test(body)),
      () => JSON.stringify(notified),
    )
    await until('a leader that knows nothing of them', 30_000, async () => {
      const { leader: next } = await derivationOf(client, id)
      return 'value' in next && next.value !== null
    })
    await act(leader, 'start')
    const found = await until('the member that knows to say so', 30_000, async () => {
      const each = await derivationOf(client, id)
      return each.issues.find(({ code, nodeId }) => code === 'data-lost' && nodeId === leader) === undefined
        ? undefined
        : each
    })
    expect(found.margin.canLose).toBeLessThan(1)

    // The new leader writes past the place where the logs differ, and the console forgets what it has heard.
    await written(await clientOn(client, id), 200, 'w1')
    await until('the member that knows to answer', 30_000, async () =>
      (await momentOf(client, id)).observations.some(({ groups }) => groups[0]?.lackedBy !== undefined),
    )
    await service.stop()
    const next = (await startConsole(data)).client
    const told = await until('the loss to be told again', 60_000, async () => {
      const each = await derivationOf(next, id)
      return (
        each.state === 'at-risk' &&
        each.margin.answering === 3 &&
        each.issues.some(({ code, nodeId }) => code === 'data-lost' && nodeId === leader) &&
        each
      )
    })
    expect(told.margin.canLose).toBe(0)
    expect(await next.call('sandbox.transfer', { clusterId: id, to: leader })).toMatchObject({
      ok: false,
      error: { code: 'wrong-state' },
    })
    value(await next.call('sandbox.member', { clusterId: id, change: { kind: 'replace', nodeId: leader } }))
    await untilState(next, id, 'quorate', 60_000)
    // The new member has copied the others' log, not that of the member it replaced.
    await untilLevel(next, id, 3)
  },
)
