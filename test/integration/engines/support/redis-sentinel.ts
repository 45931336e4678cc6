/** A primary with two replicas, and three sentinels that call it `shop`. */
import type { Target } from '#contract/engines'
import { sentinelSettings } from '#test/recipes/redis'
import { ADMIN_PASSWORD, freeNames, LENIENT_MS, monitorOf, portOf, RedisServers, targetAt } from './redis-servers'

export class RedisSentinel extends RedisServers {
  data: readonly string[] = []
  sentinels: readonly string[] = []

  /** `isPlain`: without passwords, and with the sentinels' default timers. */
  static async start(programs?: string | null, { isPlain = false } = {}): Promise<RedisSentinel> {
    const [redis, names] = [new RedisSentinel(programs), await freeNames(6)]
    redis.data = names.slice(0, 3)
    redis.sentinels = names.slice(3)
    await redis.replicate(redis.data, isPlain ? ['requirepass ""', 'masterauth ""'] : [])
    for (const name of redis.sentinels) {
      redis.launch(name, 'redis-sentinel', [
        monitorOf('Sentinel'),
        ...sentinelSettings({
          primary: `127.0.0.1 ${portOf(names[0] ?? '')}`,
          password: isPlain ? null : ADMIN_PASSWORD,
          downAfterMs: LENIENT_MS,
          failoverTimeoutMs: 5_000,
        }),
        'sentinel parallel-syncs shop 2',
      ])
    }
    await redis.untilAll(
      redis.sentinels,
      /OK/,
      'sentinel',
      'debug',
      'tilt-trigger',
      String(LENIENT_MS),
      ...(isPlain ? [] : ['info-period', '1000', 'publish-period', '500']),
    )
    await redis.untilAll(redis.sentinels, /slaves=2,sentinels=3/, 'info', 'sentinel')
    return redis
  }

  target(): Target {
    return targetAt(this.sentinels[0] ?? '')
  }

  /** By the word of the last sentinel. */
  async primary(): Promise<string> {
    return (await this.cli(this.sentinels.at(-1) ?? '', 'sentinel', 'get-master-addr-by-name', 'shop')).replace(
      '\n',
      ':',
    )
  }

  async noticeFailuresAfter(ms: number, sentinels = this.sentinels): Promise<void> {
    for (const name of sentinels) await this.cli(name, 'sentinel', 'set', 'shop', 'down-after-milliseconds', String(ms))
  }

  /** Kills the primary. */
  async breakOne(): Promise<void> {
    await this.kill(await this.primary())
    await this.noticeFailuresAfter(1_500)
  }
}
