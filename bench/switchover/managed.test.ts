import { test } from 'vitest'
import { CLUSTER } from '../../test/integration/engines/support/operations'
import { underWriter } from '../../test/integration/engines/support/operations-writer'
import { operatedManagedCluster } from '../../test/integration/support/operated-cluster'
import { record } from './record'

test.each(['raft', 'paxos', 'primary-backup', 'chain'])('a managed cluster: %s', async (protocol) => {
  const { quorate, store } = await operatedManagedCluster('--protocol', protocol)
  const own = await underWriter(store, () => quorate.perform('switchover'))
  const tool = await underWriter(store, () => quorate.succeed('cluster', 'transfer', CLUSTER))
  record({ setup: `Managed, ${protocol}`, quorate: own, tool: { name: 'cluster transfer', ...tool } })
})
