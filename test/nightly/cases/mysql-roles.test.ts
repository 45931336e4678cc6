/** Operations on MariaDB and MySQL leave one writable server, also after a restart or a late rollback. */
import { describe, test } from 'vitest'
import { canRun, deploy, mariadb, mysql, mysqlGroup } from '../../bed'
import type { Site } from '../../bed/site'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'

/** Only the replicas have `read_only` in their option files. */
const LAYOUT = { hasRoute: false, settings: (member: string) => (member === 'n1' ? ['read_only=0'] : []) }
const PERSISTED = 'SELECT VARIABLE_VALUE FROM performance_schema.persisted_variables'
const SLOW = { timeout: 90_000, interval: 500 }

async function readOnlyAfterRestart({ bed, db }: Site, member: string): Promise<string> {
  await bed.host(member).stop(db.engine.service)
  await bed.host(member).start(db.engine.service)
  await db.until(member, 'SELECT 1', /1/)
  return db.query(member, 'SELECT @@read_only')
}

describe.skipIf(!canRun(mariadb, mysql)).concurrent('roles', () => {
  test.for([mariadb, mysql, mysqlGroup])('$name: the plan lists an open transaction', async (engine, { expect }) => {
    await using site = await deploy(engine, LAYOUT)
    const { bed, db, quorate } = site
    expect((await quorate.readyPlan('switchover')).warnings.join()).not.toContain('write transactions')
    await db.query('n1', "SET GLOBAL time_zone = '+05:00'")
    const query = await engine.logIn(await bed.host('app').dial(bed.host('n1').address, engine.port), 'app')
    await query("BEGIN; INSERT INTO shop.written VALUES ('sesame')")
    await db.until('n1', "SELECT MAX(TIME) > 2 FROM information_schema.PROCESSLIST WHERE USER = 'app'", /1/)
    const plan = await quorate.readyPlan('switchover')
    expect(plan.warnings.join()).toMatch(/write transactions on .*: session \d+ \(app, \d+\ss\)/)
    expect(JSON.stringify(plan)).not.toContain('sesame')
  })

  test('MariaDB: a restart is refused until the member would start read-only', async ({ expect }) => {
    await using site = await deploy(mariadb, LAYOUT)
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    const refused = await quorate.plan('restart', db.endpoint('n1'))
    expect(blockersOf(refused.plan)).toEqual(['starts-read-only: not-met'])
    expect(outputOf(refused)).toContain('read_only=0 (/run/data/my.cnf)')
    expect(refused.plan?.warnings.join()).toMatch(/will be read-only and writes will stop.*read_only=1/)

    await bed.host('n1').run('echo read_only >>my.cnf')
    await quorate.perform('restart', db.endpoint('n1'))
    expect(await writer.finish()).toMatchObject({ lost: 0 })

    await db.query(
      await db.primary(),
      'GRANT SHOW VIEW ON *.* TO quorate_operator; CREATE TABLE shop.cache (id INT) ENGINE = MEMORY',
    )
    await bed.host('n1').run('sed -i /read_only/d my.cnf')
    const ofReplica = await quorate.plan('restart', db.endpoint('n1'), '--waive', 'starts-read-only')
    expect(blockersOf(ofReplica.plan)).toEqual(['starts-read-only: not-met'])
    expect(ofReplica.plan?.warnings.join()).toContain('shop.cache')
  })

  test('MariaDB: a stopped SQL thread fails the wait at once', async ({ expect }) => {
    await using site = await deploy(mariadb, LAYOUT)
    const { db, quorate } = site
    const insert = "INSERT INTO shop.written VALUES ('twice')"
    await db.query('n3', `SET STATEMENT sql_log_bin = 0 FOR ${insert}`)
    quorate.atStep({ phase: 'after', stepId: '1.stop' }, () => db.query('n1', insert))
    const failed = await quorate.apply(await quorate.readyPlan('restart', db.endpoint('n3')))
    expect([failed.code, outputOf(failed)]).toEqual([6, expect.stringMatching(/SQL thread .* has stopped.*Duplicate/)])
  })

  test('MariaDB: a late rollback rules out a failover by hand', async ({ expect }) => {
    await using site = await deploy(mariadb, LAYOUT)
    const { bed, db, quorate } = site
    const plan = await quorate.readyPlan('switchover', '--to', db.endpoint('n2'))
    const show = async (): Promise<string> => outputOf(await quorate.cli('operations', 'show', plan.id))
    quorate.atStep({ phase: 'after', stepId: 'lock' }, () => bed.drop('console', ['n1', 'n2', 'n3']))
    expect((await quorate.apply(plan)).run?.state).toBe('halted')
    await db.query('n2', 'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0')
    const thaw = await bed.host('n2').freeze('mariadbd')
    await bed.heal()
    await expect.poll(show, SLOW).toContain('may have been promoted')
    await thaw()
    await expect.poll(show, SLOW).toMatch(/n2 (has been promoted|is now accepting writes), so/)
    expect(await db.query('n1', 'SELECT @@read_only')).toBe('1')
  })

  test('MySQL: a switchover persists both roles, and its rollback none', async ({ expect }) => {
    await using site = await deploy(mysql, LAYOUT)
    const { db, quorate } = site
    const writer = await site.startWriter()
    let whilePaused = ''
    quorate.atStep({ phase: 'after', stepId: 'catch-up' }, async () => {
      await db.query('n2', 'STOP REPLICA SQL_THREAD')
      await db.query('n1', "INSERT INTO shop.written VALUES ('late')")
    })
    quorate.atStep({ phase: 'after', stepId: 'read-only' }, async () => (whilePaused = await db.query('n1', PERSISTED)))
    const failed = await quorate.apply(await quorate.readyPlan('switchover', '--to', db.endpoint('n2')))
    expect([whilePaused, await db.query('n1', PERSISTED)]).toEqual(['ON\nON', ''])
    expect([failed.run?.state, outputOf(failed)]).toEqual(['rolled-back', expect.stringContaining('SQL thread')])

    await db.query('n2', 'START REPLICA')
    await quorate.perform('switchover', '--to', db.endpoint('n2'))
    expect(await Promise.all(['n1', 'n2'].map((member) => readOnlyAfterRestart(site, member)))).toEqual(['1', '0'])
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('MySQL: a failover loses nothing that a replica has received', async ({ expect }) => {
    await using site = await deploy(mysql, {
      ...LAYOUT,
      settings: (member) => [
        'plugin-load-add=semisync_source.so;semisync_replica.so',
        'rpl-semi-sync-replica-enabled=ON',
        ...LAYOUT.settings(member),
      ],
    })
    const { bed, db, quorate } = site
    await db.query('n1', 'SET GLOBAL rpl_semi_sync_source_enabled = 1, GLOBAL rpl_semi_sync_source_timeout = 600000')
    expect(blockersOf((await quorate.plan('failover', '--accept-loss')).plan)).toEqual(['primary-failed: not-met'])
    const writer = await site.startWriter()
    // The first replica falls behind, and later gives up on its source.
    await db.query('n2', 'STOP REPLICA; CHANGE REPLICATION SOURCE TO SOURCE_RETRY_COUNT = 1')
    await db.query('n1', "INSERT INTO shop.written VALUES ('late')")
    await bed.host('n1').kill('mysqld')
    await db.query('n2', 'START REPLICA')
    await db.until('n2', 'SELECT SERVICE_STATE FROM performance_schema.replication_connection_status', /OFF/)

    const plan = await quorate.readyPlan('failover', '--accept-loss')
    expect(plan.warnings.join()).toContain('start writable')
    await quorate.succeed('apply', plan.id, '--yes')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
    expect(await db.query('n3', `SELECT @@read_only, @@rpl_semi_sync_source_enabled; ${PERSISTED}`)).toBe(
      '0\t1\nOFF\nOFF',
    )
    await db.until('n2', 'SELECT id FROM shop.written', /late/)
    expect(blockersOf((await quorate.plan('restart', db.endpoint('n1'))).plan)).toContain('starts-read-only: unknown')
  })
})
