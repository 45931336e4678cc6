/**
 * The options of running clusters are changed member by member, with real processes, through the console: nothing
 * acknowledged is lost, and they stay.
 */
import { expect, test } from 'vitest'
import { isOperationInProgress, type Operation } from '#contract/managed-change'
import type { ClusterState } from '#core/observe'
import type { ConsoleClient } from '#wire/client'
import { variants } from '../variants'
import {
  clientOn,
  createCluster,
  derivationOf,
  eventsOf,
  leaderOf,
  momentOf,
  startCalmConsole,
  startConsole,
  stateOf,
  untilLevel,
  untilState,
  untilSucceeded,
  value,
} from './support/console'
import { temporaryFolder } from './support/folders'
import { expectKept, progress, startWriters } from './support/soundness'
import { until } from './support/until'

const settled = (console: ConsoleClient, clusterId: string): Promise<Operation> =>
  until('the change has ended', 60_000, async () => {
    const { operation } = await stateOf(console, clusterId)
    return operation === null || isOperationInProgress(operation) ? undefined : operation
  })
const entriesOf = async (console: ConsoleClient, clusterId: string) =>
  (await stateOf(console, clusterId)).nodes.map(({ runsWith }) => runsWith?.snapshotAfterEntries ?? null)

test.each(variants('raft', 'paxos'))(
  'a cluster of %s under load takes snapshots more often, without a stop and without a loss, and over restarts of the console',
  async (protocol) => {
    const directory = temporaryFolder()
    const { client, service } = await startCalmConsole(directory)
    const { id, leader: before } = await createCluster(client, 3, 'Story', protocol)
    const writers = await startWriters(await clientOn(client, id))
    await progress(writers, 40)
    expect(await entriesOf(client, id)).toEqual([100_000, 100_000, 100_000])

    const plan = value(
      await client.call('sandbox.setOptions', {
        clusterId: id,
        options: { snapshotAfterEntries: 100, forwarding: true },
      }),
    )
    expect(plan.restarts.map(({ nodeId, leads }) => ({ nodeId, leads })).at(-1)).toEqual({
      nodeId: before,
      leads: true,
    })
    const seen = new Set<ClusterState>()
    let fewestBeyondQuorum = Number.POSITIVE_INFINITY
    const watching = { stop: false }
    const watched = (async () => {
      while (!watching.stop) {
        const { state, margin, sentence } = await derivationOf(client, id)
        // While leadership is handed on nobody leads for a moment, and all members are there.
        if (state !== 'no-quorum' || sentence.rest?.[0]?.key !== 'leads.undecided') seen.add(state)
        fewestBeyondQuorum = Math.min(fewestBeyondQuorum, margin.answering - margin.needed)
        await new Promise((resolve) => setTimeout(resolve, 20))
      }
    })()
    expect(await settled(client, id)).toMatchObject({
      phase: 'done',
      failure: null,
      steps: [{ step: 'done' }, { step: 'done' }, { nodeId: before, step: 'done' }],
    })
    watching.stop = true
    await watched
    expect([...seen]).not.toContain('no-quorum')
    expect(fewestBeyondQuorum).toBe(0)
    expect(await entriesOf(client, id)).toEqual([100, 100, 100])
    expect((await stateOf(client, id)).nodes.map(({ restarts }) => restarts)).toEqual([1, 1, 1])
    expect(leaderOf(await untilState(client, id, 'quorate'))).not.toBe(before)
    await progress(writers, 200)
    await until('each member has taken a snapshot', 30_000, async () =>
      (await momentOf(client, id)).observations.every(({ extras }) => Number(extras['snapshotIndex']) > 0),
    )
    await expectKept(writers)
    const events = await eventsOf(client, { clusterId: id, kinds: ['operation-options-changed'] })
    expect(events.map(({ sentence }) => sentence.key).reverse()).toEqual([
      'event.options-begun',
      'event.options-member',
      'event.options-member',
      'event.options-member',
      'event.options-done',
    ])

    client.close()
    await service.stop()
    const again = await startConsole(directory)
    await untilState(again.client, id, 'quorate')
    expect(await entriesOf(again.client, id)).toEqual([100, 100, 100])
    expect((await stateOf(again.client, id)).options).toMatchObject({ forwarding: true, snapshotAfterEntries: 100 })
  },
)

/** A cluster under load whose options have just been changed to prefer its two followers. */
async function preferringFollowers() {
  const { client } = await startCalmConsole()
  const { id, leader: before } = await createCluster(client, 3, 'Story')
  const writers = await startWriters(await clientOn(client, id))
  // Against the order of their names, which decides where nothing else does.
  const [first = '', second = ''] = ['n3', 'n2', 'n1'].filter((nodeId) => nodeId !== before)
  // A name that is no member stands before them all and disturbs nobody.
  const prefer = ['n8', first, second]
  expect(value(await client.call('sandbox.setOptions', { clusterId: id, options: { prefer } })).changes).toEqual([
    { option: 'prefer', from: [], to: prefer },
  ])
  expect(await settled(client, id)).toMatchObject({ phase: 'done' })
  const leader = async () => leaderOf(await untilState(client, id, 'quorate'))
  /** Only members that are level can be chosen by preference: one that is behind wins no election. */
  const pause = async () => {
    await Promise.all(writers.map((writer) => writer.stop()))
    await untilLevel(client, id, 3)
  }
  return { client, id, writers, first, second, leader, pause }
}

// This test never asks for a transfer: every change of leader is the cluster's or the console's own.
test('whom a cluster prefers leads after the change, after a failure and after a start; one that comes back takes nothing over', async () => {
  const { client, id, writers, first, second, leader, pause } = await preferringFollowers()
  await expect.poll(leader).toBe(first)
  await progress(writers, 40)
  await pause()
  value(await client.call('sandbox.node', { clusterId: id, nodeId: first, action: 'kill' }))
  expect(leaderOf(await untilSucceeded(client, id, first))).toBe(second)

  value(await client.call('sandbox.node', { clusterId: id, nodeId: first, action: 'start' }))
  await untilLevel(client, id, 3)
  await Promise.all(writers.map((writer) => writer.start()))
  await progress(writers, 200)
  await pause()
  expect(await leader()).toBe(second)
  await expectKept(writers)

  value(await client.call('sandbox.stop', { clusterId: id }))
  value(await client.call('sandbox.start', { clusterId: id }))
  await expect.poll(leader).toBe(first)
})

test('a transfer that names nobody goes to the member that the cluster prefers', async () => {
  const { client, id, writers, first, second, leader, pause } = await preferringFollowers()
  await pause()
  value(await client.call('sandbox.transfer', { clusterId: id, to: second }))
  await expect.poll(leader).toBe(second)
  await untilLevel(client, id, 3)
  value(await client.call('sandbox.transfer', { clusterId: id, to: null }))
  await expect.poll(leader).toBe(first)
  await expectKept(writers)
})
