/** The leader of a managed cluster is deposed while it adds a member. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { expect, onTestFinished, test } from 'vitest'
import { clientOn, createCluster, startCalmConsole, stateOf, value } from '../../integration/support/console'
import { expectKept, progress, startWriters } from '../../integration/support/soundness'
import { until } from '../../integration/support/until'

const CUT = { bothWays: false, cut: true, latencyMs: 0, jitterMs: 0, loss: 0, bytesPerSecondMax: null }

test('the add ends as done once the next leader has the member', { timeout: 120_000 }, async () => {
  const { client } = await startCalmConsole()
  const { id: clusterId, leader } = await createCluster(client, 5, 'Five', 'paxos')
  const writers = await startWriters(await clientOn(client, clusterId))
  await progress(writers, 20)
  let sendCount = 0
  const count = (event: unknown): void => void (sendCount += Number((event as { phase: string }).phase === 'before'))
  subscribe('quorate:operation:step', count)
  onTestFinished(() => void unsubscribe('quorate:operation:step', count))
  const adding = client.call('sandbox.member', { clusterId, change: { kind: 'add' } })
  const added = async () => (await stateOf(client, clusterId)).nodes.find(({ nodeId }) => nodeId === 'n6')
  await until('the checks', 30_000, added)
  // The others get the change, but the leader never hears of that.
  await Promise.all(
    ['n1', 'n2', 'n3', 'n4', 'n5']
      .filter((from) => from !== leader)
      .map((from) => client.call('sandbox.addFault', { clusterId, fault: { kind: 'link', from, to: leader, ...CUT } })),
  )
  expect(value(await adding)).toEqual({ nodeId: 'n6' })
  expect(sendCount).toBeGreaterThan(1)
  value(await client.call('sandbox.healAll', { clusterId }))
  await until('n6 votes', 30_000, async () => (await added())?.member === 'voter')
  await progress(writers, 20)
  await expectKept(writers)
})
