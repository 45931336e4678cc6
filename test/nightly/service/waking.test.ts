import { expect, it, onTestFinished } from 'vitest'
import { WAKING_LIMITS } from '#console/alerting/waking'
import { startRedis } from '../../integration/engines/support/lone-redis'
import { PATIENCE_MS, Servers } from '../../integration/engines/support/servers'
import { eventsOf, momentOf, startConsole, untilState } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { run } from '../../integration/support/quorate'
import { until } from '../../integration/support/until'

it('a member that is silent for 20 s after waking raises nothing, but its next failure does', async () => {
  const servers = new Servers('waking')
  onTestFinished(() => servers.close())
  const [endpoint, folder] = [await startRedis(servers, 'redis'), temporaryFolder()]
  const { client, notified } = await startConsole(folder)
  const { stdout } = await run('cluster', 'attach', `redis://${endpoint}`, 'cache', '--data', folder, '--json')
  const clusterId = (JSON.parse(stdout) as { cluster: { id: string } }).cluster.id
  const polled = (reachability: string, sinceMs: number) =>
    until(`a poll with ${reachability}`, PATIENCE_MS, async () =>
      (await momentOf(client, clusterId)).observations.some(
        (each) => each.reachability === reachability && each.atMs > sinceMs,
      ),
    )
  await untilState(client, clusterId, 'quorate')

  servers.pause('redis')
  // The console runs in this thread, so this is its sleep.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, WAKING_LIMITS.sleptMsMin)
  const fromMs = Date.now()
  await polled('timeout', fromMs + 20_000)
  servers.resume('redis')
  await polled('ok', Date.now() + 5_000)
  expect([...(await eventsOf(client, { clusterId, fromMs })), ...notified]).toEqual([])

  await servers.kill('redis')
  await expect.poll(() => notified.length).toBeGreaterThan(0)
})
