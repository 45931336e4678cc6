/** Watching a Patroni cluster in failsafe mode, with default timings and thread pool, while its store is away. */
import { describe, test } from 'vitest'
import { canRun, deploy, patroniWith } from '../../bed'
import { until } from '../../integration/support/until'

const patroni = patroniWith({ failsafe_mode: true })
const FAILSAFE_LOOPS = 3

describe.skipIf(!canRun(patroni))('two consoles, a route, observe and plan stop no writes', () => {
  test.concurrent.for(['kill', 'freeze'] as const)('%s the store', async (fault, { expect }) => {
    await using site = await deploy(patroni, { consoles: 2 })
    const { bed, db, quorate } = site
    const failsafe = async () => bed.host('n1').run(`curl -s --noproxy '*' http://${db.endpoint('n1')}/failsafe`)
    await expect.poll(failsafe, { timeout: 60_000, interval: 500 }).toMatch(/n2.*n3|n3.*n2/)
    const [writers, clusterId] = [await site.startWriters(), await quorate.clusterId()]
    const plan = () => quorate.call('operations.plan', { clusterId, verb: 'switchover', input: {}, waive: [] })
    const log = () => bed.host('n1').log('patroni')

    const heal = await bed.host('store')[fault]('etcd')
    await until('the primary to outlast the store, or give up', 150_000, async () => {
      await Promise.all([plan(), ...site.consoles.map((each) => each.cli('observe', patroni.address(db)))])
      return log().includes('demot') || log().split('because failsafe mode is enabled').length > FAILSAFE_LOOPS
    })
    expect(log().match(/.*(demot|Request failed to n).*/g)).toBeNull()
    expect((await quorate.alerts()).map(({ code }) => code)).toContain('patroni.store-unseen')

    await heal()
    await expect.poll(plan, { timeout: 45_000, interval: 1_000 }).toHaveProperty('plan')
    for (const { lost, longestPauseMs } of Object.values(await writers.finish('n1'))) {
      expect(lost).toBe(0)
      expect(longestPauseMs).toBeLessThan(5_000)
    }
  })
})
