import { describe, test } from 'vitest'
import { canRun } from '../../bed'
import { PATIENCE_MS } from '../../bed/database'
import { patroni } from '../../bed/engines/patroni'
import { postgres, postgresWith } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { DATA } from '../../bed/host'
import { performOnce } from '../../bed/rejoin'
import { until } from '../../integration/support/until'
import type { Site } from '../../bed'
import {
  addition,
  apply,
  deployWithSpare,
  expectOrdinary,
  install,
  isListed,
  refusalOf,
  serviceCount,
} from './add-support'

/** Kills the console after a step, and starts it again. Resolves once the run has ended. */
async function killAfter(site: Site, stepId: string, argv = addition(site)): Promise<string> {
  const { quorate } = site
  quorate.atStep({ phase: 'after', stepId }, () => quorate.host.kill('quorate'))
  const { id, ended } = await apply(site, argv)
  await ended
  await quorate.start()
  return id
}

const stateOf = async ({ quorate }: Site, id: string) => (await quorate.call('operations.get', { id })).run?.state

describe.runIf(canRun(postgres))('postgres', () => {
  test('refuses what is not empty, undoes a killed run, and adds a standby', async ({ expect }) => {
    await using site = await deployWithSpare(postgres)
    const [{ db, bed, quorate }, n4] = [site, site.bed.host('n4')]
    const slots = () => db.query('n1', 'select count(*) from pg_replication_slots')
    await install(site, 'postgres')
    await db.query('n1', `alter system set listen_addresses = 'localhost,${bed.host('n1').address}'`)
    await bed.host('n1').stop('postgres')
    await bed.host('n1').start('postgres')
    await db.until('n1', `select count(*) from pg_stat_replication where state = 'streaming'`, /2/)
    const writer = await site.startWriter()

    await n4.run('install -d -o postgres pg pg/global; echo 12345678 >pg/global/pg_control')
    expect.soft(await refusalOf(site)).toContain('another PostgreSQL cluster')
    await n4.run('rm -r pg/global; chmod 0 pg')
    expect.soft(await refusalOf(site)).toContain('cannot be proved empty')
    await n4.run('chmod 700 pg')
    expect.soft(await refusalOf(site, ['add', '--address', 'n2'])).toContain('already a member')

    quorate.atStep({ phase: 'after', stepId: 'copy' }, () => n4.write('pg/mine', 'kept'))
    expect.soft((await (await apply(site)).ended).run).toMatchObject({ state: 'rolled-back' })
    expect([await n4.run('ls -A . pg | xargs'), await slots()]).toEqual(['.: pg pg: mine', '2'])
    await n4.run('rm pg/mine')

    const id = await killAfter(site, 'start')
    await quorate.cli('operations', 'undo', id)
    await until('the rollback', PATIENCE_MS, async () => (await stateOf(site, id)) === 'rolled-back')
    expect([await n4.run('ls -A pg'), await slots(), await isListed(site), await serviceCount(site)]).toEqual([
      '',
      '2',
      false,
      3,
    ])

    await quorate.succeed(
      'route',
      'add',
      'db',
      '--to',
      'replica',
      '--name',
      'reads',
      '--host',
      'app',
      '--listen',
      db.endpoint('app', 7001),
    )
    await performOnce(site, ...addition(site, '--name', 'n4'))
    await until('a route to n4', PATIENCE_MS, async () => (await quorate.routedTo('reads')).includes('n4'))
    expect(await db.query('n4', `select current_setting('cluster_name'), current_setting('primary_slot_name')`)).toBe(
      'n4\tn4',
    )
    await expectOrdinary(site, writer)
  })

  test('with its configuration elsewhere, a kill after any step can be undone or continued', async ({ expect }) => {
    await using site = await deployWithSpare(postgresWith({ isPackaged: true }))
    const [{ db, quorate }, n4] = [site, site.bed.host('n4')]
    await n4.run('mkdir -p /run/etc/pg')
    await install(site, 'postgres', ...['postgresql', 'pg_hba', 'pg_ident'].map((name) => `/run/etc/pg/${name}.conf`))
    const writer = await site.startWriter()
    for (const [name, line, reason] of [
      ['pg_hba', 'host all all all trust', 'pg_hba.conf'],
      ['postgresql', 'full_page_writes = off', 'full_page_writes'],
    ]) {
      const [file, right] = [`/run/etc/pg/${name}.conf`, n4.read(`/run/etc/pg/${name}.conf`)]
      n4.write(file, `${right}\n${line}\n`)
      expect.soft(await refusalOf(site)).toContain(reason)
      n4.write(file, right)
    }
    for (const stepId of ['create-slot', 'copy', 'configure']) {
      const id = await killAfter(site, stepId)
      await quorate.cli('operations', 'undo', id)
      await until(`the undo of ${stepId}`, PATIENCE_MS, async () => (await stateOf(site, id)) === 'rolled-back')
      const slots = await db.query('n1', 'select count(*) from pg_replication_slots')
      expect([await n4.run('find . -mindepth 1 ! -name pg'), slots]).toEqual(['', '2'])
    }
    const id = await killAfter(site, 'catch-up')
    await quorate.cli('operations', 'continue', id)
    await until('the end of the run', PATIENCE_MS, async () => (await stateOf(site, id)) === 'done')
    await expectOrdinary(site, writer)
  })
})

