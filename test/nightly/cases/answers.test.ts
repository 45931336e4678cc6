/** The answer and its route, while the console's view is wrong or incomplete. */
import { describe, expect, test } from 'vitest'
import { canRun, deploy, PATIENCE_MS, postgres, ROUTE, sentinel, type Site } from '../../bed'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

const TIMEOUT_MS = 240_000

async function answerOf({ quorate, db }: Site, server = quorate): Promise<string> {
  const [cluster] = await server.call('clusters.list', {})
  const { endpoints, isStale } = await server.call('discovery.resolve', {
    clusterId: cluster?.id ?? '',
    role: 'primary',
  })
  const members = ['n1', 'n2', 'n3'].filter((each) => endpoints.some(({ address }) => address === db.endpoint(each)))
  return [...members, ...(isStale ? ['stale'] : [])].join(' ')
}

const untilAnswer = (site: Site, wanted: string, server = site.quorate) =>
  until(
    `the answer "${wanted}"`,
    PATIENCE_MS,
    async () => (await answerOf(site, server)) === wanted,
    () => answerOf(site, server),
  )

const untilAlert = ({ quorate }: Site, wanted: string) =>
  until(wanted, PATIENCE_MS, async () => (await quorate.alerts()).some(({ code }) => code === wanted))

async function writeOn(writer: Writer): Promise<void> {
  const count = writer.writes.length + 50
  await until('further writes', PATIENCE_MS, () => writer.writes.length >= count)
}

