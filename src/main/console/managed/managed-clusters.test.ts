import { existsSync, readFileSync, writeFileSync, mkdirSync } from 'node:fs'
import path from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { fail, ok } from '#core/base'
import { AGENT_LIMITS } from '#contract/agent'
import type { ManagedClusterState } from '#contract/managed'
import type { NodeObservation } from '#core/observation'
import type { Host } from '../hosts'
import { FakeAgent, fakeEnvironment, baseObservation, managedClustersIn } from './agents.fixture'
import { MANAGED_LIMITS } from './limits'
import type { ManagedClusters } from './managed-clusters'

let directory: string
let host: Host
let sandbox: ManagedClusters
let agents: FakeAgent[]
let prepare: (agent: FakeAgent) => void
let observations: NodeObservation[]
let states: ManagedClusterState[]

const make = (): ManagedClusters =>
  managedClustersIn(directory, () => host, {
    onObservation: (observation) => void observations.push(observation),
    onState: (state) => void states.push(state),
  })

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date', 'performance'] })
  prepare = () => {}
  observations = []
  states = []
  ;({ directory, host, agents } = fakeEnvironment(
    onTestFinished,
    (pid, name) => new FakeAgent(pid, name),
    (agent) => prepare(agent),
  ))
  sandbox = make()
  const rounds = setInterval(() => sandbox.poll(), 500)
  onTestFinished(() => clearInterval(rounds))
})
afterEach(async () => {
  for (const agent of agents) agent.end({ code: 0, signal: null })
  await sandbox.close()
  vi.restoreAllMocks()
  vi.useRealTimers()
})

const running = async (nodes = 3): Promise<string> => {
  const created = await sandbox.create('Story', nodes)
  if (!created.ok) throw new Error(created.error.message)
  const started = sandbox.start(created.value.clusterId)
  // Those that do not become ready are answered for after a while.
  while (agents.length < nodes) await turn()
  if (agents.some((agent) => agent.startsWith === null)) await pass(MANAGED_LIMITS.startAnswerMs)
  expect(await started).toEqual(ok(null))
  return created.value.clusterId
}
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))
const pass = async (milliseconds: number): Promise<void> => {
  await vi.advanceTimersByTimeAsync(milliseconds)
  await turn()
}
const nodeOf = (clusterId: string, nodeId: string) => {
  const state = sandbox.state(clusterId)
  return state.ok ? state.value.nodes.find((node) => node.nodeId === nodeId) : undefined
}
const lastOf = (nodeId: string): NodeObservation | undefined => observations.findLast((each) => each.nodeId === nodeId)

it('a node whose host was out of reach runs once the host is back', async () => {
  const back = host
  let isAway = true
  host = {
    ...back,
    start: (name) => (isAway ? Promise.resolve(fail('unreachable', 'nowhere is not responding.')) : back.start(name)),
  }
  const created = await sandbox.create('Story', 1)
  const clusterId = created.ok ? created.value.clusterId : ''
  expect(await sandbox.start(clusterId)).toMatchObject({ ok: false, error: { code: 'unreachable' } })
  expect(nodeOf(clusterId, 'n1')?.state).toBe('failed')
  isAway = false
  await pass(MANAGED_LIMITS.unreachedRetryMs)
  await vi.waitFor(async () => {
    await pass(100)
    expect(nodeOf(clusterId, 'n1')?.state).toBe('running')
  })
})

