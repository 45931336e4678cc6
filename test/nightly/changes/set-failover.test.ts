/** Changes the settings of failover under a writer, kills the primary, and compares the outcome with the plan's prediction. */
import { describe, expect, it } from 'vitest'
import type { Plan } from '#contract/plans'
import { recommendedBy } from '#core/base'
import { canRun, deploy, PASSWORD, type Site } from '../../bed'
import { MEMBERS } from '../../bed/engine'
import { patroniWith } from '../../bed/engines/patroni'
import { sentinel, SENTINEL_PORT } from '../../bed/engines/sentinel'
import { pagesOf } from '../../bed/pages'
import { operatorGrantsOf } from '../../integration/engines/support/grants'
import { check } from '../readiness/experiment'
import * as dynamic from './dynamic'
import { apply, change, everywhere, LAYOUT, obstacles, planOf, shown } from './settings'

const patroni = patroniWith({})
const SET_GRANT = operatorGrantsOf('redis', '').find((line) => line.includes('+sentinel|set')) ?? ''

/** The assignments of the plans that these findings offer. */
async function offeredBy(site: Site, ...codes: readonly string[]): Promise<string[]> {
  const { findings } = await check(site)
  return codes.flatMap((code) => {
    const plan = findings.find((each) => each.code === code)?.plan
    expect(plan?.verb, code).toBe('set')
    return plan?.verb === 'set' ? plan.input.settings.map(({ name, value }) => `${name}=${value}`) : []
  })
}

async function expectPredictedFailover(site: Site, { failover }: Plan): Promise<void> {
  const [{ db, bed }, predicted] = [site, failover?.after]
  const [next] = (await check(site)).failovers
  const loss = next?.candidates.find(({ mayBeChosen }) => mayBeChosen)?.loss
  expect(predicted).toMatchObject({ outcome: 'works', duration: next?.duration })
  const writer = await site.startWriter()
  await bed.host('n1').kill()
  await db.primary()
  const { longestPauseMs, lost } = await writer.finish()
  console.log(`${db.engine.name}: paused ${longestPauseMs} ms, lost ${lost}; ${JSON.stringify([failover, loss?.en])}`)
  expect(longestPauseMs).toBeGreaterThanOrEqual(predicted?.duration?.minMs ?? Infinity)
  expect(longestPauseMs).toBeLessThanOrEqual(predicted?.duration?.maxMs ?? 0)
  if (db.engine === patroni) expect([lost, predicted?.loss]).toEqual([0, loss])
}

