/** Who leads next after the primary has failed: the incident's steps are followed, and a writer judges the loss. */
import { describe, expect, test } from 'vitest'
import type { NextStep } from '#contract/judgement'
import { formatInEnglish } from '#console/engines/messages'
import { canRun, deploy, PATIENCE_MS, postgres, type Site } from '../../bed'
import { hostOf, operate, untilStep } from '../../bed/causes/steps'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { SENTINEL_PORT } from '../../bed/engines/sentinel'
import { expectWhole, performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

const { redis, sentinel } = REPAIRABLE
const WRITES = 50
const LOSS = ['loss-accepted: not-met', 'starts-with-data: not-met']
const READING = ['await-logs', 'await-files']

const textOf = ({ sentence }: NextStep): string => formatInEnglish(sentence)

/** The first step once the logs and files are read. */
const firstStep = (site: Site): Promise<NextStep> => untilStep(site, ({ code }) => !READING.includes(code))

/** Applies the step's operation. Only a failover needs a word from the operator, whatever it loses. */
async function follow(site: Site, step: NextStep, code: string, member?: string): Promise<void> {
  expect(step, textOf(step)).toMatchObject({ code, action: { kind: 'operation' } })
  if (member) expect((await hostOf(site, step)).name, textOf(step)).toBe(member)
  if (code === 'failover') await performOnce(site, code, '--accept-loss')
  else expect(await operate(site, step)).toBeNull()
}

/** Stops the writer, and waits until `member` has all of its writes. */
async function settle({ db }: Site, writer: Writer, member: string): Promise<void> {
  await writer.stop()
  await until('all writes', PATIENCE_MS, async () => writer.report(new Set(await db.keysOn(member))).lost === 0)
}

const lostOnPrimary = async ({ db }: Site, writer: Writer): Promise<number> =>
  writer.report(new Set(await db.keysOn(await db.primary()))).lost

/** Promotes n2, and points n3 at it. Returns a writer whose first writes have reached both. */
async function promoteByHand(site: Site): Promise<Writer> {
  const { bed, db } = site
  await db.query('n2', `select pg_promote(), pg_create_physical_replication_slot('n3', true)`)
  await db.query('n3', `alter system set primary_conninfo = 'host=${bed.host('n2').address} user=postgres'`)
  await db.query('n3', 'select pg_reload_conf()')
  const writer = await site.startWriter()
  await writer.untilWritten(WRITES)
  await db.until('n3', `select count(*) from written where id = '${writer.writes.at(-1)?.key}'`, /1/)
  return writer
}

describe.runIf(canRun(postgres)).concurrent('PostgreSQL', { timeout: 240_000 }, () => {
  test('a first attach does not revive a replaced primary', async () => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { bed, quorate } = site
    const earlier = await site.startWriter()
    await quorate.host.stop('quorate')
    await settle(site, earlier, 'n2')
    await bed.host('n1').freeze(postgres.service)
    const later = await promoteByHand(site)
    await quorate.attachAfresh(() => bed.host('n2').kill(postgres.service))

    await follow(site, await firstStep(site), 'start', 'n2')
    expect(await later.finish()).toMatchObject({ lost: 0 })
    expect(await lostOnPrimary(site, earlier)).toBe(0)
  })

  test('a first attach to a cluster that is down starts the last primary without a waiver', async () => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { bed, quorate } = site
    await quorate.host.stop('quorate')
    await bed.host('n1').kill(postgres.service)
    const writer = await promoteByHand(site)
    await writer.stop()
    await quorate.attachAfresh(() => Promise.all(['n2', 'n3'].map((name) => bed.host(name).kill(postgres.service))))

    const step = await untilStep(site, ({ action }) => action.kind === 'operation')
    await follow(site, step, 'restore-members', 'n2')
    expect(await lostOnPrimary(site, writer)).toBe(0)
  })

  test('a primary whose data directory is gone is failed over', async () => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const writer = await site.startWriter()
    await settle(site, writer, 'n2')
    await site.bed.host('n1').kill(postgres.service)
    await site.bed.host('n1').run('rm -r pg')
    await follow(site, await untilStep(site, 'failover'), 'failover')
    expect(await lostOnPrimary(site, writer)).toBe(0)
  })

  test('once the last primary is declared lost, the next best leads, and its plan states the loss', async () => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const earlier = await site.startWriter()
    await settle(site, earlier, 'n2')
    await bed.host('n1').kill(postgres.service)
    const later = await promoteByHand(site)
    await settle(site, later, 'n3')
    await bed.host('n3').kill(postgres.service)
    const last = await site.startWriter()
    await last.untilWritten(WRITES)
    await last.stop()
    await bed.host('n2').kill(postgres.service)
    bed.host('n2').write('/run/service', '#!/bin/sh\nexit 1\n')

    expect(blockersOf((await quorate.plan('start', 'n1')).plan)).toEqual(expect.arrayContaining(LOSS))
    const start = await untilStep(site, ({ code, member }) => code === 'start' && member?.name === 'n2')
    expect(await operate(site, start)).not.toBeNull()
    await follow(site, start.wayOut!, 'declare-lost', 'n2')

    await follow(
      site,
      await untilStep(site, ({ code, member }) => code === 'start' && member?.name !== 'n2'),
      'start',
      'n3',
    )
    const failover = await untilStep(site, 'failover')
    const { plan } = await quorate.plan('failover')
    expect(plan?.loss).toMatch(/at least [\d.]+ KiB of WAL/)
    await follow(site, failover, 'failover')
    expect(await db.primary()).toBe('n3')
    for (const writer of [earlier, later]) expect(await lostOnPrimary(site, writer)).toBe(0)
    expect(await lostOnPrimary(site, last)).toBe(last.writes.length)
  })
})