describe('the nodes of a sandbox', () => {
  it('are told their faults before they open a socket, and again after a restart', async () => {
    const clusterId = await running()
    const rules = { to: 'n2', cut: true, latencyMs: 0, jitterMs: 0, loss: 0, bytesPerSecondMax: null }
    sandbox
      .cluster(clusterId)
      ?.addFault({
        kind: 'link',
        from: 'n1',
        to: 'n2',
        bothWays: false,
        cut: true,
        latencyMs: 0,
        jitterMs: 0,
        loss: 0,
        bytesPerSecondMax: null,
      })
    expect(agents[0]?.received.at(-1)).toEqual({ kind: 'link-rules', rules: [rules] })
    await sandbox.cluster(clusterId)?.act('n1', 'restart')
    expect(agents[3]?.received.slice(0, 2)).toMatchObject([
      { kind: 'start-node', nodeId: 'n1' },
      { kind: 'link-rules', rules: [rules] },
    ])
    expect(nodeOf(clusterId, 'n1')).toMatchObject({ state: 'running', restarts: 1 })
    await sandbox.cluster(clusterId)?.healAll()
    expect(agents[3]?.received.at(-1)).toEqual({ kind: 'link-rules', rules: [] })
  })

  it('that find no space stay down with their reason and are not started again', async () => {
    prepare = (agent) => {
      if (agent.name.endsWith('n2'))
        agent.startsWith = { kind: 'failed', code: 'no-space', message: 'The disk is full.', hint: 'Free some.' }
    }
    const created = await sandbox.create('Full', 3)
    const clusterId = created.ok ? created.value.clusterId : ''
    expect(await sandbox.start(clusterId)).toMatchObject({ error: { code: 'no-space', message: 'The disk is full.' } })
    await pass(60_000)
    expect(nodeOf(clusterId, 'n2')).toMatchObject({ state: 'failed', reason: 'The disk is full.' })
    expect(lastOf('n2')).toMatchObject({ reachability: 'ended', reason: 'The disk is full.' })
    expect(agents).toHaveLength(3)
    expect(sandbox.state(clusterId)).toMatchObject({ value: { phase: 'running' } })
  })

  it('that take long are waited for while they read their log, and the start is answered meanwhile', async () => {
    prepare = (agent) => void (agent.startsWith = null)
    const clusterId = await running(1)
    for (let second = 0; second < 200; second += 1) {
      await pass(1_000)
      if (second % 30 === 0) agents[0]?.emit({ kind: 'progress' })
    }
    expect(nodeOf(clusterId, 'n1')).toMatchObject({ state: 'starting' })
    agents[0]?.emit({ kind: 'ready', port: 1, recoveredEntries: 0 })
    expect(nodeOf(clusterId, 'n1')).toMatchObject({ state: 'running' })
    expect(agents).toHaveLength(1)
  })

  it('that end while they start are started again, more and more slowly, until they run or are stopped', async () => {
    prepare = (agent) => void (agent.startsWith = null)
    const startedAtMs: number[] = []
    const clusterId = await running(1)
    for (let tries = 1; tries <= 9; tries += 1) {
      startedAtMs.push(Date.now())
      agents.at(-1)?.end({ code: null, signal: 'SIGKILL' })
      await turn()
      expect(nodeOf(clusterId, 'n1')).toMatchObject({
        state: 'starting',
        reason: expect.stringContaining('It will be restarted in') as string,
      })
      while (agents.length === tries) await pass(500)
    }
    const waitsMs = startedAtMs.map((atMs, i) => atMs - (startedAtMs[i - 1] ?? atMs)).slice(1)
    expect(waitsMs).toEqual([1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000])
    agents.at(-1)?.end({ code: null, signal: 'SIGKILL' })
    await turn()
    await sandbox.stop(clusterId)
    await pass(100_000)
    expect(agents).toHaveLength(10)
    expect(nodeOf(clusterId, 'n1')).toMatchObject({ state: 'stopped' })
  })

  it('that say nothing at all while they start are ended, and started again', async () => {
    prepare = (agent) => void (agent.startsWith = agents.length === 1 ? null : agent.startsWith)
    const clusterId = await running(1)
    await pass(AGENT_LIMITS.startSilenceMs - MANAGED_LIMITS.startAnswerMs - 1_000)
    expect(agents[0]?.signals).toEqual([])
    await pass(1_100)
    expect(agents[0]?.signals).toEqual(['SIGKILL'])
    expect(nodeOf(clusterId, 'n1')).toMatchObject({
      state: 'starting',
      reason: expect.stringContaining('produced no output for 60 s') as string,
    })
    await pass(1_100)
    expect(nodeOf(clusterId, 'n1')).toMatchObject({ state: 'running', restarts: 1 })
  })

  it('that the system cannot fork say so', async () => {
    prepare = (agent) => void (agent.alive = false)
    const created = await sandbox.create('None', 1)
    expect(await sandbox.start(created.ok ? created.value.clusterId : '')).toMatchObject({
      error: { message: 'The system has no processes left.' },
    })
  })

  it('that end unasked stay down, and tell why', async () => {
    const clusterId = await running()
    agents[1]?.end({ code: 70, signal: null })
    await pass(30_000)
    expect(nodeOf(clusterId, 'n2')).toMatchObject({
      state: 'failed',
      pid: null,
      reason: 'The process exited unexpectedly (exit code 70).',
    })
    expect(agents).toHaveLength(3)
    expect(await sandbox.cluster(clusterId)?.healAll()).toEqual(ok(null))
    expect(nodeOf(clusterId, 'n2')).toMatchObject({ state: 'running' })
  })

  it('name the user who has stopped them, until they start again', async () => {
    const cluster = sandbox.cluster(await running())
    const stoppedBy = []
    for (const action of ['stop', 'start', 'kill'] as const) {
      await cluster?.act('n1', action, 'kim')
      await pass(2_000)
      stoppedBy.push(lastOf('n1')?.plannedStop?.by)
    }
    expect(stoppedBy).toEqual(['kim', undefined, undefined])
  })

  it('that do not stop when asked are killed', async () => {
    const clusterId = await running(1)
    const agent = agents[0] as FakeAgent
    agent.stopsOnRequest = false
    const stopped = sandbox.stop(clusterId)
    await turn()
    await pass(AGENT_LIMITS.stopTimeoutMs + 10)
    expect(await stopped).toEqual(ok(null))
    expect(agent.signals).toEqual(['SIGCONT', 'SIGKILL'])
    expect(nodeOf(clusterId, 'n1')).toMatchObject({ state: 'stopped' })
    await pass(2_000)
    expect(lastOf('n1')).toMatchObject({ reachability: 'stopped' })
  })
})

