import { existsSync, readdirSync, statSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { LOAD_DEFAULTS, type LoadState } from '#contract/load'
import { createClient } from '#managed/runtime/client'
import { readCredentials } from '#trust/credentials'
import { variants } from '../variants'
import {
  CALM,
  createCluster,
  derivationOf,
  isAlive,
  leaderOf,
  startConsole,
  stateOf,
  untilState,
  untilSucceeded,
  value,
} from './support/console'
import { temporaryFolder } from './support/folders'
import { until } from './support/until'

const termOf = (derivation: Awaited<ReturnType<typeof derivationOf>>): bigint =>
  'value' in derivation.fence ? derivation.fence.value.value : 0n

describe('a local cluster', () => {
  it('is created by the first start on a fresh folder, elects a leader, and survives a kill of it', async () => {
    const { client } = await startConsole(temporaryFolder(), { ...CALM, firstCluster: true })
    const [cluster] = await until('the first cluster', 30_000, async () => {
      const list = value(await client.call('clusters.list', {}))
      return list.length === 1 ? list : undefined
    })
    const clusterId = cluster?.id ?? ''
    const before = await untilState(client, clusterId, 'quorate')
    const boundaries = [0, Date.now()]
    expect(value(await client.call('history.availability', { clusterId, boundaries })).days).toMatchObject([
      { downMs: 0 },
    ])
    const leader = leaderOf(before)
    value(await client.call('sandbox.node', { clusterId, nodeId: leader, action: 'kill' }))
    const after = await untilSucceeded(client, clusterId, leader)
    expect(leaderOf(after)).not.toBe(leader)
    expect(termOf(after)).toBeGreaterThan(termOf(before))
    const state = await stateOf(client, clusterId)
    expect(state.nodes.find((node) => node.nodeId === leader)).toMatchObject({ state: 'killed', pid: null })
    expect(state.faults).toMatchObject([{ id: `node:${leader}`, fault: { kind: 'killed', nodeId: leader } }])
    value(await client.call('sandbox.removeFault', { clusterId, faultId: `node:${leader}` }))
    await untilState(client, clusterId, 'quorate')
    expect((await stateOf(client, clusterId)).faults).toEqual([])
  })

  it('has light traffic as the sandbox, which stores nothing', async () => {
    const { client } = await startConsole()
    const { id: clusterId } = await createCluster(client, 1, 'Local cluster')
    const refusal = new Promise((resolve) => client.open('sandbox.traffic', { clusterId }, () => {}, resolve))
    expect(await refusal).toMatchObject({ code: 'not-found' })
    expect(value(await client.call('sandbox.ensure', {}))).toMatchObject({ id: clusterId, isSandbox: true })

    const { credentialsFile, nodes } = await stateOf(client, clusterId)
    const members = nodes.map(({ nodeId, address, port }) => ({ nodeId, host: address, port }))
    const reader = createClient({ credentials: value(readCredentials(credentialsFile)), members })
    onTestFinished(() => reader.close())
    const committed = async (): Promise<number> => {
      const { moment } = value(await client.call('clusters.view', { clusterId }))
      return Number(moment.observations[0]?.groups[0]?.log.committed.value)
    }
    const before = await committed()
    client.open('sandbox.traffic', { clusterId }, () => {})
    await expect.poll(committed).toBeGreaterThan(before + 5)
    expect(value(await reader.list('', 10, 10_000)).pairs).toEqual([])
  })

  it('of an earlier release is marked as the sandbox at the next start', async () => {
    const folder = temporaryFolder()
    const first = await startConsole(folder)
    for (const name of ['Mine', 'Local cluster']) await createCluster(first.client, 1, name)
    await first.service.stop()
    const { client } = await startConsole(folder, { ...CALM, firstCluster: true })
    const marked = async () => value(await client.call('clusters.list', {})).filter(({ isSandbox }) => isSandbox)
    await expect.poll(marked).toMatchObject([{ name: 'Local cluster' }])
  })

  it('carries a load whose results are told', async () => {
    const { client } = await startConsole()
    const { id: clusterId } = await createCluster(client, 3)
    const heard: LoadState[] = []
    const last = (): LoadState | undefined => heard.at(-1)
    client.open('load.watch', { clusterId }, (state) => void heard.push(state))
    value(await client.call('load.start', { clusterId, settings: { ...LOAD_DEFAULTS, ratePerSecond: 100 } }))
    await until('results of the load', 30_000, () => ((last()?.totals.completed ?? 0) > 100 ? last() : undefined))
    await expect.poll(() => last()?.samples.at(-1)?.p50Ms).toBeGreaterThan(0)
    value(await client.call('load.adjust', { clusterId, settings: { ...LOAD_DEFAULTS, ratePerSecond: 10 } }))
    value(await client.call('load.stop', { clusterId }))
    await until('the load to end', 30_000, () => last()?.running === false)
    expect(last()?.reason).toBeUndefined()
  })

  it('is remembered: stopped and running ones are as they were, with their data', async () => {
    const folder = temporaryFolder()
    const first = await startConsole(folder)
    const runs = await createCluster(first.client, 3, 'Runs')
    const rests = await createCluster(first.client, 1, 'Rests')
    value(await first.client.call('sandbox.stop', { clusterId: rests.id }))
    await untilState(first.client, rests.id, 'stopped')
    const pids = (await stateOf(first.client, runs.id)).nodes.map((node) => node.pid ?? 0)
    const term = termOf(await derivationOf(first.client, runs.id))
    value(await first.client.call('placement.set', { clusterId: runs.id, nodeId: 'n2', zone: 'rack b' }))
    expect(
      await first.client.call('placement.set', { clusterId: runs.id, nodeId: 'n9', zone: 'rack b' }),
    ).toMatchObject({ error: { code: 'not-found' } })
    const startedAtMs = performance.now()
    await first.service.stop()
    expect(performance.now() - startedAtMs).toBeLessThan(5_000)
    expect(pids.filter(isAlive)).toEqual([])

    const second = await startConsole(folder)
    expect(value(await second.client.call('clusters.list', {})).map((each) => each.name)).toEqual(['Runs', 'Rests'])
    expect(termOf(await untilState(second.client, runs.id, 'quorate'))).toBeGreaterThan(term)
    expect((await derivationOf(second.client, runs.id)).topology.nodes.map(({ domain }) => domain)).toEqual([
      undefined,
      'rack b',
      undefined,
    ])
    await untilState(second.client, rests.id, 'stopped')
    if (process.platform !== 'win32') expect(statSync(path.join(folder, 'sandboxes', runs.id)).mode & 0o777).toBe(0o700)
  })

  it.each([1, ...variants(5, 7)] as const)('of %i nodes comes up', async (nodes) => {
    const { client } = await startConsole()
    const { id: clusterId } = await createCluster(client, nodes)
    const { margin } = await untilState(client, clusterId, 'quorate')
    expect(margin).toMatchObject({ voters: nodes, answering: nodes, agreeing: nodes })
  })

  it('is deleted by its name only, and leaves nothing behind', async () => {
    const folder = temporaryFolder()
    const { client } = await startConsole(folder)
    const { id: clusterId } = await createCluster(client, 1, 'Short lived')
    expect(await client.call('sandbox.create', { name: 'short LIVED', nodes: 1 })).toMatchObject({
      error: { code: 'name-taken' },
    })
    expect(await client.call('sandbox.delete', { clusterId, name: 'short lived' })).toMatchObject({
      error: { code: 'name-mismatch' },
    })
    value(await client.call('sandbox.delete', { clusterId, name: 'Short lived' }))
    expect(value(await client.call('clusters.list', {}))).toEqual([])
    expect(readdirSync(path.join(folder, 'sandboxes'))).toEqual([])
    expect(await client.call('clusters.view', { clusterId })).toMatchObject({ error: { code: 'not-found' } })
  })

  it('whose node dies by itself stays down and says so', async () => {
    const { client } = await startConsole()
    const { id: clusterId } = await createCluster(client, 3)
    const victim = (await stateOf(client, clusterId)).nodes[0]
    process.kill(victim?.pid ?? 0, 'SIGKILL')
    await untilState(client, clusterId, 'at-risk')
    const dead = await until('its end to be seen', 30_000, async () =>
      (await stateOf(client, clusterId)).nodes.find(({ pid }) => pid === null),
    )
    expect(dead).toMatchObject({ nodeId: 'n1', state: 'killed' })
    expect(dead.reason).toContain('killed externally')
    expect(existsSync(victim?.directory ?? '')).toBe(true)
  })
})
