import { describe, test } from 'vitest'
import { canRun, deploy } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { MEMBERS } from '../../bed/engine'
import { expectWhole, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import type { Site } from '../../bed/site'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'

const { galera, mysqlGroup } = REPAIRABLE

/** n1 and n2 leave in order, so that only n3 has the last write when it crashes. */
async function outage({ bed, db }: Site, leave: (member: string) => Promise<unknown>): Promise<void> {
  for (const member of ['n1', 'n2']) await leave(member)
  await db.until('n3', "REPLACE INTO shop.written VALUES ('last'); SELECT 'done'", /done/)
  for (const member of MEMBERS) await bed.host(member).kill(db.engine.service)
}

describe.concurrent('bootstrap', () => {
  test.runIf(canRun(galera))(
    'Galera restarts from the node that crashed last',
    async ({ expect }) => {
      await using site = await deploy(galera, { ...REPAIR_LAYOUT, settings: () => ['read_only=0'] })
      const { bed, db, quorate } = site
      expect.soft(outputOf(await quorate.plan('bootstrap'))).toContain('second one')
      await outage(site, (member) => bed.host(member).stop(galera.service))
      await bed.host('n1').run("sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' db/grastate.dat")
      expect.soft(outputOf(await quorate.plan('start', db.endpoint('n2')))).toContain('bootstrap')

      await bed.host('n3').run('mv my.cnf hidden')
      const refused = await quorate.plan('bootstrap')
      expect
        .soft(refused.plan ? blockersOf(refused.plan) : outputOf(refused))
        .toEqual(['loss-accepted: not-met', 'nodes-join: not-met'])
      await bed.host('n3').run('mv hidden my.cnf')
      for (const host of db.hosts) await host.run(`echo wsrep-cluster-address=gcomm://${db.endpoints(4567)} >>my.cnf`)
      const behind = await quorate.apply(await quorate.readyPlan('bootstrap', '--to', db.endpoint('n1')))
      expect.soft(behind.run?.failure?.message).toContain('could lose transactions')

      await performOnce(site, 'bootstrap')
      for (const member of MEMBERS) expect(await db.keysOn(member)).toContain('last')
      expect(await db.query('n1', "SHOW STATUS LIKE 'wsrep_cluster_size'")).toMatch(/3$/)

      const writer = await site.startWriter()
      await Promise.all(db.hosts.map((host) => host.kill(galera.service)))
      await performOnce(site, 'bootstrap')
      await writer.untilWriting()
      await writer.stop()
      for (const member of MEMBERS)
        await expect.poll(async () => writer.report(new Set(await db.keysOn(member))).lost).toBe(0)
    },
    600_000,
  )

  test.runIf(canRun(mysqlGroup))(
    'a replication group restarts from the member with most transactions',
    async ({ expect }) => {
      await using site = await deploy(mysqlGroup, REPAIR_LAYOUT)
      const { db } = site
      await db.query('n1', 'SET PERSIST group_replication_start_on_boot = OFF')
      await db.query('n2', 'SET PERSIST group_replication_start_on_boot = OFF')
      const writer = await site.startWriter()
      await outage(site, (member) => db.query(member, 'STOP GROUP_REPLICATION'))
      await performOnce(site, 'bootstrap')
      expect(await db.primary()).toBe('n3')
      expect(await db.query('n3', 'SELECT @@group_replication_bootstrap_group')).toBe('0')
      expect(await db.keysOn('n1')).toContain('last')
      await expectWhole(site, { writer, lost: [] })
    },
    900_000,
  )

  test.runIf(canRun(galera))('a Galera node that was left out returns only with new data', async ({ expect }) => {
    await using site = await deploy(galera, { ...REPAIR_LAYOUT, settings: () => ['read_only=0'] })
    const [{ bed, db, quorate }, n3] = [site, site.db.endpoint('n3')]
    await outage(site, (member) => bed.host(member).stop(galera.service))
    for (const host of db.hosts) await host.run(`echo wsrep-cluster-address=gcomm://${db.endpoints(4567)} >>my.cnf`)
    const heal = await bed.host('n3').kill('sshd')
    expect
      .soft((await performOnce(site, 'bootstrap', '--accept-loss')).results.join())
      .toContain('Left out of the group: n3')
    const writer = await site.startWriter()
    await heal()
    expect.soft(outputOf(await quorate.plan('start', n3))).toMatch(/grastate.dat.*--waive data-replaced/)
    await bed.host('n3').run('rm db/grastate.dat')
    await quorate.perform('start', n3, '--waive', 'data-replaced')
    await writer.stop()
    await expect.poll(async () => writer.report(new Set(await db.keysOn('n3'))).lost).toBe(0)
    expect(await db.keysOn('n3')).not.toContain('last')
  })

  test.runIf(canRun(mysqlGroup))('a group member that was left out is rebuilt', async ({ expect }) => {
    await using site = await deploy(mysqlGroup, REPAIR_LAYOUT)
    const [{ db, quorate }, host, n3] = [site, site.bed.host('n3'), site.db.endpoint('n3')]
    for (const member of ['n1', 'n2']) await db.query(member, 'STOP GROUP_REPLICATION')
    await db.until('n3', "REPLACE INTO shop.written VALUES ('last'); SELECT 'done'", /done/)
    await host.kill()
    await performOnce(site, 'bootstrap', '--accept-loss')
    const writer = await site.startWriter()
    await host.start('sshd')
    await expect.poll(async () => outputOf(await quorate.plan('rejoin', n3))).toContain('--waive data-replaced')
    await performOnce(site, 'rejoin', n3, '--rebuild')
    expect(await host.run('grep -l last db.quorate/*/old-data/log.0*')).not.toBe('')
    await host.stop(mysqlGroup.service)
    await performOnce(site, 'rejoin', n3)
    await expectWhole(site, { writer, lost: [] })
  })
})
