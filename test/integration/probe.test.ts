/** `quorate probe` on real processes: what it finds, and what it leaves behind. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import type { ConsistencyTestRun } from '#contract/consistency-test'
import { childProcesses } from '#console/hosts'
import type { ConsoleOptions } from '#console/service'
import { buildPlantedAgent } from './support/agent-bundle'
import { clientOn, createCluster, startConsole, stateOf, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { probed } from './support/probe'
import { quorate, run } from './support/quorate'
import { until } from './support/until'

const PATIENCE_MS = 120_000

async function begin(options: Partial<ConsoleOptions> = {}) {
  const data = temporaryFolder()
  const { client } = await startConsole(data, options)
  const { id: clusterId } = await createCluster(client, 3, 'orders')
  const seen: { run: ConsistencyTestRun | null } = { run: null }
  client.open('probe.watch', { clusterId }, (next) => {
    seen.run = next
  })
  return {
    client,
    clusterId,
    seen,
    out: path.join(data, 'history.ndjson'),
    probe: (...argv: string[]) => quorate(['probe', 'orders', '--rate', '100', '--data', data, ...argv]),
  }
}

it('finds a member that does not wait for the session, draws it, and keeps a part that fails again', async () => {
  const log = { info: () => undefined, warn: () => undefined, error: () => undefined }
  const { probe, out } = await begin({
    forkAgent: childProcesses({ agentEntry: await buildPlantedAgent('level/token-not-awaited'), log }),
  })
  const { stdout } = await until('a probe that meets the bug', PATIENCE_MS, async () => {
    const ended = await probe(
      '--consistency',
      'read-your-writes',
      '--seconds',
      '4',
      '--faults',
      'partition',
      '--out',
      out,
    ).ended
    return ended.code === 1 && ended
  })
  expect(stdout).toMatch(/^✗ orders violated its guarantee: read-your-writes[^]*process \d .*├ ✗ get/)
  const smallest = out.replace('.ndjson', '.smallest.ndjson')
  expect(readFileSync(smallest).length).toBeLessThan(readFileSync(out).length)
  for (const file of [out, smallest])
    expect((await run('check', file, '--model', 'kv', '--consistency', 'read-your-writes')).code).toBe(1)
})

it("undoes its own faults after Ctrl-C and after kill -9, leaves the user's fault, and removes its keys", async () => {
  const { client, clusterId, seen, probe } = await begin()
  const slow = {
    kind: 'link',
    from: 'n1',
    to: 'n2',
    bothWays: true,
    cut: false,
    latencyMs: 1,
    jitterMs: 0,
    loss: 0,
    bytesPerSecondMax: null,
  } as const
  const { faultId } = value(await client.call('sandbox.addFault', { clusterId, fault: slow }))
  const reader = await clientOn(client, clusterId)
  for (const [signal, faults] of [
    ['SIGINT', 'kill'],
    ['SIGKILL', 'partition'],
  ] as const) {
    const { child, ended } = probe('--seconds', '600', '--faults', faults, '--json')
    await until('a fault of the probe', PATIENCE_MS, () => seen.run?.faults.at(-1)?.untilMs === null)
    child.kill(signal)
    const { prefix, keysLeft } = await until(
      'the end of the probe',
      PATIENCE_MS,
      () => seen.run?.phase === 'done' && seen.run,
    )
    if (signal === 'SIGINT')
      expect(probed(await ended)).toMatchObject({ code: 2, verdict: 'undecided', cancelled: true })
    expect((await stateOf(client, clusterId)).faults.map(({ id }) => id)).toEqual([faultId])
    // A cancelled probe does not wait long for a slow cluster, and then says what is left.
    expect(
      value(await reader.list('', 1_000, PATIENCE_MS)).pairs.filter(({ key }) => key.startsWith(prefix)).length,
    ).toBeLessThanOrEqual(keysLeft ?? 0)
  }
})

it('is undecided if nothing was completed, and refuses what makes no sense', async () => {
  const { client, clusterId, probe } = await begin()
  for (const nodeId of ['n1', 'n2', 'n3'])
    value(await client.call('sandbox.node', { clusterId, nodeId, action: 'kill' }))
  expect(probed(await probe('--seconds', '1', '--json').ended)).toMatchObject({
    code: 2,
    verdict: 'undecided',
    operations: { ok: 0 },
    faults: [],
  })
  expect((await stateOf(client, clusterId)).faults).toHaveLength(3)
  expect(probed(await probe('--faults', 'flood', '--json').ended)).toMatchObject({ code: 7, error: { code: 'usage' } })
})
