import { expect, test } from 'vitest'
import { canRun, deploy, MEMBERS, mysql, mysqlGroup } from '../../bed'
import { check, findingOf, paste, prove, restartAndFailOver } from './experiment'
import { experimentOn } from './mysql-support'

const settings = () => ['innodb-doublewrite=ON', 'wait_timeout=600']

prove({ ...experimentOn(mysql), settings })
prove({ ...experimentOn(mysqlGroup), settings, faults: [] })

test
  .skipIf(!canRun(mysql))
  .concurrent('GTIDs are enabled one step at a time, with both waits', { timeout: 300_000 }, async () => {
    await using site = await deploy(mysql, { hasRoute: false, settings })
    const { db } = site
    const { apply, promote } = experimentOn(mysql)
    for (const member of ['n2', 'n3'])
      await db.query(member, 'STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_AUTO_POSITION = 0; START REPLICA')
    for (const step of [
      'gtid_mode = ON_PERMISSIVE',
      'gtid_mode = OFF_PERMISSIVE',
      'gtid_mode = OFF',
      'enforce_gtid_consistency = OFF',
    ])
      for (const member of MEMBERS) await db.query(member, `SET PERSIST ${step}`)
    await db.query('n2', 'STOP REPLICA SQL_THREAD')
    await db.query('n1', 'CREATE TABLE shop.notes (id INT) ENGINE = MyISAM')
    async function follow(): Promise<string> {
      const finding = await findingOf(site, 'no-gtids')
      await paste(db, apply, finding)
      return finding.fix
    }

    await follow()
    // One transaction on both kinds of table breaks GTID consistency.
    await db.query('n1', "BEGIN; INSERT INTO shop.written VALUES ('mixed'); INSERT INTO shop.notes VALUES (1); COMMIT")
    expect(await follow()).toMatch(/Run under normal load[^]*\nSET PERSIST enforce_gtid_consistency = ON/)
    await follow()
    await follow()
    await db.query('n2', 'START REPLICA')
    for (const member of ['n2', 'n3']) await db.until(member, 'SELECT id FROM shop.written', /mixed/)
    expect(await follow()).toMatch(
      /Ongoing_anonymous_transaction_count[^]*every replica[^]*\nSET PERSIST gtid_mode = ON;/,
    )
    await paste(db, apply, await findingOf(site, 'no-gtid-position'))
    expect((await check(site)).findings.filter(({ code }) => code.includes('gtid'))).toEqual([])
    await restartAndFailOver(site, promote)
  })
