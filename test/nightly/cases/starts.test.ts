/** Starts that would discard writes, or undo what an operator has set. */
import { describe, test } from 'vitest'
import { canRun, DATA, deploy, PATIENCE_MS, postgres, type Site } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { REPAIR_LAYOUT } from '../../bed/rejoin'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'

const { redis, mariadb } = REPAIRABLE
const LOSS = ['loss-accepted: not-met', 'starts-with-data: not-met']
const INTENT = ['keeps-intent: unknown']

const blockers = async ({ quorate }: Site, ...argv: string[]) => blockersOf((await quorate.plan(...argv)).plan).sort()

describe.runIf(canRun(redis)).concurrent('Redis', () => {
  test('a primary with an AOF starts without a waiver, unless the AOF is gone', async ({ expect }) => {
    await using site = await deploy(redis, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const host = bed.host('n1')
    const writer = await site.startWriter()
    await host.kill(redis.service)
    await host.run('mv appendonlydir elsewhere')
    expect(await blockers(site, 'start', db.endpoint('n1'))).toEqual(LOSS)
    await host.run('mv elsewhere appendonlydir')
    await quorate.perform('start', db.endpoint('n1'))

    await db.query('n3', 'config set replica-priority 0')
    expect.soft(await blockers(site, 'restart', db.endpoint('n3'))).toEqual(INTENT)
    await db.query('n3', 'config rewrite')
    await quorate.perform('restart', '--all')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('a primary with an old snapshot starts only once the loss is accepted', async ({ expect }) => {
    await using site = await deploy(redis, { ...REPAIR_LAYOUT, settings: () => ['appendonly no', 'save 3600 1'] })
    const { bed, db, quorate } = site
    const n1 = db.endpoint('n1')
    const writer = await site.startWriter()
    // A clean shutdown saves.
    await bed.host('n1').stop(redis.service)
    await quorate.perform('start', n1)
    await db.query('n1', 'save')
    const count = writer.writes.length + 50
    await until('writes after the snapshot', PATIENCE_MS, () => writer.writes.length >= count)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
    await bed.host('n1').kill(redis.service)

    const refused = await quorate.plan('start', n1, '--waive', 'starts-with-data')
    expect(blockersOf(refused.plan).sort()).toEqual(LOSS)
    expect.soft(refused.plan).toMatchObject({ risk: 'can-lose-data' })
    expect.soft(outputOf(refused)).toMatch(/discarding (at least )?\d[^]*failover --to/)
    expect.soft(await blockers(site, 'restart', n1)).toEqual(LOSS)
    await quorate.perform('start', n1, '--accept-loss')
    await until('the loss to reach n2', PATIENCE_MS, async () => writer.report(new Set(await db.keysOn('n2'))).lost > 0)
  })
})

test.concurrent.for([postgres, mariadb].filter((each) => canRun(each)))(
  'a primary of $name that was restored from an older copy does not start unasked',
  async (engine, { expect }) => {
    await using site = await deploy(engine, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const host = bed.host('n1')
    const directory = await db.query('n1', engine === postgres ? 'show data_directory' : 'SELECT @@datadir')
    const writer = await site.startWriter()
    await host.kill(engine.service)
    await host.run(`cp -a ${directory} /run/older`)
    await quorate.perform('start', db.endpoint('n1'))
    // Its option file makes every server start read-only.
    if (engine === mariadb) await db.query('n1', 'SET GLOBAL read_only = 0')
    await writer.untilWriting()
    expect(await writer.finish()).toMatchObject({ lost: 0 })
    const { length } = await db.keysOn('n1')
    await until('a replica with all writes', PATIENCE_MS, async () => (await db.keysOn('n2')).length >= length)
    await host.stop(engine.service)
    expect.soft(await blockers(site, 'start', db.endpoint('n1'))).toEqual([])
    await host.run(`mv ${directory} /run/newer && mv /run/older ${directory}`)
    expect(await blockers(site, 'start', db.endpoint('n1'))).toEqual(LOSS)
  },
)

test
  .runIf(canRun(postgres))
  .concurrent(
    'a failed primary starts beside a stopped standby, unless that may have been promoted',
    async ({ expect }) => {
      await using site = await deploy(postgres, REPAIR_LAYOUT)
      await site.quorate.perform('stop', 'n3')
      await site.bed.host('n1').stop(postgres.service)
      expect(await blockers(site, 'start', 'n1')).toEqual([])
      await site.bed.host('n3').run('rm pg/standby.signal')
      expect(await blockers(site, 'start', 'n1')).toEqual(['starts-with-data: unknown'])
    },
  )

describe.concurrent('a pause', () => {
  test.runIf(canRun(postgres))('of WAL replay ends only with a waiver', async ({ expect }) => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { db, quorate } = site
    const writer = await site.startWriter()
    await db.query('n1', 'create table precious as select 4711')
    await db.until('n3', 'table precious', /4711/)
    await db.query('n3', 'select pg_wal_replay_pause()')
    await db.query('n1', 'drop table precious')

    for (const argv of ['restart n3', 'restart --all', 'stop n3', 'rejoin n3 --rebuild'])
      expect.soft(await blockers(site, ...argv.split(' ')), argv).toContain(INTENT[0])
    const reboot = await quorate.cli('maintenance', 'start', 'n3', '--dry-run')
    expect.soft(outputOf(reboot)).toContain('was paused with pg_wal_replay_pause()')
    await quorate.perform('switchover', '--to', 'n2')
    expect(await db.query('n3', 'table precious')).toBe('4711')
    await quorate.perform('restart', 'n3', '--waive', 'keeps-intent')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test.runIf(canRun(mariadb))('of the SQL thread is named, as is a filter set at run time', async ({ expect }) => {
    await using site = await deploy(mariadb, REPAIR_LAYOUT)
    const { bed, db } = site
    const n3 = db.endpoint('n3')
    await db.query('n3', 'STOP SLAVE SQL_THREAD')
    for (const verb of ['restart', 'rejoin']) expect.soft(await blockers(site, verb, n3), verb).toEqual(INTENT)
    await db.query('n3', "STOP SLAVE; SET GLOBAL replicate_ignore_db = 'audit'; START SLAVE")
    expect.soft(await blockers(site, 'restart', n3)).toEqual(INTENT)
    await bed.host('n3').run(String.raw`printf '\n[mysqld]\nreplicate-ignore-db=audit\n' >>my.cnf`)
    expect(await blockers(site, 'restart', n3)).toEqual([])
  })
})

describe.concurrent('a member that would bootstrap a second cluster is not restarted', () => {
  test.runIf(canRun(REPAIRABLE.galera))('Galera', async ({ expect }) => {
    await using site = await deploy(REPAIRABLE.galera, REPAIR_LAYOUT)
    // The bed also makes n1 writable only at run time.
    expect(await blockers(site, 'restart', '--all')).toEqual([...INTENT, ...LOSS])
    expect(await blockers(site, 'restart', 'n2')).toEqual([])
    await site.db.query('n2', 'SET GLOBAL wsrep_desync = ON')
    expect(await blockers(site, 'restart', 'n2')).toEqual(INTENT)
  })

  test.runIf(canRun(REPAIRABLE.galera))('Galera, once it has stopped', async ({ expect }) => {
    await using site = await deploy(REPAIRABLE.galera, REPAIR_LAYOUT)
    const host = site.bed.host('n3')
    const writer = await site.startWriter()
    await host.stop(REPAIRABLE.galera.service)
    const options = host.read('my.cnf')
    host.write('my.cnf', `${options}\nwsrep-new-cluster\n`)
    expect.soft(outputOf(await site.quorate.plan('start', 'n3'))).toContain('wsrep_new_cluster')
    host.write('my.cnf', `${options}\n!include relative.cnf\n`)
    expect.soft(await blockers(site, 'start', 'n3')).toContain('starts-with-data: unknown')
    host.write('my.cnf', options)
    await site.quorate.perform('start', 'n3')
    expect(await writer.finish('n3')).toMatchObject({ lost: 0 })
  })

  const configFile = `${DATA}/etcd.yaml`
  const etcd = { ...REPAIRABLE.etcd, serviceOptions: { ...REPAIRABLE.etcd.serviceOptions, configFile } }
  test.runIf(canRun(etcd))('etcd', async ({ expect }) => {
    await using site = await deploy(etcd, REPAIR_LAYOUT)
    await site.bed.host('n1').run(`echo 'force-new-cluster: true' >${configFile}`)
    await site.bed.host('n2').run(`echo 'force-new-cluster: false' >${configFile}`)
    expect(await blockers(site, 'restart', 'n1')).toEqual(LOSS)
    expect(await blockers(site, 'restart', 'n2')).toEqual([])
  })
})
