import { test } from 'vitest'
import { patroniInstalled } from '../../test/integration/engines/support/patroni'
import { MEMBERS, operatedPatroni } from '../../test/integration/engines/support/patroni-operated'
import { PATIENCE_MS } from '../../test/integration/engines/support/servers'
import { haproxyInstalled } from '../../test/integration/support/proxies'
import { until } from '../../test/integration/support/until'
import { postgresStore } from '../../test/nightly/routing/clients'
import { measureFailovers } from './failovers'

test.skipIf(!patroniInstalled() || !haproxyInstalled())('Patroni', async () => {
  const { cluster, quorate, streaming } = await operatedPatroni()
  await measureFailovers({
    engine: 'Patroni',
    quorate,
    servers: cluster.servers,
    members: MEMBERS.map((name) => ({
      name,
      address: cluster.databaseOf(name),
      options: `port ${cluster.endpointOf(name).split(':')[1] ?? ''}`,
    })),
    check: ['option httpchk GET /primary', 'http-check expect status 200'],
    storeAt: postgresStore,
    untilWhole: async () => {
      await until('two standbys', PATIENCE_MS, async () => (await streaming().catch(() => [])).length === 2)
      return cluster.leader()
    },
  })
})
