/**
 * Clusters whose majority is lost for good go on with the members that are left: real processes, through the console.
 */
import { expect, test } from 'vitest'
import type { ConsoleClient } from '#wire/client'
import { ALL_VARIANTS, variants } from '../variants'
import {
  clientOn,
  createCluster,
  derivationOf,
  eventsOf,
  leaderOf,
  startCalmConsole,
  startConsole,
  stateOf,
  untilLevel,
  untilState,
  value,
} from './support/console'
import { progress, startWriters, written } from './support/soundness'
import { until } from './support/until'

const act = async (client: ConsoleClient, clusterId: string, nodeId: string, action: 'kill' | 'start') =>
  value(await client.call('sandbox.node', { clusterId, nodeId, action }))

test.each(variants('paxos', 'raft'))(
  'a majority of %s that is lost is given up on request only, by name, and it is recorded',
  async (protocol) => {
    const { client } = await startConsole()
    const { id } = await createCluster(client, 3, 'Story', protocol)
    const operations = await clientOn(client, id)
    const writers = await startWriters(operations)
    await progress(writers, 40)
    expect(await client.call('sandbox.recover', { clusterId: id, name: 'Story' })).toMatchObject({
      ok: false,
      error: { code: 'still-quorate' },
    })
    await Promise.all(writers.map((writer) => writer.stop()))
    // Everybody has everything: what the survivor goes on with is then all there ever was.
    await untilLevel(client, id, 3)
    for (const nodeId of ['n1', 'n2'])
      value(await client.call('sandbox.node', { clusterId: id, nodeId, action: 'kill' }))
    await untilState(client, id, 'no-quorum')
    expect(await client.call('sandbox.recover', { clusterId: id, name: 'story' })).toMatchObject({
      ok: false,
      error: { code: 'name-mismatch' },
    })
    expect(value(await client.call('sandbox.recover', { clusterId: id, name: 'Story' }))).toEqual({ nodeId: 'n3' })
    const derivation = await until('n3 alone', 30_000, async () => {
      const each = await derivationOf(client, id)
      return each.margin.voters === 1 && each.margin.agreeing === 1 ? each : undefined
    })
    expect(leaderOf(derivation)).toBe('n3')
    const reader = await clientOn(client, id)
    for (const writer of writers) {
      const held = await reader.get(`count/${writer.name}`, 10_000)
      expect(held.ok && held.value !== null && Number(Buffer.from(held.value).toString())).toBe(writer.acknowledged)
    }
    const events = await eventsOf(client, { clusterId: id, kinds: ['operation-members-changed'] })
    expect(events.map(({ sentence }) => sentence)).toContainEqual({
      key: 'event.members-recovered',
      parameters: { name: 'n3', lost: 'n1, n2' },
    })
    // And from one it grows again.
    value(await client.call('sandbox.member', { clusterId: id, change: { kind: 'add' } }))
    await until('two voters', 30_000, async () => (await derivationOf(client, id)).margin.voters === 2)
  },
)

test.runIf(ALL_VARIANTS).each(['raft', 'paxos'] as const)(
  '%s: whoever was to go on is killed meanwhile, and it is done again',
  async (protocol) => {
    const { client } = await startConsole()
    const { id } = await createCluster(client, 5, 'Story', protocol)
    await written(await clientOn(client, id), 40)
    await Promise.all(['n1', 'n2', 'n3'].map((nodeId) => act(client, id, nodeId, 'kill')))
    await untilState(client, id, 'no-quorum')
    const pidsOf = async () =>
      new Map(
        (await stateOf(client, id)).nodes.flatMap(({ nodeId, pid, state }) =>
          state === 'running' ? [[nodeId, pid] as const] : [],
        ),
      )
    const before = await pidsOf()
    const recovering = client.call('sandbox.recover', { clusterId: id, name: 'Story' })
    const restarted = await until(
      'one of them to be started again',
      30_000,
      async () => [...(await pidsOf())].find(([nodeId, pid]) => before.get(nodeId) !== pid)?.[0],
    )
    await act(client, id, restarted, 'kill')
    const first = await recovering
    await act(client, id, restarted, 'start')
    // It may have been quick enough.
    if (!first.ok) value(await client.call('sandbox.recover', { clusterId: id, name: 'Story' }))
    await until('two voters that agree', 30_000, async () => (await derivationOf(client, id)).margin.agreeing === 2)
    for (const nodeId of ['n4', 'n5']) await act(client, id, nodeId, 'kill')
    for (const nodeId of ['n4', 'n5']) await act(client, id, nodeId, 'start')
    await until('the same after a restart', 30_000, async () => (await derivationOf(client, id)).margin.agreeing === 2)
    expect((await stateOf(client, id)).nodes.map(({ nodeId }) => nodeId)).toEqual(['n4', 'n5'])
  },
)

test.each(variants('raft', 'paxos'))(
  '%s: what only a learner holds of those who are lost is kept',
  async (protocol) => {
    const { client } = await startCalmConsole()
    const { id, leader } = await createCluster(client, 3, 'Story', protocol)
    const [behind = '', other = ''] = ['n1', 'n2', 'n3'].filter((each) => each !== leader)
    value(await client.call('sandbox.member', { clusterId: id, change: { kind: 'add', member: 'learner' } }))
    await act(client, id, behind, 'kill')
    const writer = await written(await clientOn(client, id), 60)
    await untilLevel(client, id, 3)
    for (const nodeId of [leader, other]) await act(client, id, nodeId, 'kill')
    await act(client, id, behind, 'start')
    await untilState(client, id, 'no-quorum')
    value(await client.call('sandbox.recover', { clusterId: id, name: 'Story' }))
    const reader = await clientOn(client, id)
    const held = await reader.get('count/w0', 20_000)
    expect(held.ok && held.value !== null && Number(Buffer.from(held.value).toString())).toBe(writer.acknowledged)
  },
)
