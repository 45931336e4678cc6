/** What the drivers read from the files of members that are dead or frozen. */
import { describe, expect, test } from 'vitest'
import { knownOr } from '#core/observation'
import { OPERATIONS as MARIADB } from '#console/engines/drivers/mariadb/operations'
import { OPERATIONS as MYSQL } from '#console/engines/drivers/mysql/operations'
import { OPERATIONS as PATRONI } from '#console/engines/drivers/patroni/operations'
import { OPERATIONS as POSTGRES } from '#console/engines/drivers/postgres/operations'
import { parseLsn } from '#console/engines/drivers/postgres/operations/repair/timelines'
import { OPERATIONS as REDIS } from '#console/engines/drivers/redis/operations'
import { canRun, deploy, PATIENCE_MS, postgres, type Site } from '../../bed'
import { MEMBERS } from '../../bed/engine'
import { patroniWith, SHORT_LEASE } from '../../bed/engines/patroni'
import { FOLDERS } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { filesOn } from '../../bed/files'
import { DATA } from '../../bed/host'
import { REPAIR_LAYOUT } from '../../bed/rejoin'
import { until } from '../../integration/support/until'

const { redis, sentinel, mariadb, mysql, mysqlGroup, galera } = REPAIRABLE
const WRITES = 30
const NO_LOSS = { n2: 'none', n3: 'none' }

/** Resolves once the writer has made further writes, and returns it. */
async function write(site: Site) {
  const writer = await site.startWriter()
  await until('further writes', PATIENCE_MS, () => writer.writes.length >= WRITES)
  return writer
}

/** Writes, and waits until the replicas have it all. Returns the number of keys. */
async function writeAndSettle(site: Site): Promise<number> {
  await (await write(site)).stop()
  const { length } = await site.db.keysOn('n1')
  for (const name of MEMBERS)
    await until('a replica with all writes', PATIENCE_MS, async () => (await site.db.keysOn(name)).length === length)
  return length
}

describe.runIf(canRun(postgres))('PostgreSQL', () => {
  test('the WAL ends where a server says, and an older or missing directory shows', async () => {
    await using site = await deploy(postgres, { ...REPAIR_LAYOUT, settings: () => ['autovacuum = off'] })
    const { bed, db } = site
    const { read, observations } = await filesOn(site, POSTGRES)
    const n1 = bed.host('n1')
    const lineage = knownOr((await observations())[0]!.groups[0]!.log.applied, null)?.lineage
    const replayed = async () => parseLsn(await db.query('n2', 'select pg_last_wal_replay_lsn()'))
    await n1.run(
      `${FOLDERS.binDir}/pg_basebackup -h 127.0.0.1 -U postgres -c fast -N -D older; chown -R postgres: older`,
    )

    for (const statement of [
      `select pg_logical_emit_message(false, 'pages', repeat('x', 100000))`,
      `select pg_logical_emit_message(false, 'segments', repeat('x', 2500000))`,
      'select pg_switch_wal()',
    ]) {
      await db.query('n1', statement)
      const flushed = await db.query('n1', statement.includes('switch') ? 'select pg_current_wal_lsn()' : statement)
      await db.until('n2', `select pg_last_wal_replay_lsn() >= '${flushed}'`, /t/)
      const thaw = await n1.freeze(postgres.service)
      const { n1: frozen } = await read(['n1'])
      expect(frozen, statement).toEqual({
        role: 'primary',
        end: { unit: 'bytes', notation: 'lsn', lineage, value: await replayed() },
        forks: [],
        epoch: { kind: 'pg-timeline', value: 1n },
      })
      await thaw()
    }

    const writer = await write(site)
    await n1.kill(postgres.service)
    await writer.stop()
    expect((await read(['n1']))['n1']?.end?.value).toBeGreaterThanOrEqual(await replayed())
    await n1.run('mv pg newer')
    expect(await read(['n1'])).toMatchObject({ n1: { data: 'nothing' } })
    await n1.run('mv older pg')
    expect((await read(['n1']))['n1']?.end?.value).toBeLessThan(await replayed())
    await n1.run('rm pg/pg_wal/0*')
    expect(await read(['n1'])).toEqual({ n1: { role: 'primary', why: expect.anything() } })
    await n1.run('rm -r pg; mv newer pg; install -d -m 700 locked; chown postgres locked; chmod 0 locked')
    for (const dataDir of [`${DATA}/locked`, `${DATA}/locked/pg`])
      expect(await read(['n1'], { files: { dataDir } })).toEqual({ n1: { failure: expect.anything() } })

    const fork = await replayed()
    await db.query('n2', 'select pg_promote()')
    await db.query('n2', `insert into written values ('promoted')`)
    for (const name of ['n2', 'n3']) await bed.host(name).kill(postgres.service)
    expect(await read(MEMBERS)).toMatchObject({
      n1: { role: 'primary', epoch: { value: 1n } },
      n2: { role: 'primary', epoch: { value: 2n }, forks: [{ lineage, value: fork }] },
      n3: { role: 'replica', end: { lineage } },
    })
  })

  const patroni = { ...patroniWith(SHORT_LEASE), serviceOptions: { configFile: `${DATA}/patroni.yml` } }
  test.runIf(canRun(patroni))('Patroni’s configuration names the directory', async () => {
    await using site = await deploy(patroni, REPAIR_LAYOUT)
    const { read, observations } = await filesOn(site, PATRONI)
    const writer = await write(site)
    const lineage = knownOr((await observations())[0]!.groups[0]!.log.applied, null)?.lineage
    for (const name of MEMBERS.toReversed()) await site.bed.host(name).kill()
    await writer.stop()
    const files = await read(MEMBERS)
    const replica = { role: 'replica', end: { lineage } }
    expect(files).toMatchObject({ n1: { role: 'primary', end: { lineage } }, n2: replica, n3: replica })
    expect(files['n1']?.end?.value).toBeGreaterThanOrEqual(files['n2']!.end!.value)
  })
})

