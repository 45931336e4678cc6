import { test } from 'vitest'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { operatedManagedCluster } from '#test/integration/support/operated-cluster'
import { record } from './record'

test.each(['raft', 'paxos', 'primary-backup', 'chain'])('a managed cluster: %s', async (protocol) => {
  const { quorate, store } = await operatedManagedCluster('--protocol', protocol)
  const own = await underWriter(store, () => quorate.perform('switchover'))
  record({ setup: `Managed, ${protocol}`, quorate: own })
})