describe.runIf(canRun(patroni))('patroni', () => {
  const file = `${DATA}/patroni.yml`
  const engine = { ...patroni, serviceOptions: { configFile: file, logFiles: ['/run/services/patroni.log'] } }
  const withNewParent = (text: string): string => text.replace(`"${DATA}/pg"`, `"${DATA}/15/orders"`)

  test('checks the configuration, and adds a replica', async ({ expect }) => {
    await using site = await deployWithSpare(engine)
    const n4 = site.bed.host('n4')
    await install(site, 'postgres', file)
    const [writer, right] = [await site.startWriter(), n4.read(file)]
    for (const [wrong, reason] of [
      [right.replace('"n4"', '"n3"'), 'a name that no other has'],
      [right.replace('scope: "', 'scope: "x'), 'has the scope'],
      [`${right}namespace: other\n`, 'same-store'],
      [right.replace('local all all trust', 'host all all all trust'), 'pg_hba.conf'],
      [right.replaceAll('bed-sesame', 'wrong'), 'password authentication failed'],
    ] as const) {
      n4.write(file, wrong)
      expect.soft(await refusalOf(site)).toContain(reason)
    }
    n4.write(file, withNewParent(right))
    await performOnce(site, ...addition(site))
    await expectOrdinary(site, writer)
  })

  test('fails with the cause when every attempt fails, and leaves nothing', async ({ expect }) => {
    await using site = await deployWithSpare(engine)
    const n4 = site.bed.host('n4')
    await install(site, 'postgres', file)
    n4.write(file, withNewParent(n4.read(file)).replace('{"checkpoint":"fast"}', '{"checkpoint":"never"}'))
    const { run } = await (await apply(site)).ended
    expect(run).toMatchObject({ state: 'rolled-back', failure: { message: expect.stringContaining('never') } })
    expect([await isListed(site), n4.runs('patroni'), await n4.run('find . -mindepth 1 -type d')]).toEqual([
      false,
      false,
      '',
    ])
  }, 300_000)
})

describe.runIf(canRun(REPAIRABLE.sentinel)).each([REPAIRABLE.redis, REPAIRABLE.sentinel])('$name', (engine) => {
  test('refuses what is not empty, and adds a replica', async ({ expect }) => {
    await using site = await deployWithSpare(engine)
    const [{ db, quorate }, n4, file] = [site, site.bed.host('n4'), `${DATA}/redis-server.conf`]
    const start = () => n4.start('redis-server').then(() => db.until('n4', 'ping', /PONG/))
    await install(site, 'root', file)
    const own = n4.read(file).replace(/^(replicaof|masterauth) .*$/gm, '')
    n4.write(file, own)
    const writer = await site.startWriter()

    await start()
    await db.inSession('n4', {}, (query) => query('select 5').then(() => query('set mine 1')))
    expect.soft(await refusalOf(site)).toContain('Keys in its databases: 1')
    await n4.stop('redis-server')
    expect.soft(await refusalOf(site)).toContain('may hold data')
    await n4.run('rm -rf appendonlydir dump.rdb')
    expect.soft(await refusalOf(site, addition(site).with(2, `${n4.address}:6390`))).toContain('--config-file')

    await start()
    await db.query('n4', 'config set maxmemory 100kb')
    expect.soft(await refusalOf(site)).toContain('exceeds maxmemory')
    await db.query('n4', 'config set maxmemory 0')
    quorate.atStep({ phase: 'before', stepId: 'follow' }, () => db.query('n4', 'set late 1'))
    expect.soft((await (await apply(site)).ended).run).toMatchObject({ state: 'rolled-back' })
    expect([await db.query('n4', 'get late'), await db.query('n4', 'config get masterauth')]).toEqual([
      '1',
      'masterauth\n',
    ])
    await db.query('n4', 'flushall')

    if (engine.name === 'redis') {
      await n4.stop('redis-server')
      await n4.run('rm -r appendonlydir')
      await performOnce(site, ...addition(site))
    } else {
      const id = await killAfter(site, 'follow')
      await quorate.cli('operations', 'continue', id)
      await until('the end of the run', PATIENCE_MS, async () => (await stateOf(site, id)) === 'done')
    }
    expect(n4.read(file).slice(0, own.length)).toBe(own)
    await expectOrdinary(site, writer)
  })
})
