/** Real processes rest and wake. What that costs, and how fast they are: `npm run bench -- rest`. */
import { expect, test } from 'vitest'
import { testCluster, waitForLeader } from './support/cluster'
import { until } from './support/until'

test.skipIf(process.platform === 'win32')(
  'idle members rest, and wake to replace a leader that hangs',
  async () => {
    const cluster = await testCluster(3, { timing: { tickMs: 15, electionTicks: 60, heartbeatTicks: 20 } })
    await until('all rest', 90_000, async () =>
      (await cluster.observeAll()).every(
        ({ extras, links }) => extras['resting'] === true && links.every(({ connected }) => connected),
      ),
    )
    const { nodeId, term } = await waitForLeader(cluster)
    cluster.agent(nodeId).child.kill('SIGSTOP')
    await waitForLeader(cluster, term, [nodeId])
    await expect
      .poll(async () => (await cluster.observeAll([nodeId])).map(({ extras }) => extras['resting']))
      .toEqual([false, false])
  },
  150_000,
)