describe.runIf(canRun(redis)).concurrent('Redis', { timeout: 240_000 }, () => {
  test('a first attach fails a primary with an older AOF over', async () => {
    await using site = await deploy(redis, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    const n1 = bed.host('n1')
    const writer = await site.startWriter()
    await n1.run('cp -a appendonlydir older')
    await writer.untilWritten(WRITES)
    await settle(site, writer, 'n2')
    await quorate.attachAfresh(async () => {
      await n1.kill(redis.service)
      await n1.run('rm -r appendonlydir; mv older appendonlydir')
    })
    const step = await firstStep(site)
    const refused = await quorate.plan('start', db.endpoint('n1'))
    expect(blockersOf(refused.plan).sort()).toEqual(LOSS)
    expect(outputOf(refused)).toMatch(/discarding (at least )?\d/)
    await follow(site, step, 'failover')
    expect(await lostOnPrimary(site, writer)).toBe(0)
  })

  test('a first attach starts a primary with a current AOF without a waiver', async () => {
    await using site = await deploy(redis, REPAIR_LAYOUT)
    const writer = await site.startWriter()
    await writer.untilWritten(WRITES)
    await site.quorate.attachAfresh(() => site.bed.host('n1').kill(redis.service))
    await follow(site, await firstStep(site), 'start', 'n1')
    await expectWhole(site, { writer, lost: [] })
  })

  test('the primary of an earlier incident leads again once all others are declared lost', async () => {
    await using site = await deploy(redis, REPAIR_LAYOUT)
    const { bed, db } = site
    const earlier = await site.startWriter()
    await earlier.untilWritten(WRITES)
    await settle(site, earlier, 'n2')
    await bed.host('n1').kill(redis.service)
    await untilStep(site, 'start')
    await performOnce(site, 'failover', '--accept-loss')
    const later = await site.startWriter()
    await later.untilWritten(WRITES)
    await later.stop()
    for (const name of ['n2', 'n3']) await bed.host(name).kill(redis.service)
    await untilStep(site, ({ wayOut }) => wayOut !== undefined)
    for (const name of ['n2', 'n3']) await performOnce(site, 'declare-lost', db.endpoint(name))

    const start = await untilStep(site, ({ code, member }) => code === 'start' && member?.name === db.endpoint('n1'))
    expect(start.precautions).toContain('forfeit')
    await performOnce(site, 'start', db.endpoint('n1'), '--accept-loss')
    await follow(site, await untilStep(site, 'confirm-primary'), 'confirm-primary', 'n1')
    expect(await lostOnPrimary(site, earlier)).toBe(0)
  })

  for (const { access, cluster, waivers } of [
    { access: 'with', cluster: {}, waivers: [] },
    { access: 'without', cluster: { members: {} }, waivers: ['--waive', 'old-primary-fenced'] },
  ])
    test(`the warning against a start outlasts a restart of a console ${access} host access`, async () => {
      await using site = await deploy(redis, { ...REPAIR_LAYOUT, cluster, settings: () => ['appendonly no'] })
      const { bed, db, quorate } = site
      const writer = await site.startWriter()
      await writer.untilWritten(WRITES)
      await settle(site, writer, 'n2')
      await bed.host('n1').kill(redis.service)
      const before = await untilStep(site, 'failover')
      expect(textOf(before)).toContain(`Do not start ${db.endpoint('n1')}`)

      await quorate.host.stop('quorate')
      await quorate.start()
      expect((await quorate.plan('start', db.endpoint('n1'))).code).toBe(1)
      expect(await firstStep(site)).toEqual(before)
      await performOnce(site, 'failover', '--accept-loss', ...waivers)
      expect(await lostOnPrimary(site, writer)).toBe(0)
    })

  test.for(['watching', 'newly attached'])('a %s console awaits no failover from too few sentinels', async (mode) => {
    await using site = await deploy(sentinel, REPAIR_LAYOUT)
    const { bed, db, quorate } = site
    // Sentinels that were shut down for good still count towards the majority.
    const retired = [1, 2].map(
      (n) => `sentinel known-sentinel shop ${db.endpoint('app', SENTINEL_PORT + n)} ${String(n).repeat(40)}\n`,
    )
    for (const host of db.hosts) {
      await host.stop('redis-sentinel')
      await host.run('cat >>redis-sentinel.conf', retired.join('').replaceAll(':', ' '))
      await host.start('redis-sentinel')
      await db.until(host.name, 'info sentinel', /sentinels=5/, SENTINEL_PORT)
    }
    const writer = await site.startWriter()
    await writer.untilWritten(WRITES)
    const fail = async () => Promise.all([sentinel.service, 'redis-sentinel'].map((each) => bed.host('n1').kill(each)))
    await (mode === 'watching' ? fail() : quorate.attachAfresh(fail))

    const step = await untilStep(site, ({ code }) => code === 'start' || code === 'await-failover')
    await follow(site, step, 'start', 'n1')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})
