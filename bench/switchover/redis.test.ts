import { describe, test } from 'vitest'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import {
  operatedCluster,
  operatedReplication,
  operatedSentinel,
} from '#test/integration/engines/support/redis-operated'
import { portOf, redisInstalled } from '#test/integration/engines/support/redis-servers'
import { record } from './record'

describe.skipIf(!redisInstalled())('Redis', () => {
  test('with Sentinel', async () => {
    const { redis, quorate, store, findPrimary } = await operatedSentinel(undefined, { isPlain: true })
    const own = await underWriter(store, () => quorate.perform('switchover'))
    const tool = await underWriter(store, async () => {
      const primary = await findPrimary()
      await redis.untilAll(redis.sentinels.slice(0, 1), /^OK/, 'sentinel', 'failover', 'shop')
      await redis.untilAll([primary], /role:slave/, 'info', 'replication')
    })
    record({ setup: 'Redis with Sentinel', quorate: own, tool: { name: 'SENTINEL FAILOVER', ...tool } })
  })

  test('plain', async () => {
    const { redis, names, quorate, store } = await operatedReplication()
    const [first = '', second = ''] = names
    const own = await underWriter(store, () => quorate.perform('switchover', '--to', second))
    const tool = await underWriter(store, async () => {
      await redis.untilAll([second], /^OK/, 'failover', 'to', '127.0.0.1', portOf(first))
      await redis.untilAll([first], /role:master/, 'info', 'replication')
    })
    record({ setup: 'Redis, plain replication', quorate: own, tool: { name: 'FAILOVER TO', ...tool } })
  })

  test('Cluster', async () => {
    const first = await operatedCluster()
    const own = await underWriter(first.store, () => first.quorate.perform('switchover', '--to', first.replica))
    // Each gets a cluster in which no election has been held.
    const { redis, primary, replica, store } = await operatedCluster()
    const tool = await underWriter(store, async () => {
      await redis.untilAll([replica], /^OK/, 'cluster', 'failover')
      await redis.untilAll([primary], /role:slave/, 'info', 'replication')
    })
    record({ setup: 'Redis Cluster', quorate: own, tool: { name: 'CLUSTER FAILOVER', ...tool } })
  })
})
