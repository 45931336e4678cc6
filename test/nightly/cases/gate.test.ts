/** Repairs and reboots on bad days and ordinary installations. Writers judge whether anything was harmed. */
import { describe, expect, it } from 'vitest'
import { canRun, CLUSTER, DATA, deploy, mariadb, mysql, PATIENCE_MS, postgres, type Site } from '../../bed'
import { asUser } from '../../bed/host'
import { expectWhole, leaveFree, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { serviceFlags } from '../../integration/engines/support/host-commands'
import { blockersOf } from '../../integration/engines/support/operations'
import { program } from '../../integration/engines/support/postgres'
import { until } from '../../integration/support/until'

const LAYOUT = { ...REPAIR_LAYOUT, isDeclared: false }
const OTHER = { port: 5433, stop: 'sudo -n /run/service stop other', start: 'sudo -n /run/service start other' }

/** Starts the primary of a second cluster on n2, on the volume of that standby. */
async function startOther({ bed, db }: Site): Promise<void> {
  const host = bed.host('n2')
  await host.run(`${asUser('postgres')} ${program('initdb')} -D other -A trust --no-sync --wal-segsize=1
    echo 'host all all all trust' >>other/pg_hba.conf`)
  const settings = [`port=${OTHER.port}`, 'listen_addresses=*', 'unix_socket_directories=/tmp', 'shared_buffers=8MB']
  await host.serve('other', [program('postgres'), '-D', `${DATA}/other`, ...settings.map((each) => `--${each}`)], {
    user: 'postgres',
    stopSignal: 'INT',
  })
  await db.until('n2', 'create table kept (id int); select 1', /1/, OTHER.port)
}

async function attachOther({ db, quorate }: Site): Promise<void> {
  const endpoint = db.endpoint('n2', OTHER.port)
  const service = { host: 'n2', stop: OTHER.stop, start: OTHER.start, pgdata: `${DATA}/other` }
  await quorate.succeed('cluster', 'attach', `postgres://postgres@${endpoint}/postgres`, 'other')
  await quorate.succeed('cluster', 'mode', 'other', 'operate')
  await quorate.succeed('cluster', 'service', 'other', endpoint, ...serviceFlags(service))
}

const writeToOther = ({ db }: Site) => db.query('n2', 'insert into kept values (1)', OTHER.port)

const setCommands = (site: Site, commands: object) =>
  site.quorate.succeed('cluster', 'service', CLUSTER, 'n2', ...serviceFlags({ ...site.serviceOf('n2'), ...commands }))

/** Resolves once a slow rebuild of n2 is copying. */
async function startCopy({ quorate }: Site) {
  const { id } = await quorate.readyPlan('rejoin', 'n2', '--rebuild', '--max-rate', '100K')
  const run = async () => (await quorate.call('operations.get', { id })).run
  await quorate.call('operations.apply', { id })
  await until('the copy', PATIENCE_MS, async () => ((await run())?.copied?.bytes ?? 0) > 0)
  return () => until('its end', PATIENCE_MS, async () => (await run())?.endedAtMs !== null && run())
}

describe.runIf(canRun(postgres)).concurrent('PostgreSQL', () => {
  it('neither rewinds nor stops a primary that only the console has lost', async () => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    await db.query('n3', 'select pg_promote()')
    const heal = await bed.drop('console', 'n1', { port: postgres.port })
    await until('n1 to be out of sight', PATIENCE_MS, async () => {
      const { moment } = await quorate.call('clusters.view', { clusterId: await quorate.clusterId() })
      return moment.observations.some(({ name, reachability }) => name === 'n1' && reachability === 'timeout')
    })
    const rejoin = await quorate.plan('rejoin', 'n1', '--accept-loss')
    expect([rejoin.code, rejoin.stdout]).toEqual([
      1,
      expect.stringContaining('n1 is still the replication source for n2'),
    ])
    expect((await quorate.plan('stop', 'n1')).code).toBe(1)
    await heal()
    await quorate.perform('rejoin', 'n3', '--rebuild')
    await expectWhole(site, { writer, lost: [] })
  })

  it('spares the primary of another cluster on the host', async () => {
    await using site = await deploy(postgres, LAYOUT)
    const { bed, quorate } = site
    await startOther(site)
    const reboot = () => quorate.cli('maintenance', 'start', 'n2', '--dry-run')
    expect(await reboot()).toMatchObject({ code: 1, stdout: expect.stringContaining('--waive servers-attached') })
    await attachOther(site)
    expect((await reboot()).stdout).not.toContain('--waive servers-attached')

    await setCommands(site, { stop: OTHER.stop, start: OTHER.start })
    for (const argv of ['rejoin n2 --rebuild', 'stop n2', 'restart n2'])
      expect(blockersOf((await quorate.plan(...argv.split(' '))).plan), argv).toEqual(['own-commands: not-met'])

    // No word of this command names the other cluster.
    bed.host('n2').write('/run/halt.sh', `${OTHER.stop}\n`)
    await setCommands(site, { stop: 'sh /run/halt.sh' })
    const { code, stdout } = await quorate.apply(await quorate.readyPlan('rejoin', 'n2', '--rebuild'))
    expect([code === 0, stdout]).toEqual([false, expect.stringMatching(/also stopped .* of other.*started again/)])
    await writeToOther(site)
  })

  it('leaves room on a volume that another primary shares', async () => {
    await using site = await deploy(postgres, LAYOUT)
    const { bed, db, quorate } = site
    const host = bed.host('n2')
    await startOther(site)
    await attachOther(site)
    const writer = await site.startWriter()
    const copyKb = Number(await db.query('n1', 'select sum(pg_database_size(oid))::int8 / 1024 from pg_database'))
    await leaveFree(host, Math.round(copyKb * 1.2))
    expect((await quorate.plan('rejoin', 'n2', '--rebuild')).code).toBe(1)

    await leaveFree(host, 400_000)
    const ended = await startCopy(site)
    await leaveFree(host, 16_000)
    expect((await ended())?.failure?.message.en).toMatch(/No space/)
    await writeToOther(site)
    expect(await host.run('ls pg.quorate; ps -e')).not.toMatch(/new-data|pg_basebackup/)
    await leaveFree(host, 400_000)
    await expectWhole(site, { writer, lost: [] })
  })

  it('ends a copy whose source is gone, and has the standby back for the failover', async () => {
    await using site = await deploy(postgres, { ...REPAIR_LAYOUT, settings: () => [`wal_receiver_timeout = '5s'`] })
    const { bed, db, quorate } = site
    const ended = await startCopy(site)
    await bed.drop('n1', ['n2', 'n3', 'app', 'console'])
    expect(await ended()).toMatchObject({
      state: 'rolled-back',
      failure: { message: { en: expect.stringContaining('source of the copy') } },
    })
    expect(bed.host('n2').runs('postgres')).toBe(true)
    await bed.host('n1').kill('postgres')
    await quorate.perform('failover', '--accept-loss', '--waive', 'old-primary-fenced')
    await db.until(await db.primary(), 'select count(*) from pg_stat_replication', /1/)
  })

  it('cancels a repair for a failover', async () => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    await bed.host('n2').stop('postgres')
    // It starts, and then waits to catch up for minutes.
    await bed.reject('n2', 'n1')
    const { id } = await quorate.readyPlan('start', 'n2')
    await quorate.call('operations.apply', { id })
    await db.until('n2', 'select 1', /1/)
    await bed.host('n1').kill('postgres')
    const plan = await quorate.readyPlan('failover', '--accept-loss')
    expect(JSON.stringify(plan.warnings)).toContain(`will cancel operation ${id}`)
    expect((await quorate.apply(plan)).code).toBe(0)
    const { run } = await quorate.call('operations.get', { id })
    expect(run).toMatchObject({
      steps: ['done', 'failed'],
      failure: { message: { en: expect.stringContaining('to allow a failover') } },
    })
  })

  it('keeps the source of a cascade, unless that is waived', async () => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    await db.query('n3', `alter system set primary_conninfo = 'host=${bed.host('n2').address} user=postgres'`)
    await db.query('n3', `alter system set primary_slot_name = ''`)
    await db.query('n3', 'select pg_reload_conf()')
    await db.until('n2', 'select count(*) from pg_stat_replication', /1/)
    for (const argv of ['stop n2', 'rejoin n2 --rebuild'])
      expect(blockersOf((await quorate.plan(...argv.split(' '))).plan), argv).toEqual(['replicas-keep-source: unknown'])
    expect((await quorate.cli('maintenance', 'start', 'n2', '--yes')).code).toBe(1)
    await performOnce(site, 'restart', 'n2')
    await performOnce(site, 'stop', 'n2', '--waive', 'replicas-keep-source')
  })
})

/** Only the replicas' option files have `read_only`. */
const USUAL = { ...REPAIR_LAYOUT, settings: (member: string) => (member === 'n1' ? ['read_only=0'] : []) }

describe.concurrent('"safe to reboot"', () => {
  it.runIf(canRun(mariadb))('is refused before the switchover if MariaDB would start writable', async () => {
    await using site = await deploy(mariadb, USUAL)
    const { code, stdout } = await site.quorate.cli('maintenance', 'start', 'n1', '--yes')
    expect([code, stdout]).toEqual([1, expect.stringContaining('would start writable')])
    expect(await site.db.primary()).toBe('n1')
    await site.quorate.succeed('maintenance', 'start', 'n2', '--yes')
  })

  it.runIf(canRun(mysql))('holds for MySQL, which persists its role', async () => {
    await using site = await deploy(mysql, USUAL)
    const host = site.bed.host('n1')
    const writer = await site.startWriter()
    await site.quorate.succeed('maintenance', 'start', 'n1', '--yes')
    await host.stop(mysql.service)
    await host.start(mysql.service)
    await site.quorate.succeed('maintenance', 'end', 'n1')
    expect(await site.db.claimants()).not.toContain('n1')
    await expectWhole(site, { writer, lost: [] })
  })
})
