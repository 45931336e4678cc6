import { test } from 'vitest'
import { operatedSentinel } from '#test/integration/engines/support/redis-operated'
import { ADMIN_PASSWORD, redisInstalled } from '#test/integration/engines/support/redis-servers'
import { ask, redisStore } from '#test/integration/engines/support/redis-store'
import { haproxyInstalled } from '#test/integration/support/proxies'
import { measureFailovers } from './failovers'

const DOWN_AFTER_MS = 2_000

test.skipIf(!redisInstalled() || !haproxyInstalled())('Sentinel', async () => {
  const { redis, quorate } = await operatedSentinel()
  await redis.noticeFailuresAfter(DOWN_AFTER_MS)
  await measureFailovers({
    engine: 'Sentinel',
    quorate,
    servers: redis,
    hasReplaced: async (leader) => {
      const named = await Promise.all(
        redis.sentinels.map((each) => ask(each, ADMIN_PASSWORD, 'sentinel', 'get-master-addr-by-name', 'shop')),
      )
      return 2 * named.filter((each) => (each as string[]).join(':') !== leader).length > named.length
    },
    storeAt: (address) => redisStore(async () => address, ADMIN_PASSWORD),
    untilWhole: async () => {
      const primary = await redis.primary()
      await redis.untilAll([primary], /slave0:.*online[^]*slave1:.*online/, 'info', 'replication')
      await redis.untilAll(redis.sentinels, /^(?![^]*(s_down|disconnected|\nerr\n))/, 'sentinel', 'replicas', 'shop')
      return primary
    },
  })
})
