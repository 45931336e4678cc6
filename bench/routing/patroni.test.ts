import { test } from 'vitest'
import { patroniInstalled } from '#test/integration/engines/support/patroni'
import { MEMBERS, operatedPatroni } from '#test/integration/engines/support/patroni-operated'
import { PATIENCE_MS } from '#test/integration/engines/support/servers'
import { haproxyInstalled } from '#test/integration/support/proxies'
import { until } from '#test/integration/support/until'
import { postgresStore } from '#test/nightly/routing/clients'
import { measureFailovers } from './failovers'

test.skipIf(!patroniInstalled() || !haproxyInstalled())('Patroni', async () => {
  const { cluster, quorate, streaming } = await operatedPatroni()
  await measureFailovers({
    engine: 'Patroni',
    quorate,
    servers: cluster.servers,
    // As its expiry would.
    hasten: () => cluster.store.ctl(['del', '/service/shop/leader']),
    // Patroni takes the lock before it promotes, and no write is possible in between.
    hasReplaced: async (leader) => {
      const isPrimary = async (name: string): Promise<boolean> => {
        const response = await fetch(`http://${cluster.endpointOf(name)}/leader`)
        return /"role": "(primary|master)"/.test(await response.text()) && response.ok
      }
      return (await Promise.all(MEMBERS.filter((name) => name !== leader).map(isPrimary))).includes(true)
    },
    storeAt: postgresStore,
    untilWhole: async () => {
      await until('two standbys', PATIENCE_MS, async () => (await streaming().catch(() => [])).length === 2)
      return cluster.leader()
    },
  })
})