describe.runIf(canRun(redis))('Redis', () => {
  test('an AOF is compared by its last commands', async () => {
    await using site = await deploy(redis, REPAIR_LAYOUT)
    const { bed, db } = site
    const { read, observations, idOf } = await filesOn(site, REDIS)
    const n1 = bed.host('n1')
    await n1.run('cp -a appendonlydir empty')
    await writeAndSettle(site)
    await db.query('n3', 'bgrewriteaof')
    await db.until('n3', 'info persistence', /aof_rewrite_in_progress:0/)
    const olderKeys = await writeAndSettle(site)
    await n1.run('cp -a appendonlydir older')
    const olderBytes = Number(/aof_current_size:(\d+)/.exec(await db.query('n1', 'info persistence'))?.[1])
    const writer = await write(site)
    const lastResponses = await until('a report of the later writes', PATIENCE_MS, async () => {
      const poll = (await observations()).find(({ nodeId }) => nodeId === idOf('n1'))
      return poll && Number(poll.persistence?.logBytes) > olderBytes && [poll]
    })
    const thaw = await n1.freeze(redis.service)
    // The last write may not have reached a replica.
    const whole = { role: 'primary', shortfalls: NO_LOSS, heldBy: expect.any(Array) }
    expect(await read(['n1'])).toEqual({ n1: { ...whole, data: 'unknown' } })
    await thaw()
    await n1.kill(redis.service)
    await writer.stop()
    expect(await read(['n1'], { lastResponses })).toEqual({ n1: { ...whole, data: 'all' } })

    const lacked = async (name: string, held: number) => ({
      count: (await db.keysOn(name)).length - held,
      unit: 'changes',
    })
    await n1.run('mv appendonlydir newer')
    expect(await read(['n1'])).toMatchObject({ n1: { data: 'nothing' } })
    await n1.run('mv empty appendonlydir')
    expect((await read(['n1']))['n1']?.shortfalls).toEqual({
      n2: await lacked('n2', 0),
      n3: { count: Number(await db.query('n3', 'dbsize')), unit: 'keys' },
    })
    await n1.run('rm -r appendonlydir; mv older appendonlydir')
    const shortfalls = { n2: await lacked('n2', olderKeys), n3: await lacked('n3', olderKeys) }
    expect(await read(['n1'])).toMatchObject({ n1: { data: 'unknown', shortfalls, heldBy: [idOf('n2'), idOf('n3')] } })
    expect(await read(['n1'], { lastResponses })).toMatchObject({ n1: { data: 'outdated', shortfalls } })

    const files = { dataDir: DATA }
    expect((await read(['n1'], { files }))['n1']?.shortfalls).toEqual(shortfalls)

    await n1.run('rm -r appendonlydir; mv newer appendonlydir')
    expect((await read(['n1'], { files }))['n1']?.shortfalls).toEqual({ n2: 'unknown', n3: 'unknown' })
    await n1.start(redis.service)
    await writeAndSettle(site)
    await db.query('n2', 'replicaof no one')
    await db.query('n2', 'config rewrite')
    for (const name of ['n1', 'n2']) await db.query(name, `set only-on ${name}`)
    for (const name of MEMBERS) await bed.host(name).kill(redis.service)
    expect(await read(MEMBERS)).toMatchObject({
      n1: { role: 'primary', shortfalls: { n2: 'diverged', n3: 'none' } },
      n2: { role: 'primary', shortfalls: { n1: 'diverged' } },
      n3: { role: 'replica' },
    })
  })

  test('a snapshot has a position unless its server still runs, and sentinels are left out', async () => {
    await using site = await deploy(sentinel, { ...REPAIR_LAYOUT, settings: () => ['appendonly no'] })
    const { bed, db } = site
    const { read, observations } = await filesOn(site, REDIS)
    await writeAndSettle(site)
    await db.query('n3', 'save')
    const lastResponses = await observations()
    const lineage = /master_replid:(\w+)/.exec(await db.query('n3', 'info replication'))?.[1]
    await bed.host('n3').freeze(sentinel.service)
    expect(await read(['n3'])).toEqual({ n3: { role: 'replica', data: 'unknown', why: expect.anything() } })
    for (const name of MEMBERS) await bed.host(name).kill()
    const files = await read(MEMBERS, { lastResponses })
    expect(Object.keys(files).sort()).toEqual(MEMBERS)
    expect(files['n3']).toMatchObject({ role: 'replica', data: 'snapshot', end: { lineage } })
  })
})

