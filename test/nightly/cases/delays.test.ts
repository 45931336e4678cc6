/** Rejoins of replicas that are delayed on purpose, or that still name another source. */
import { describe, test } from 'vitest'
import { canRun, deploy, PATIENCE_MS, patroni, postgres, type Site } from '../../bed'
import { FOLDERS } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { REPAIR_LAYOUT } from '../../bed/rejoin'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'

const { mariadb } = REPAIRABLE
const INTENT = 'keeps-intent: unknown'

/** Resolves once Quorate accepts the member as the primary. */
const confirm = ({ quorate }: Site, name: string) =>
  until(`${name} to be confirmed`, PATIENCE_MS, () => quorate.perform('confirm-primary', name).then(Boolean))

describe.runIf(canRun(postgres)).concurrent('PostgreSQL', { timeout: 240_000 }, () => {
  test('a delayed standby follows a new primary with its data, and is rebuilt only with a waiver', async ({
    expect,
  }) => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    await db.query('n1', 'create table precious as select 4711')
    await db.until('n3', 'table precious', /4711/)
    await postgres.delayReplica?.(db)
    await db.until('n3', 'select wait_event from pg_stat_activity', /RecoveryApplyDelay/)
    await db.query('n1', 'drop table precious')
    // The new primary recycles the WAL that n3 has received, but not replayed.
    for (let round = 0; round < 2; round += 1) {
      await db.query('n1', 'select pg_switch_wal()')
      await db.query('n1', 'checkpoint')
    }
    await bed.host('n1').stop(postgres.service)
    await db.query('n2', 'alter system set wal_keep_size = 0')
    await db.query('n2', 'select pg_reload_conf()')
    await db.query('n2', 'select pg_promote()')
    await db.query('n2', 'checkpoint')
    await confirm(site, 'n2')

    const rebuild = await quorate.plan('rejoin', 'n3', '--rebuild')
    expect.soft(blockersOf(rebuild.plan)).toEqual([INTENT])
    expect.soft(outputOf(rebuild)).toContain('recovery_min_apply_delay')
    await quorate.perform('rejoin', 'n3')
    expect(await db.query('n3', 'table precious')).toBe('4711')
    expect(await db.query('n3', 'show recovery_min_apply_delay')).toBe('1h')

    await writer.stop()
    await db.query('n2', 'create table later as select 42')
    await db.query('n3', 'alter system reset recovery_min_apply_delay')
    await db.query('n3', 'select pg_reload_conf()')
    await db.until('n3', 'table later', /42/)
    expect(writer.report(new Set(await db.keysOn('n3'))).lost).toBe(0)
  })

  test('the delay of a stopped standby is read from its files', async ({ expect }) => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const host = site.bed.host('n3')
    await host.stop(postgres.service)
    await host.run(`echo "recovery_min_apply_delay = '1h'" >>pg/postgresql.auto.conf`)
    expect(blockersOf((await site.quorate.plan('rejoin', 'n3', '--rebuild')).plan)).toEqual([INTENT])
  })

  test('a standby that names another member as its source is pointed at the primary', async ({ expect }) => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    const conninfo = await db.query('n3', 'show primary_conninfo')
    const viaN2 = conninfo.replace(bed.host('n1').address, bed.host('n2').address).replaceAll("'", "''")
    await db.query('n3', `alter system set primary_conninfo = '${viaN2}'`)
    await db.query('n3', `alter system set primary_slot_name = ''`)
    await db.query('n3', 'select pg_reload_conf()')
    await db.until('n2', 'select count(*) from pg_stat_replication', /1/)
    await bed.host('n2').stop(postgres.service)
    await quorate.perform('rejoin', 'n3')
    expect(await db.query('n3', 'select sender_host from pg_stat_wal_receiver')).toBe(bed.host('n1').address)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})

test
  .runIf(canRun(mariadb))
  .concurrent(
    'a delayed MariaDB replica follows a new primary with its data, and is rebuilt only with a waiver',
    { timeout: 240_000 },
    async ({ expect }) => {
      await using site = await deploy(mariadb, REPAIR_LAYOUT)
      const { bed, db, quorate } = site
      const n3 = db.endpoint('n3')
      const writer = await site.startWriter()
      await db.query('n1', 'CREATE TABLE shop.precious SELECT 4711 AS id')
      await db.until('n3', 'SELECT id FROM shop.precious', /4711/)
      await mariadb.delayReplica?.(db)
      await db.query('n1', 'DROP TABLE shop.precious; SET GLOBAL read_only = 1')
      await db.query('n2', `SELECT MASTER_GTID_WAIT('${await db.query('n1', 'SELECT @@gtid_binlog_pos')}')`)
      await bed.host('n1').stop(mariadb.service)
      await db.query('n2', 'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0')
      await confirm(site, db.endpoint('n2'))

      expect.soft(blockersOf((await quorate.plan('rejoin', n3, '--rebuild')).plan)).toEqual([INTENT])
      await quorate.perform('rejoin', n3)
      expect(await db.query('n3', 'SELECT id FROM shop.precious')).toBe('4711')
      expect((await db.query('n3', 'SHOW SLAVE STATUS')).split('\t')).toEqual(
        expect.arrayContaining([bed.host('n2').address, '3600']),
      )
      expect(await writer.finish()).toMatchObject({ lost: 0 })
    },
  )

test
  .runIf(canRun(patroni))
  .concurrent(
    'a delayed Patroni standby rejoins with its data, and is copied only with a waiver',
    { timeout: 300_000 },
    async ({ expect }) => {
      await using site = await deploy({ ...patroni, serviceOptions: FOLDERS }, REPAIR_LAYOUT)
      const { bed, db, quorate } = site
      const host = bed.host('n3')
      const writer = await site.startWriter()
      await db.query('n1', 'create table precious as select 4711')
      await db.until('n3', 'table precious', /4711/)
      const recovery = '"recovery_conf":{"recovery_min_apply_delay":"1h"}'
      await host.run(`sed -i 's|"bin_dir"|${recovery},&|' patroni.yml`)
      await host.run(
        `${process.execPath} --input-type=module`,
        `await fetch('http://${db.endpoint('n3')}/reload', { method: 'POST' })`,
      )
      await db.until('n3', 'select wait_event from pg_stat_activity', /RecoveryApplyDelay/)
      await db.query('n1', 'drop table precious')
      for (const argv of ['rejoin n3 --rebuild', 'reinitialize n3'])
        expect.soft(blockersOf((await quorate.plan(...argv.split(' '))).plan), argv).toContain(INTENT)

      await host.stop(patroni.service)
      await quorate.perform('rejoin', 'n3')
      expect(await db.query('n3', 'table precious')).toBe('4711')
      expect(await writer.finish()).toMatchObject({ lost: 0 })
    },
  )
