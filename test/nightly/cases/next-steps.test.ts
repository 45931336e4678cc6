/** Next steps that must not cost a write: a writer judges what is left after following them. */
import { describe, expect, test } from 'vitest'
import { formatInEnglish } from '#console/engines/messages'
import { canRun, CLUSTER, deploy, PATIENCE_MS, postgres, ROUTE, type Site } from '../../bed'
import { incidentsOf, STEP_MS, untilStep } from '../../bed/causes/steps'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { blockersOf } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'

const { mariadb, mysql, redis } = REPAIRABLE

async function expectCopyIsolated(site: Site): Promise<void> {
  const { member } = await untilStep(site, 'isolate-member')
  expect(site.db.namesOf('n3')).toContain(member?.name)
  const incidents = await incidentsOf(site)
  const alerts = await site.quorate.alerts()
  const texts = [...incidents.map(({ judgement }) => judgement.title), ...alerts.map(({ sentence }) => sentence)]
  expect(texts.map(formatInEnglish).join('\n')).not.toMatch(/Failover|replaced|left behind|stopped/)
  expect(incidents.flatMap(({ lostWrites = [] }) => lostWrites)).toEqual([])
}

describe.concurrent('the next step', { timeout: 240_000 }, () => {
  for (const [engine, promotion] of [
    [postgres, 'SELECT pg_promote()'],
    [mariadb, 'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0'],
    [mysql, 'STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = 0'],
    [redis, 'replicaof no one'],
  ] as const)
    test.runIf(canRun(engine))(`isolates a drill copy of ${engine.name}, and then rejoins it`, async () => {
      await using site = await deploy(engine)
      const { bed, db, quorate } = site
      const writer = await site.startWriter(ROUTE.port)
      await db.query('n3', promotion)
      await writer.untilWritten(100)
      await expectCopyIsolated(site)

      const heal = await bed.reject('console', 'n1', { port: engine.port })
      await until('n1 to be out of sight', PATIENCE_MS, async () =>
        (await quorate.alerts()).some(({ code }) => code === 'not-observed' || code === 'node-failed'),
      )
      await writer.untilWritten(100)
      await expectCopyIsolated(site)

      await heal()
      const isolation = () => untilStep(site, 'isolate-member')
      await until('the offer to rejoin the copy', STEP_MS, async () => (await isolation()).action.kind === 'operation')
      await quorate.readyPlan('rejoin', (await isolation()).member?.name ?? '')
      await bed.host('n3').stop(engine.service)
      const { member } = await untilStep(site, 'rejoin')
      await quorate.perform('rejoin', member?.name ?? '')
      await writer.stop()
      expect(writer.report(new Set(await db.keysOn('n1'))).lost).toBe(0)
    })

  test.runIf(canRun(redis))('keeps a Redis primary without persistence down, and promotes a replica', async () => {
    const cluster = { mode: 'read-only', members: {} }
    await using site = await deploy(redis, { hasRoute: false, cluster, settings: () => ['appendonly no', 'save ""'] })
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    await bed.reject('n2', 'n1', { port: redis.port })
    await writer.untilWritten(100)
    await writer.stop()
    await db.until('n3', `sismember written ${writer.writes.at(-1)?.key}`, /1/)
    await bed.host('n1').kill(redis.service)

    const { member, sentence } = await untilStep(site, 'promote-by-hand')
    expect(member?.name).toBe(db.endpoint('n3'))
    expect(formatInEnglish(sentence)).toContain(`Do not start ${db.endpoint('n1')}`)
    await db.query('n3', 'replicaof no one')
    await db.query('n2', `replicaof ${bed.host('n3').address} ${redis.port}`)
    await untilStep(site, 'rejoin-by-hand')
    expect((await quorate.succeed('resolve', CLUSTER)).json).toMatchObject({ addresses: [db.endpoint('n3')] })
    expect(writer.report(new Set(await db.keysOn('n3'))).lost).toBe(0)
  })

  test.runIf(canRun(redis))('fails a Redis primary over whose snapshot is behind, and then rejoins it', async () => {
    await using site = await deploy(redis, { settings: () => ['appendonly no', 'save 3600 1'] })
    const { bed, db, quorate } = site
    const writer = await site.startWriter(ROUTE.port)
    await db.query('n1', 'save')
    expect((await quorate.plan('failover', '--accept-loss')).code).not.toBe(0)
    await bed.reject('n2', 'n1', { port: redis.port })
    await writer.untilWritten(100)
    await bed.host('n1').kill(redis.service)
    const held = await db.keysOn('n3')

    await untilStep(site, 'failover')
    const behind = await quorate.plan('failover', '--accept-loss', '--to', db.endpoint('n2'))
    expect(blockersOf(behind.plan)).toEqual(['candidate-furthest: not-met'])
    await quorate.perform('failover', '--accept-loss')
    await writer.untilWriting()
    await untilStep(site, 'rejoin')
    await quorate.perform('rejoin', db.endpoint('n1'))
    for (const member of ['n1', 'n2', 'n3']) expect(await db.keysOn(member)).toEqual(expect.arrayContaining([...held]))
  })
})
