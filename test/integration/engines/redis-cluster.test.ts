/** Redis Cluster for real, attached by the address of one replica. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { RedisCluster } from './support/redis-cluster'
import { groupAt, labelOf, offsetsAgree, saidAt } from './support/redis-seen'
import { LENIENT_MS, redisInstalled } from './support/redis-servers'
import { watch } from './support/watched'

describe.skipIf(!redisInstalled())('Redis Cluster', () => {
  test('a replica hangs, and a primary is killed', async () => {
    const redis = await RedisCluster.start()
    onTestFinished(() => redis.close())
    const [[primary = '', second = ''], [successor = '', replica = '']] = [redis.primaries, redis.replicas]
    const epochOf = async (name: string) => ({
      kind: 'redis-epoch',
      value: BigInt(await redis.field(name, 'cluster_my_epoch', 'cluster', 'info')),
    })
    const watched = await watch(redis.target())
    const whole = await watched.untilWell()
    expect(await labelOf(watched)).toBe(await redis.product(primary, 'Cluster '))
    expect(whole.sentence).toMatch(/^Writes go on\..*3 shards/)
    for (const [at, name] of redis.names.entries()) {
      expect(groupAt(whole, name)).toMatchObject({
        groupId: `shard-${(at % 3) + 1}`,
        role: at < 3 ? 'primary' : 'replica',
        leaderId: await redis.idOf(redis.primaries[at % 3] ?? ''),
        fence: await epochOf(name),
        failover: 'automatic',
      })
    }
    expect(saidAt(whole, replica)?.extras).toMatchObject({ slots: '5461-10922', cluster_slots_ok: '16384' })
    await redis.cli(second, '-c', 'set', 'c', 'in the second shard')
    await offsetsAgree(watched, redis, replica)

    const stoppedAtMs = Date.now()
    redis.pause(replica)
    expect((await watched.untilFiring('node-failed')).sentence).toMatch(new RegExp(`^Writes go on\\..*${replica}`))
    redis.resume(replica)
    await watched.untilWell()
    expect(await watched.firedSince(stoppedAtMs)).toEqual(['node-failed'])

    // The replica holds back until the outage has been seen.
    const killedAtMs = Date.now()
    await redis.configure('cluster-replica-no-failover', 'yes')
    await redis.kill(primary)
    await watched.untilFiring('no-leader')
    await redis.beQuick()
    await watched.untilFiring('redis.cluster-down')
    await watched.untilSaid(
      /^Writes have (been )?stopped.*The cluster is down, as reported by 5 of the 5 responding members/,
    )
    await redis.beLenient()
    await redis.cli(successor, 'cluster', 'failover', 'force')
    const replaced = await watched.untilSeen(
      'the new primary',
      (seen) => seen.sentence.startsWith('Writes go on.') && groupAt(seen, successor)?.role === 'primary',
    )
    expect(replaced.sentence).toContain(primary)
    expect(groupAt(replaced, successor)).toMatchObject({
      groupId: 'shard-1',
      fence: await epochOf(successor),
      members: { length: 2 },
    })
    redis.restart(primary)
    await redis.untilAll([primary], /OK/, 'config', 'set', 'cluster-node-timeout', String(LENIENT_MS))
    expect(groupAt(await watched.untilWell(), primary)).toMatchObject({ groupId: 'shard-1', role: 'replica' })
    expect(await watched.firedSince(killedAtMs)).toEqual(['no-leader', 'node-failed', 'redis.cluster-down'])
  })
})
