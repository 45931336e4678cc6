import { describe, expect, it } from 'vitest'
import { canRun, deploy, PATIENCE_MS, postgres, type Site } from '../../bed'
import { loseWrites } from '../../bed/rejoin'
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
  openIncidents,
} from './remove-support'

const SLOTS = 'select slot_name from pg_replication_slots order by 1'
const SYNC_NAMES = 'show synchronous_standby_names'

async function setSyncNames({ db }: Site, member: string, value: string): Promise<void> {
  await db.query(member, `alter system set synchronous_standby_names = '${value}'`)
  await db.query(member, 'select pg_reload_conf()')
  await until('the reload', PATIENCE_MS, async () => (await db.query(member, SYNC_NAMES)) === value)
}

describe.runIf(canRun(postgres)).concurrent('retiring a PostgreSQL standby', () => {
  it('refuses a needed one, and retires a spare one through two kills of the console', async () => {
    await using site = await deploy(postgres, LAYOUT)
    const { db, bed, quorate } = site
    const writers = await site.startWriters()
    expect(await obstaclesOf(site, 'n1')).toEqual(['conditions-not-met'])
    for (const [value, obstacle] of [
      ['n3', 'conditions-not-met'],
      ['ANY 2 (n2, n3)', 'conditions-not-met'],
      ['ANY 2 (*)', 'writes-go-on'],
      ['FIRST 1 (n3, n9)', 'writes-go-on'],
    ] as const) {
      await setSyncNames(site, 'n1', value)
      expect(await obstaclesOf(site, 'n3'), value).toContain(obstacle)
    }
    await setSyncNames(site, 'n1', 'FIRST 1 (n3, n2)')
    await setSyncNames(site, 'n2', 'n3')
    await db.query('n1', `select pg_create_physical_replication_slot('n3_archive')`)

    const first = await readyRemoval(site, 'n3')
    expect(first.steps.find(({ id }) => !id.startsWith('maintenance.'))?.id).toMatch(/^routes\.drain/)
    const lastEdit = first.steps.findLast(({ id }) => id.startsWith('set-synchronous'))?.id ?? ''
    expect(await killAt(site, first, lastEdit, 'undo')).toMatchObject({ state: 'rolled-back' })
    await db.until('n1', SYNC_NAMES, /n3, n2/)
    await db.until('n2', SYNC_NAMES, /^n3$/)

    const run = await killAt(site, await readyRemoval(site, 'n3'), 'stop', 'continue')
    expect([run.state, run.failure]).toEqual(['done', null])
    expect(await db.query('n1', SLOTS)).toBe('n2\nn3_archive')
    expect([await db.query('n1', SYNC_NAMES), await db.query('n2', SYNC_NAMES)]).toEqual(['FIRST 1 (n2)', 'n1'])
    expect(bed.host('n3').runs('postgres')).toBe(false)
    await bed.host('n3').run('test -s pg/PG_VERSION')
    await expectSettled(site, 2)
    expect(await writers.finish()).toMatchObject({ routed: { lost: 0 }, direct: { lost: 0 } })
    expect(pagedRules(site)).toEqual([])

    await quorate.host.stop('quorate')
    for (const host of ['n2', 'n1'].map((name) => bed.host(name))) {
      await host.stop('postgres')
      await host.start('postgres')
    }
    await db.until('n1', `select application_name from pg_stat_replication where sync_state = 'sync'`, /^n2$/)
    await quorate.start()
    await expectSettled(site, 2)
  })

  it('refuses a cascade’s source, keeps the slot of a member that returns, and retires one whose host is gone', async () => {
    await using site = await deploy(postgres, { ...LAYOUT, isDeclared: false, hasRoute: false })
    const { db, bed, quorate } = site
    const writer = await site.startWriter()
    const follow = async (source: string, slot: string) => {
      await db.query('n3', `alter system set primary_conninfo = 'host=${bed.host(source).address} user=postgres'`)
      await db.query('n3', `alter system set primary_slot_name = '${slot}'`)
      await db.query('n3', 'select pg_reload_conf()')
      await db.until(source, 'select application_name from pg_stat_replication', /n3/)
    }
    await follow('n2', '')
    await untilRefused(site, 'n2', 'no-replica-stranded')
    await follow('n1', 'n3')

    quorate.atStep({ phase: 'after', stepId: 'stop' }, () => bed.host('n3').start('postgres'))
    expect(await applyPlan(site, await readyRemoval(site, 'n3'))).toMatchObject({ state: 'failed' })
    await db.until('n1', 'select active from pg_replication_slots', /^t\nt$/)
    await expectSettled(site, 3)

    await db.query('n1', `alter system set wal_sender_timeout = '5s'`)
    await db.query('n1', 'select pg_reload_conf()')
    await bed.drop('n3', ['n1', 'n2', 'console'])
    await bed.host('n3').kill('postgres')
    const offers = async () => /"wayOut":\{"code":"retire"/.test(JSON.stringify(await openIncidents(site)))
    await until('the offer', PATIENCE_MS, offers)
    expect(await obstaclesOf(site, 'n3')).toContain('writes-held-elsewhere')
    const run = await retire(site, 'n3', { acceptLoss: true })
    expect(run.plan.steps.map(({ id }) => id)).not.toContain('stop')
    expect(await db.query('n1', SLOTS)).toBe('n2')
    await expectSettled(site, 2)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  it('states the lost writes of a former primary, and needs no acceptance for a standby that is down', async () => {
    await using site = await deploy(postgres, { hasRoute: false })
    const loss = await loseWrites(site, () => site.quorate.perform('failover', '--accept-loss'))
    expect(await obstaclesOf(site, 'n1')).toEqual(['writes-held-elsewhere', 'loss-accepted'])
    const { plan } = await retire(site, 'n1', { acceptLoss: true })
    expect(plan.loss?.en).toMatch(/n1 holds \d/)
    const standby = loss.primary === 'n2' ? 'n3' : 'n2'
    await site.bed.host(standby).stop('postgres')
    expect((await retire(site, standby)).plan.loss).toBeNull()
    expect(await site.db.query(loss.primary, SLOTS)).toBe('')
    expect(await loss.writer.finish()).toMatchObject({ lost: loss.lost.length })
  })
})