describe('the MySQL family', () => {
  const setups = [
    { engine: mariadb, operations: MARIADB, replicaRole: 'replica' },
    { engine: mysql, operations: MYSQL, replicaRole: undefined },
  ]
  test.for(setups.filter(({ engine }) => canRun(engine)))('$engine.name is compared by GTIDs', async (setup) => {
    const { engine, operations, replicaRole } = setup
    await using site = await deploy(engine, REPAIR_LAYOUT)
    const { bed, db } = site
    const { read, observations, idOf } = await filesOn(site, operations)
    const n1 = bed.host('n1')
    const olderKeys = await writeAndSettle(site)
    const thaw = await n1.freeze(engine.service)
    const frozen = await read(['n1'])
    const polled = (await observations()).find(({ nodeId }) => nodeId === idOf('n2'))?.groups[0]?.log.applied
    expect(frozen).toEqual({ n1: { role: 'primary', end: polled, shortfalls: NO_LOSS } })
    await n1.run('cp -a db older')
    await thaw()
    // An errant transaction.
    await db.query('n3', `SET GLOBAL read_only = 0; CREATE DATABASE errant; SET GLOBAL read_only = 1`)
    await writeAndSettle(site)
    const writer = await write(site)
    await n1.kill(engine.service)
    await writer.stop()
    expect((await read(['n1']))['n1']?.shortfalls).toEqual(NO_LOSS)

    await n1.run('mv db newer; mkdir db')
    expect(await read(['n1'])).toMatchObject({ n1: { data: 'nothing' } })
    await n1.run('rmdir db; mv older db')
    const older = await read(['n1'])
    const count = (await db.keysOn('n2')).length - olderKeys
    expect(older['n1']?.shortfalls?.['n2']).toEqual({ count, unit: 'entries' })

    await n1.run('rm -r db; mv newer db')
    await db.query('n2', `STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = 0; CREATE DATABASE promoted`)
    for (const name of ['n2', 'n3']) await bed.host(name).kill(engine.service)
    const files = await read(MEMBERS)
    expect(MEMBERS.map((name) => files[name]?.role)).toEqual(['primary', 'primary', replicaRole])
    expect([{ count: 1, unit: 'entries' }, 'diverged']).toContainEqual(files['n1']?.shortfalls?.['n2'])
    const unconfigured = await read(MEMBERS, {
      files: { ...engine.serviceOptions, configFile: undefined, dataDir: `${DATA}/db` },
    })
    expect(unconfigured['n2']).toMatchObject({ role: 'primary', end: files['n2']?.end })
  })

  test.runIf(canRun(mysqlGroup))('a member of a replication group has no role', async () => {
    await using site = await deploy(mysqlGroup, REPAIR_LAYOUT)
    const { read } = await filesOn(site, MYSQL)
    await writeAndSettle(site)
    for (const name of MEMBERS) await site.bed.host(name).kill()
    expect((await read(MEMBERS))['n1']).toEqual({ end: expect.anything(), shortfalls: NO_LOSS })
  })

  test.runIf(canRun(galera))('Galera has a position only after a clean stop', async () => {
    await using site = await deploy(galera, REPAIR_LAYOUT)
    const { bed } = site
    const { read } = await filesOn(site, MARIADB)
    await bed.host('n3').stop(galera.service)
    await (await write(site)).stop()
    const behind = { count: expect.any(Number), unit: 'entries' }
    expect(await read(['n3'])).toEqual({ n3: { end: expect.anything(), shortfalls: { n1: behind, n2: behind } } })
    await bed.host('n2').stop(galera.service)
    await bed.host('n1').kill(galera.service)
    expect(await read(MEMBERS)).toEqual({
      n1: { why: expect.anything() },
      n2: { end: expect.anything(), shortfalls: { n1: 'unknown', n3: 'none' } },
      n3: { end: expect.anything(), shortfalls: { n1: 'unknown', n2: behind } },
    })
  })
})
