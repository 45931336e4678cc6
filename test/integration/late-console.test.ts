import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import type { ClusterView } from '#contract/clusters'
import { applyPatch } from '#core/base'
import { withStaleness } from '#core/observe'
import { built } from './support/built'
import { clientOf, createCluster, eventsOf, momentOf, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { startServe } from './support/serve-process'
import { until } from './support/until'

it('a console that did not run says that it is behind, blames no member, and goes on', async () => {
  const folder = temporaryFolder()
  const serve = await startServe(['--data', folder, '--no-sandbox-cluster'])
  const client = clientOf(serve.url)
  let view: ClusterView | undefined
  // From the beginning: who begins to look later is first shown what was heard and not yet told as events.
  client.open('clusters.views', {}, ({ patch }) => void (view = applyPatch(view, patch) as ClusterView))
  const { id: clusterId } = await createCluster(client, 3, 'Late')
  const shown = () => (view === undefined ? undefined : withStaleness(view.derivation, Date.now(), view.thresholds))
  // A new cluster has a quorum before its third member has caught up.
  await until('the window to show it healthy', 30_000, () => {
    const now = shown()
    return now?.state === 'quorate' && now.margin?.canLose === 1 && now.issues.length === 0
  })

  const stoppedAtMs = Date.now()
  onTestFinished(() => void serve.process.kill('SIGCONT'))
  serve.process.kill('SIGSTOP')
  expect(
    await until('the window to show something else', 10_000, () =>
      shown()?.state === 'quorate' ? undefined : shown(),
    ),
  ).toMatchObject({
    state: 'behind',
    sentence: { parameters: { lastKey: 'last.quorate' } },
    margin: { canLose: 1 },
    issues: [],
  })
  await until('a stop that is longer than any deadline', 10_000, () => Date.now() - stoppedAtMs > 5_000)

  serve.process.kill('SIGCONT')
  const states = new Set<string | undefined>()
  await until('the console to have caught up', 20_000, () => {
    states.add(shown()?.state)
    return shown()?.state === 'quorate'
  })
  expect([...states].sort()).toEqual(['behind', 'quorate'])
  expect(await eventsOf(client, { clusterId, fromMs: stoppedAtMs })).toEqual([])

  // Members that are asked rarely: the command line goes by the same limits as the window.
  value(await client.call('system.setSettings', { pollIntervalMs: 20_000 }))
  await until('every answer to be older than the limit of the default interval', 15_000, async () =>
    (await momentOf(client, clusterId)).observations.every(({ atMs }) => Date.now() - atMs > 3_100),
  )
  const { stdout } = await promisify(execFile)(process.execPath, [built.cliEntry, 'observe', 'Late', '--data', folder])
  expect(stdout).toContain('3 of 3 voters agree')
  // An alert about the stop would have fired by now.
  expect(value(await client.call('health.list', { clusterId, resolvedSinceMs: stoppedAtMs, limit: 100 }))).toEqual([])

  // A shorter interval holds at once, not after the long one.
  value(await client.call('system.setSettings', { pollIntervalMs: 500 }))
  await until('every member to be asked twice', 10_000, async () =>
    (await momentOf(client, clusterId)).observations.every(({ atMs }) => Date.now() - atMs < 500),
  )
})