describe('what nodes say', () => {
  it('is asked on every beat, at once on a change, and carries who and when by the console', async () => {
    const clusterId = await running()
    await pass(600)
    expect(lastOf('n1')).toMatchObject({ clusterId, nodeId: 'n1', reachability: 'ok', source: { path: 'process' } })
    const before = observations.length
    agents[0]?.emit({ kind: 'changed' })
    await pass(100)
    expect(observations.slice(before).map((each) => each.nodeId)).toEqual(['n1'])
  })

  it('is silence after the deadline where one hangs, which delays no other and piles up no requests', async () => {
    const clusterId = await running()
    await pass(600)
    const hanging = agents[1] as FakeAgent
    hanging.responds = false
    const asked = hanging.received.length
    await pass(5_000)
    expect(lastOf('n2')).toMatchObject({ reachability: 'timeout' })
    expect(Date.now() - (lastOf('n2')?.atMs ?? 0)).toBeLessThan(1_000)
    expect(lastOf('n1')).toMatchObject({ reachability: 'ok' })
    expect(hanging.received.length - asked).toBe(1)
    hanging.responds = true
    const pending = hanging.received.at(-1)
    if (pending?.kind === 'observe') hanging.emit({ kind: 'observation', id: pending.id, observation: baseObservation })
    await pass(100)
    expect(lastOf('n2')).toMatchObject({ reachability: 'ok' })
    expect(Number(lastOf('n2')?.rttMs)).toBeLessThan(1_000)
    expect(nodeOf(clusterId, 'n2')?.state).toBe('running')
  })
})

describe('a console that did not run while it waited', () => {
  it('gives the answer another chance before it speaks of silence', async () => {
    await running(1)
    await pass(600)
    const agent = agents[0] as FakeAgent
    agent.responds = false
    await pass(500)
    const pending = agent.received.at(-1)
    // Its own clock jumps: it was stopped, and the deadline comes far too late.
    const now = performance.now.bind(performance)
    vi.spyOn(performance, 'now').mockImplementation(() => now() + 8_000)
    await pass(AGENT_LIMITS.observeTimeoutMs)
    expect(lastOf('n1')).toMatchObject({ reachability: 'ok' })
    if (pending?.kind === 'observe') agent.emit({ kind: 'observation', id: pending.id, observation: baseObservation })
    agent.responds = true
    await pass(1_200)
    expect(observations.filter((each) => each.reachability === 'timeout')).toEqual([])
  })
})

describe('what is remembered', () => {
  it('is read again; folders that cannot be used are left alone and told', async () => {
    const clusterId = await running()
    mkdirSync(path.join(directory, 'broken'))
    writeFileSync(path.join(directory, 'broken', 'cluster.json'), '{"version":2}')
    await sandbox.close()
    const again = make()
    const found = await again.load()
    expect(found.files).toMatchObject([{ clusterId, name: 'Story', running: true }])
    expect(found.unreadable).toMatchObject([{ directory: path.join(directory, 'broken') }])
    expect(readFileSync(path.join(directory, 'broken', 'cluster.json'), 'utf8')).toBe('{"version":2}')
    await again.close()
  })

  it('is what was asked last, however fast: starts and stops that overtake each other', async () => {
    const clusterId = await running()
    for (let round = 0; round < 5; round += 1) {
      const stopping = sandbox.stop(clusterId)
      expect(await sandbox.start(clusterId)).toMatchObject({
        error: { code: 'start-failed', message: expect.stringContaining('still being stopped') as string },
      })
      expect(await stopping).toEqual(ok(null))
      const starting = sandbox.start(clusterId)
      expect((await Promise.all([starting, sandbox.stop(clusterId)]))[1]).toEqual(ok(null))
      expect(JSON.parse(readFileSync(path.join(directory, clusterId, 'cluster.json'), 'utf8'))).toMatchObject({
        clusterId,
        running: false,
      })
      expect(await sandbox.start(clusterId)).toEqual(ok(null))
      expect(JSON.parse(readFileSync(path.join(directory, clusterId, 'cluster.json'), 'utf8'))).toMatchObject({
        clusterId,
        running: true,
      })
    }
  })

  it('goes with the cluster, even where it is deleted as soon as it is started', async () => {
    const clusterId = await running()
    await sandbox.stop(clusterId)
    const starting = sandbox.start(clusterId)
    expect(await sandbox.remove(clusterId)).toEqual(ok(null))
    await starting
    expect(existsSync(path.join(directory, clusterId))).toBe(false)
  })

  it('refuses nodes and faults that do not exist', async () => {
    const clusterId = await running()
    expect(await sandbox.cluster(clusterId)?.act('n9', 'kill')).toMatchObject({ error: { code: 'not-found' } })
    expect(sandbox.cluster(clusterId)?.addFault({ kind: 'partition', groups: [['n1', 'n9']] })).toMatchObject({
      error: { code: 'not-found' },
    })
    expect(await sandbox.cluster(clusterId)?.removeFault('fault-x')).toMatchObject({ error: { code: 'not-found' } })
    expect(sandbox.state('etcd-1')).toMatchObject({ error: { code: 'not-a-sandbox' } })
    expect(await sandbox.cluster(clusterId)?.act('n1', 'resume')).toMatchObject({ error: { code: 'wrong-state' } })
  })
})
