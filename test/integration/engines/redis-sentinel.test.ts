/** Redis with Sentinel for real, attached by the address of one sentinel. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { runHere } from '../support/command-here'
import { RedisSentinel } from './support/redis-sentinel'
import { LENIENT_MS, MONITOR, monitorOf, portOf, redisInstalled } from './support/redis-servers'
import { groupAt, idAt, labelOf, offsetsAgree } from './support/redis-seen'
import { watch } from './support/watched'

describe.skipIf(!redisInstalled())('Redis with Sentinel', () => {
  test('a replica hangs, and the primary is killed', async () => {
    const redis = await RedisSentinel.start()
    onTestFinished(() => redis.close())
    const [primary = '', replica = ''] = redis.data
    const watched = await watch(redis.target())
    const whole = await watched.untilSeen(
      'six members',
      ({ moment, derivation }) => moment.expected.length === 6 && derivation.state === 'quorate',
    )
    expect(await labelOf(watched)).toBe(`${await redis.product(primary)} with Sentinel`)
    await watched.untilSaid(
      new RegExp(
        `^Writes go on\\. ${primary} is the leader \\(epoch 0\\)\\. 2 standbys are following.* 3 of 3 sentinels agree`,
      ),
    )
    for (const name of redis.sentinels)
      expect(groupAt(whole, name)).toMatchObject({
        kind: 'watchers',
        leaderId: idAt(whole, await redis.primary()),
        needed: 2,
        fence: { value: 0n },
      })

    // One server leads to the same members.
    const fromServer = await runHere(
      'observe',
      `redis://${replica}`,
      '--user',
      MONITOR.user,
      '--password-file',
      redis.file('password', MONITOR.password),
      '--json',
    )
    for (const name of [...redis.data, ...redis.sentinels]) expect(fromServer.stdout).toContain(name)

    const stoppedAtMs = Date.now()
    redis.pause(replica)
    await redis.cli(primary, 'set', 'big', 'x'.repeat(50_000))
    const hung = await watched.untilFiring('node-failed')
    expect(hung.sentence).toMatch(new RegExp(`^Writes go on\\..*${replica}`))
    const peer = groupAt(hung, primary)?.peers.find(({ id }) => id === idAt(hung, replica))
    const [, offset = ''] =
      new RegExp(`port=${portOf(replica)},state=online,offset=(\\d+)`).exec(
        await redis.cli(primary, 'info', 'replication'),
      ) ?? []
    expect(peer).toMatchObject({
      flow: 'online',
      position: { value: BigInt(offset), lineage: await redis.field(primary, 'master_replid') },
    })
    expect(peer?.lag.bytes).toBeGreaterThan(50_000n)
    redis.resume(replica)
    await watched.untilWell()
    expect(await watched.firedSince(stoppedAtMs)).toEqual(['node-failed'])

    const killedAtMs = Date.now()
    await redis.kill(primary)
    expect((await watched.untilFiring('no-leader')).sentence).toMatch(/^Writes have (been )?stopped/)
    await redis.noticeFailuresAfter(1_500)
    await redis.untilAll(redis.sentinels, new RegExp(`status=ok,address=(?!${primary})`), 'info', 'sentinel')
    await redis.noticeFailuresAfter(LENIENT_MS)
    const successor = await redis.primary()
    const epoch = BigInt(
      /config-epoch\n(\d+)/.exec(await redis.cli(redis.sentinels[0] ?? '', 'sentinel', 'master', 'shop'))?.[1] ?? 0,
    )
    await watched.untilSaid(new RegExp(`^Writes go on\\. ${successor} .*epoch ${epoch}\\b.*${primary}`))
    redis.launch(primary, 'redis-server', [monitorOf('Server'), `replicaof 127.0.0.1 ${portOf(successor)}`])
    const healed = await watched.untilWell()
    expect(healed.moment.expected.map(({ id }) => id)).toEqual(whole.moment.expected.map(({ id }) => id))
    expect(await watched.firedSince(killedAtMs)).toEqual(['no-leader', 'node-failed'])
    await offsetsAgree(watched, redis, successor)
  })
})