describe.skipIf(!canRun(postgres, sentinel)).concurrent('the answer', { timeout: TIMEOUT_MS }, () => {
  test('does not return to an abandoned timeline, also after a takeover and a restart', async () => {
    await using site = await deploy(postgres, { consoles: 2 })
    const { bed, quorate, consoles } = site
    for (const member of ['n3', 'n1']) await bed.host(member).stop(postgres.service)
    // A failover that reaches the host keeps its server from starting as a primary.
    const reconnect = await bed.reject('console', 'n1')
    const waivers = ['--accept-loss', '--waive', 'standbys-respond']
    const { plan } = await quorate.cli('plan', 'db', 'failover', ...waivers)
    const unknown = plan.conditions.flatMap(({ status, code }) => (status === 'unknown' ? ['--waive', code] : []))
    await quorate.apply(await quorate.readyPlan('failover', ...waivers, ...unknown))
    await untilAnswer(site, 'n2')
    await reconnect()
    for (const member of ['n1', 'n3']) await bed.host(member).start(postgres.service)
    await untilAlert(site, 'two-primaries')
    const writer = await site.startWriter(ROUTE.port)
    await bed.drop(['console', 'console2'], 'n2')
    await untilAnswer(site, 'n2 stale')
    await quorate.host.kill('quorate')
    await until(
      'the takeover',
      PATIENCE_MS,
      async () => (await consoles[1]?.call('system.status', {}))?.ha?.role === 'active',
    )
    await untilAnswer(site, 'n2 stale', consoles[1])
    await quorate.start()
    await untilAnswer(site, 'n2 stale')
    await writeOn(writer)
    await bed.heal()
    await untilAnswer(site, 'n2')
    await writer.stop()
    expect(writer.report(new Set(await site.db.keysOn('n2'))).lost).toBe(0)
  })

  test('moves to a stray primary only when it is confirmed, also on a read-only cluster', async () => {
    await using site = await deploy(postgres, { isDeclared: false })
    const { bed, db, quorate } = site
    await quorate.succeed('cluster', 'mode', 'db', 'read-only')
    await bed.reject('console', 'n1')
    await db.query('n2', 'SELECT pg_promote()')
    await untilAlert(site, 'primary-unconfirmed')
    expect(await quorate.routedTo()).toEqual(['n1'])
    expect((await quorate.cli('resolve', 'db', '--confirm', db.endpoint('n3'))).code).toBe(1)
    await quorate.succeed('function', 'add', 'veto', '--on', 'operation.before', '/bin/false')
    expect((await quorate.cli('resolve', 'db', '--confirm', db.endpoint('n2'))).run.state).toBe('rolled-back')
    expect(await answerOf(site)).toMatch(/^n1/)
    await quorate.succeed('function', 'remove', 'veto')
    await quorate.succeed('resolve', 'db', '--confirm', db.endpoint('n2'))
    await until('the route', PATIENCE_MS, async () => (await quorate.routedTo()).join() === 'n2')
    expect(await quorate.call('operations.list', {})).toMatchObject([
      { state: 'done', plan: { verb: 'confirm-primary' } },
      { state: 'rolled-back' },
    ])
    await quorate.host.kill('quorate')
    await bed.heal()
    expect((await quorate.succeed('resolve', 'db')).json).toMatchObject({ addresses: [db.endpoint('n2')] })
    await quorate.succeed('resolve', 'db', '--confirm', db.endpoint('n1'))
    expect((await quorate.succeed('resolve', 'db')).json).toMatchObject({ addresses: [db.endpoint('n1')] })
  })

  test('follows a failover by hand that the standbys have witnessed', async () => {
    await using site = await deploy(postgres, { hasRoute: false })
    const { bed, db } = site
    await bed.host('n1').stop(postgres.service)
    await untilAnswer(site, '')
    await db.query('n2', 'SELECT pg_promote()')
    await untilAlert(site, 'primary-unconfirmed')
    const source = `${await db.query('n3', 'SHOW primary_conninfo')} host=${bed.host('n2').address}`
    await db.query('n3', `ALTER SYSTEM SET primary_conninfo = $$${source}$$`)
    await db.query('n3', 'ALTER SYSTEM RESET primary_slot_name')
    await db.query('n3', 'SELECT pg_reload_conf()')
    await untilAnswer(site, 'n2')
  })

  test('does not follow a failover that the sentinels abort', async () => {
    await using site = await deploy(sentinel, { settings: (member) => (member === 'n3' ? ['replica-priority 0'] : []) })
    const { bed, db, quorate } = site
    const writers = await site.startWriters()
    await bed.host('n2').stop('redis-sentinel')
    // The promotion is a transaction, and its reply is the first packet to be lost.
    await bed.dropFromPayload('n2', ['n1', 'n3'], 'queued')
    await bed.host('n1').freeze('redis-server')
    const [cluster] = await quorate.call('clusters.list', {})
    await until('the console to see the promotion', PATIENCE_MS, async () => {
      const { excluded, endpoints } = await quorate.call('discovery.resolve', {
        clusterId: cluster?.id ?? '',
        role: 'primary',
      })
      const claimants = [...endpoints, ...excluded.filter(({ reason }) => reason.key === 'resolve.member.claims')]
      return claimants.some(({ address }) => address === db.endpoint('n2'))
    })
    // Only the promoting sentinel is cut off so far. The other would make n2 a replica again.
    await bed.drop('n2', ['n1', 'n3'])
    await bed.host('n1').thaw('redis-server')
    const logs = () => ['n1', 'n3'].map((host) => bed.host(host).log('redis-sentinel')).join()
    await until('the abort', PATIENCE_MS, () => logs().includes('-failover-abort-slave-timeout'), logs)
    await writeOn(writers.routed)
    expect((await writers.finish('n1')).routed.lost).toBe(0)
    await untilAnswer(site, 'n1')
    const refused = await quorate.cli('resolve', 'db', '--confirm', db.endpoint('n2'))
    expect(refused.stdout, bed.logs()).toContain('reports a primary other than')
  })

  test('is stale on the minority side, and follows the majority afterwards', async () => {
    await using site = await deploy(sentinel, { settings: (member) => (member === 'n2' ? ['replica-priority 0'] : []) })
    await site.bed.drop(['n1', 'console'], ['n2', 'n3'])
    await until('the promotion', PATIENCE_MS, async () =>
      (await site.db.query('n3', 'INFO replication')).includes('role:master'),
    )
    await untilAnswer(site, 'n1 stale')
    await site.bed.heal()
    await untilAnswer(site, 'n3')
  })
})
