import { test } from 'vitest'
import { operatedSentinel } from '../../test/integration/engines/support/redis-operated'
import { ADMIN_PASSWORD, redisInstalled } from '../../test/integration/engines/support/redis-servers'
import { redisStore } from '../../test/integration/engines/support/redis-store'
import { haproxyInstalled } from '../../test/integration/support/proxies'
import { measureFailovers } from './failovers'

const DOWN_AFTER_MS = 2_000

test.skipIf(!redisInstalled() || !haproxyInstalled())('Sentinel', async () => {
  const { redis, quorate } = await operatedSentinel()
  await redis.noticeFailuresAfter(DOWN_AFTER_MS)
  await measureFailovers({
    engine: 'Sentinel',
    quorate,
    servers: redis,
    members: redis.data.map((name) => ({ name, address: name })),
    check: [
      'option tcp-check',
      String.raw`tcp-check send "AUTH ${ADMIN_PASSWORD}\r\nINFO replication\r\nQUIT\r\n"`,
      'tcp-check expect string role:master',
    ],
    storeAt: (address) => redisStore(async () => address, ADMIN_PASSWORD),
    untilWhole: async () => {
      const primary = await redis.primary()
      await redis.untilAll([primary], /slave0:.*online[^]*slave1:.*online/, 'info', 'replication')
      await redis.untilAll(redis.sentinels, /^(?![^]*(s_down|disconnected|\nerr\n))/, 'sentinel', 'replicas', 'shop')
      return primary
    },
  })
})
