/** What Activity shows of a real Redis, beside clients that time themselves. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { ALL_VARIANTS } from '../../variants'
import { ADMIN_PASSWORD, freeNames, redisInstalled, RedisServers, targetAt } from './support/redis-servers'
import { idAt } from './support/redis-seen'
import { connectTo } from './support/redis-store'
import { expectSlowdown, keepWriting } from './support/timed-writer'
import { watch } from './support/watched'

const SLOW_SCRIPT = `local function now() local time = redis.call('time') return time[1] * 1e6 + time[2] end
local from = now() while now() - from < 200000 do end`

async function start() {
  const [redis, names] = [new RedisServers(), await freeNames(2)]
  onTestFinished(() => redis.close())
  await redis.replicate(names)
  const [primary = '', replica = ''] = names
  const connect = async (application: string, name = primary) => {
    const client = await connectTo(name, ADMIN_PASSWORD)
    onTestFinished(() => client.disconnect())
    await client.call('client', 'setname', application)
    return client
  }
  return { redis, primary, replica, connect, watched: await watch(targetAt(primary)) }
}

describe.skipIf(!redisInstalled())('the activity of Redis', () => {
  test('writes wait behind scripts, and at night also for a replica', async () => {
    const { redis, replica, connect, watched } = await start()
    const [shop, report, worker] = await Promise.all([connect('shop'), connect('report'), connect('worker')])
    const faults = { isScripted: false, waitsFor: 0 }
    const latencySince = keepWriting(async () => {
      await shop.set('key', Date.now())
      if (faults.waitsFor > 0) await shop.wait(faults.waitsFor, 700)
    })
    keepWriting(() => worker.blpop('jobs', 0))
    keepWriting(async () => faults.isScripted && report.eval(SLOW_SCRIPT, 0), 1)
    const usual = await watched.untilActivity('a baseline', Date.now(), ({ observedMs }) => observedMs >= 30_000)
    expect(usual.verdict).toBe('usual')
    expect(usual.clients?.map(({ application, writing }) => `${application} ${writing}`).sort()).toEqual([
      'report unseen',
      'shop yes',
      'worker unseen',
    ])

    faults.isScripted = true
    await expectSlowdown(watched, latencySince, 'own')
    if (!ALL_VARIANTS) return

    Object.assign(faults, { isScripted: false, waitsFor: 1 })
    const standbyIds = [idAt(await watched.see(), replica)]
    redis.pause(replica)
    expect(await expectSlowdown(watched, latencySince, 'standby')).toMatchObject({ standbyIds })
    redis.resume(replica)
  })

  test.runIf(ALL_VARIANTS)('a client writes to the replica', async () => {
    const { replica, connect, watched } = await start()
    const [stray, reader] = await Promise.all([connect('stray', replica), connect('reader', replica)])
    const fromMs = Date.now()
    keepWriting(() => stray.set('key', 1))
    keepWriting(() => reader.get('key'))
    await watched.untilFiring('client-writes-failing')
    const { clients } = await watched.untilActivity('both', fromMs, (each) => each.clients?.length === 2)
    expect(clients?.filter(({ writing }) => writing === 'rejected')).toMatchObject([{ application: 'stray' }])
  })

  test.runIf(ALL_VARIANTS)('a flushed script is not loaded again', async () => {
    const { redis, primary, connect, watched } = await start()
    const shop = await connect('shop')
    const digest = await redis.cli(primary, 'script', 'load', "return redis.call('incr', KEYS[1])")
    keepWriting(() => shop.evalsha(digest, 1, 'key'))
    // A fall is judged against a steady level of writes, which takes five periods to learn.
    await watched.untilActivity(
      'a level of writes',
      Date.now(),
      ({ writesPerSecond, observedMs }) => (writesPerSecond.now ?? 0) > 0 && observedMs >= 30_000,
    )
    await redis.cli(primary, 'script', 'flush')
    await watched.untilFiring('client-writes-failing')
    expect((await watched.see()).sentence).toContain('NOSCRIPT')
  })
})