describe('the settings of failover', { timeout: 400_000 }, () => {
  it.runIf(canRun(patroni))('Patroni', async () => {
    await using site = await deploy(patroni, LAYOUT)
    const { db, bed, quorate } = site
    const [beganMs, writer] = [performance.now(), await site.startWriter()]
    const patronictl = (line: string) => bed.host('n2').run(`export PATRONICTL_CONFIG_FILE=patroni.yml\n${line}`)

    const [, advised = ''] = (await obstacles(site, 'ttl=20')).split(/quorate plan \S+ set /)
    expect(advised).toBe('ttl=20 loop_wait=6 retry_timeout=7')
    const fixes = await offeredBy(site, 'no-failsafe', 'slow-crash-failover')
    await change(site, ...fixes, 'work_mem=8MB')
    expect(await shown(site, 'work_mem')).toEqual(everywhere('8MB'))
    expect(await patronictl('patronictl show-config')).toMatch(/failsafe_mode: true[^]*primary_start_timeout: 60/)

    const { plan: switchover } = await quorate.call('operations.get', {
      id: (await quorate.readyPlan('switchover')).id,
    })
    const recommended = switchover.warnings.flatMap(recommendedBy).map(({ name, value }) => `${name}=${value}`)
    expect([...recommended, ...(await offeredBy(site, 'asynchronous'))]).toEqual([
      'synchronous_mode=true',
      'patroni.synchronous_mode=true',
    ])
    const plan = await planOf(site, ...recommended, 'ttl=20', 'loop_wait=2', 'retry_timeout=4')
    const { state, failure, check: result } = await apply(site, plan)
    expect([state, failure, result?.findings]).toEqual(['done', null, []])
    expect(await db.query('n1', 'select sync_state from pg_stat_replication order by 1')).toBe('async\nsync')

    const byHand = /^patronictl .*/m.exec(await obstacles(site, 'maximum_lag_on_failover=2000000'))?.[0] ?? ''
    await patronictl(byHand)
    expect(await patronictl('patronictl show-config')).toContain('maximum_lag_on_failover: 2000000')
    expect(await writer.finish()).toMatchObject({ lost: 0, longestPauseMs: expect.toSatisfy((ms) => ms < 3_000) })
    expect(pagesOf(bed, beganMs)).toEqual([])
    await expectPredictedFailover(site, plan)
  })

  it.runIf(canRun(sentinel))('Sentinel', async () => {
    await using site = await deploy(sentinel, LAYOUT)
    const { db, bed } = site
    await dynamic.onEach(site, 'acl setuser quorate +config|get +acl|list')
    const [beganMs, writer] = [performance.now(), await site.startWriter()]
    const onSentinels = (command: string) =>
      Promise.all(MEMBERS.map((each) => db.inSession(each, { port: SENTINEL_PORT }, (query) => query(command))))
    const valuesOf = async (name: string) =>
      (await onSentinels('sentinel master shop')).map((each) => new RegExp(`^${name}\n(\\d+)`, 'm').exec(each)?.[1])

    expect.soft(await dynamic.obstacles(site, 'quorum=4')).toMatch(/could never start a failover/)
    expect.soft(await dynamic.obstacles(site, 'parallel-syncs=4294967296')).toMatch(/from 1 to 2147483647/)
    const { failure } = await apply(site, await dynamic.planOf(site, 'parallel-syncs=2'))
    expect.soft(failure?.advice?.en).toContain('+sentinel|set')
    await onSentinels(SET_GRANT)

    const byHand = /^SENTINEL .*/m.exec(await dynamic.obstacles(site, 'failover-timeout=2500'))?.[0] ?? ''
    await bed.host('n2').run(`REDISCLI_AUTH=${PASSWORD} redis-cli -p ${SENTINEL_PORT}`, `${byHand}\n`)
    expect(await valuesOf('failover-timeout')).toEqual(['10000', '2500', '10000'])
    await onSentinels('sentinel set shop quorum 1')
    await dynamic.change(
      site,
      ...(await offeredBy(site, 'quorum-of-one', 'differs.sentinel.failover-timeout')),
      'hz=20',
    )
    expect([await valuesOf('quorum'), await valuesOf('failover-timeout')]).toEqual([
      everywhere('2'),
      everywhere('10000'),
    ])
    expect(await dynamic.onEach(site, 'config get hz')).toEqual(everywhere('hz\n20'))

    // A sentinel that cannot save its file still takes the value, which the rollback must take back.
    const unsaved = await dynamic.planOf(site, 'parallel-syncs=2')
    const host = bed.host(bed.nameOf(unsaved.members[unsaved.steps[0]?.memberId ?? ''] ?? ''))
    await host.run('mount --bind redis-sentinel.conf redis-sentinel.conf')
    expect((await apply(site, unsaved)).state).toBe('rolled-back')
    expect(await valuesOf('parallel-syncs')).toEqual(everywhere('1'))
    await host.run('umount redis-sentinel.conf')

    const plan = await dynamic.planOf(site, 'down-after-milliseconds=12000')
    expect((await apply(site, plan)).state).toBe('done')
    for (const each of MEMBERS)
      expect(bed.host(each).read('redis-sentinel.conf')).toContain('down-after-milliseconds shop 12000')
    expect(await writer.finish()).toMatchObject({ lost: 0, longestPauseMs: expect.toSatisfy((ms) => ms < 3_000) })
    expect(pagesOf(bed, beganMs)).toEqual([])
    await expectPredictedFailover(site, plan)
  })
})
