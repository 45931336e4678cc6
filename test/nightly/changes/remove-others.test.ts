import { describe, expect, it } from 'vitest'
import {
  canRun,
  deploy,
  mariadb,
  MEMBERS,
  mysql,
  PATIENCE_MS,
  patroniWith,
  redis,
  sentinel,
  SENTINEL_PORT,
} from '../../bed'
import { SHORT_LEASE } from '../../bed/engines/patroni'
import { operatorGrantsOf } from '../../integration/engines/support/grants'
import { until } from '../../integration/support/until'
import {
  applyPlan,
  expectSettled,
  killAt,
  LAYOUT,
  obstaclesOf,
  pagedRules,
  readyRemoval,
  retire,
  untilRefused,
} from './remove-support'

const RESET_GRANT = operatorGrantsOf('redis', '').find((line) => line.includes('+sentinel|reset')) ?? ''
const WHOLE = { routed: { lost: 0 }, direct: { lost: 0 } }
const patroni = patroniWith({
  ...SHORT_LEASE,
  synchronous_mode: true,
  synchronous_mode_strict: true,
  slots: { n2: { type: 'physical' }, n3: { type: 'physical' }, archive: { type: 'physical' } },
})

describe.concurrent('retiring a replica', () => {
  it.runIf(canRun(patroni))(
    'Patroni: takes the synchronous standby and its permanent slot, but not the last',
    async () => {
      await using site = await deploy(patroni, LAYOUT)
      const { db, bed } = site
      const SYNCHRONOUS = `select application_name from pg_stat_replication where sync_state = 'sync'`
      await db.until('n1', SYNCHRONOUS, /n/)
      const writers = await site.startWriters()
      const retired = await db.query('n1', SYNCHRONOUS)
      const kept = retired === 'n2' ? 'n3' : 'n2'
      await retire(site, retired)
      expect(await db.query('n1', 'select slot_name from pg_replication_slots order by 1')).toBe(`archive\n${kept}`)
      expect(bed.host(retired).runs('patroni')).toBe(false)
      await expectSettled(site, 2)
      expect(await obstaclesOf(site, kept)).toContain('no-new-risk')
      expect(await writers.finish()).toMatchObject(WHOLE)
      expect(pagedRules(site)).toEqual([])
      await bed.host(kept).kill('patroni')
      await untilRefused(site, kept, 'patroni-runs')
    },
  )

  it.runIf(canRun(sentinel))('Sentinel: resets one at a time through a kill, and can still fail over', async () => {
    await using site = await deploy(sentinel, LAYOUT)
    const { db, bed } = site
    const [writers, member] = [await site.startWriters(), db.endpoint('n3')]
    expect(await obstaclesOf(site, db.endpoint('n3', SENTINEL_PORT))).toEqual(['bad-argument'])
    for (const each of MEMBERS) await db.query(each, RESET_GRANT, SENTINEL_PORT)
    const plan = await readyRemoval(site, member)
    const resets = plan.steps.filter(({ id }) => id.startsWith('reset-'))
    const run = await killAt(site, plan, resets[1]?.id ?? '', 'continue')
    expect([run.state, run.failure, resets.length]).toEqual(['done', null, 3])
    for (const each of MEMBERS)
      expect(await db.query(each, 'info sentinel', SENTINEL_PORT)).toMatch(/slaves=1,sentinels=3/)
    await expectSettled(site, 5)
    expect(await writers.finish()).toMatchObject(WHOLE)
    expect(pagedRules(site)).toEqual([])
    await bed.host('n1').kill('redis-server')
    await until('a failover', PATIENCE_MS, async () => (await db.claimants()).includes('n2'))
  })

  it.runIf(canRun(sentinel))(
    'Sentinel: needs the grant, and does without a host that is gone with its sentinel',
    async () => {
      await using site = await deploy(sentinel, { hasRoute: false })
      const { db, bed } = site
      const [writer, member] = [await site.startWriter(), db.endpoint('n3')]
      const denied = await applyPlan(site, await readyRemoval(site, member))
      expect([denied.state, denied.failure?.message.en]).toEqual([
        'rolled-back',
        expect.stringContaining('+sentinel|reset'),
      ])
      expect(bed.host('n3').runs('redis-server')).toBe(true)
      for (const each of MEMBERS) await db.query(each, RESET_GRANT, SENTINEL_PORT)
      await db.query('n1', 'config set repl-timeout 15')
      await bed.drop('n3', ['n1', 'n2', 'app', 'console'])
      const { results } = await retire(site, member, { acceptLoss: true })
      expect(JSON.stringify(results)).toContain(`cluster forget db ${db.endpoint('n3', SENTINEL_PORT)}`)
      await site.quorate.succeed('cluster', 'forget', 'db', db.endpoint('n3', SENTINEL_PORT))
      for (const each of ['n1', 'n2'])
        expect(await db.query(each, 'info sentinel', SENTINEL_PORT)).toMatch(/slaves=1,sentinels=2/)
      expect(await writer.finish('n1')).toMatchObject({ lost: 0 })
    },
  )

  it.runIf(canRun(patroni))('Patroni: waits for the lease of a host that is gone', async () => {
    await using site = await deploy(
      patroniWith({ ...SHORT_LEASE, postgresql: { parameters: { wal_sender_timeout: '10s' } } }),
    )
    const writers = await site.startWriters()
    await site.bed.drop('n3', ['n1', 'n2', 'store', 'console'])
    await retire(site, 'n3', { acceptLoss: true })
    expect(await site.db.query('n1', 'select slot_name from pg_replication_slots')).toBe('n2')
    await expectSettled(site, 2)
    expect(await writers.finish()).toMatchObject(WHOLE)
  })

  it.runIf(canRun(redis))('Redis: heeds min-replicas-to-write and a writable replica', async () => {
    await using site = await deploy(redis, LAYOUT)
    const { db } = site
    const [writers, member] = [await site.startWriters(), db.endpoint('n3')]
    await db.query('n1', 'acl setuser quorate +config|get')
    await db.query('n1', 'config set min-replicas-to-write 2')
    expect(await obstaclesOf(site, member)).toContain('writes-go-on')
    await db.query('n1', 'config set min-replicas-to-write 1')
    await db.query('n3', 'config set replica-read-only no')
    expect(await obstaclesOf(site, member)).toContain('writes-held-elsewhere')
    await db.query('n3', 'config set replica-read-only yes')
    await retire(site, member)
    await expectSettled(site, 2)
    expect(await writers.finish()).toMatchObject(WHOLE)
    expect(pagedRules(site)).toEqual([])
  })

  for (const engine of [mariadb, mysql])
    it.runIf(canRun(engine))(
      `${engine.name}: states an errant GTID, and keeps a semi-synchronous replica`,
      async () => {
        await using site = await deploy(engine, LAYOUT)
        const { db } = site
        const writers = await site.startWriters()
        await retire(site, db.endpoint('n3'))
        await expectSettled(site, 2)
        expect(pagedRules(site)).toEqual([])
        const last = db.endpoint('n2')
        if (engine === mariadb) {
          for (const statement of ['stop slave', 'set global rpl_semi_sync_slave_enabled = 1', 'start slave'])
            await db.query('n2', statement)
          await db.query('n1', 'set global rpl_semi_sync_master_enabled = 1')
          await untilRefused(site, last, 'no-new-risk')
        } else await db.query('n2', 'set global super_read_only = 0')
        expect(await writers.finish()).toMatchObject(WHOLE)
        await db.query('n2', 'create database errant')
        expect(await obstaclesOf(site, last)).toContain('writes-held-elsewhere')
      },
    )
})
