/** Repairs by an operator who attaches the cluster after the fault. */
import { describe, test } from 'vitest'
import { canRun, deploy, PATIENCE_MS } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { expectWhole, loseWrites, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { outputOf } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'

const { mariadb, mysql } = REPAIRABLE

describe.concurrent('a member that has never responded', () => {
  for (const engine of [mariadb, mysql])
    test.runIf(canRun(engine))(`is rejoined as ${engine.name}'s former primary`, async ({ expect }) => {
      await using site = await deploy(engine, REPAIR_LAYOUT)
      const { db, quorate } = site
      const n1 = db.endpoint('n1')
      const loss = await loseWrites(site, () => quorate.perform('failover', '--accept-loss'))
      await quorate.attachAfresh()
      const plan = await quorate.readyPlan('rejoin', n1)
      expect.soft(Object.keys(plan.members)).toContain(n1)
      expect.soft((await quorate.plan('start', n1)).code).toBe(1)
      const { code, run, stdout } = await quorate.apply(plan)
      expect(code, JSON.stringify(run?.failure ?? stdout)).toBe(0)
      expect(run?.savedWrites?.count).toBeGreaterThanOrEqual(loss.lost.length)
      await expectWhole(site, loss)
    })

  test.runIf(canRun(mariadb))('is started, but not rebuilt, if it has never written', async ({ expect }) => {
    await using site = await deploy(mariadb, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const n3 = db.endpoint('n3')
    const writer = await site.startWriter()
    await bed.host('n3').stop(mariadb.service)
    await until('n1 to forget n3', PATIENCE_MS, async () => !(await db.query('n1', 'SHOW SLAVE HOSTS')).includes('\n'))
    await quorate.attachAfresh()
    await quorate.readyPlan('start', n3)
    expect.soft(outputOf(await quorate.plan('rejoin', n3, '--rebuild'))).toContain('read_only=ON')
    await performOnce(site, 'start', n3)
    await expectWhole(site, { writer, lost: [] })
    await until('its alert to end', PATIENCE_MS, async () =>
      (await quorate.alerts()).every(({ code }) => code !== 'node-failed'),
    )
  })
})
