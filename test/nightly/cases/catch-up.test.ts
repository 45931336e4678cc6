/** A failover while no console runs. A writer measures what the reconstructed incident must bound. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { test, type ExpectStatic } from 'vitest'
import type { Incident } from '#contract/incidents'
import { Bed, canRun, DATA, MEMBERS, mongodb, PATIENCE_MS, patroni, postgres, redis, type Engine } from '../../bed'
import { declareWithLogs, prepare } from '../../bed/causes/prepare'
import { FOLDERS, STREAMING } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { pagesOf } from '../../bed/pages'
import { loseWrites } from '../../bed/rejoin'
import { Site } from '../../bed/site'
import type { WriteReport } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

const COMMIT_BYTES_MIN = 100
/** A shorter pause is no gap. */
const SLEEP_MS = 25_000
const RESULTS = 'test-results/catch-up'

interface Row {
  readonly name: string
  readonly engine: Engine
  /** For an engine that does not fail over by itself. */
  readonly promote?: (site: Site) => Promise<unknown>
  /** Its writer waits for a majority. */
  readonly losesNothing?: true
  /** The former primary's files give the number of lost transactions. */
  readonly isCounted?: boolean
  /** The former primary is started, and discards its writes, before the console returns. */
  readonly rejoins?: true
}

const managed = { ...patroni, serviceOptions: FOLDERS }
const ROWS: readonly Row[] = [
  { name: 'patroni', engine: managed, isCounted: true },
  { name: 'patroni-rewound', engine: managed, rejoins: true },
  { name: 'postgres', engine: postgres, isCounted: true, promote: ({ db }) => db.query('n2', 'select pg_promote()') },
  { name: 'sentinel', engine: REPAIRABLE.sentinel },
  {
    name: 'mariadb',
    engine: { ...REPAIRABLE.mariadb, serviceOptions: { ...REPAIRABLE.mariadb.serviceOptions, dataDir: `${DATA}/db` } },
    isCounted: true,
    promote: async ({ db, bed }) => {
      // n3 was cut off last, so it holds the most.
      await db.query('n3', 'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0')
      await db.query('n2', `STOP SLAVE; CHANGE MASTER TO MASTER_HOST = '${bed.host('n3').address}'; START SLAVE`)
    },
  },
  { name: 'mongodb', engine: mongodb, losesNothing: true },
  { name: 'etcd', engine: REPAIRABLE.etcd, losesNothing: true },
]

async function failOver(site: Site, { engine, promote, losesNothing }: Row): Promise<WriteReport> {
  if (!losesNothing) return (await loseWrites(site, promote && (() => promote(site)))).writer.finish()
  const writer = await site.startWriter()
  await site.bed.host(await site.db.primary()).kill(engine.service)
  return writer.finish()
}

/** Resolves to the reconstructed incidents, and saves all of them with the logs, for a failure's analysis. */
async function reconstructed({ quorate, bed }: Pick<Site, 'quorate' | 'bed'>, name: string): Promise<Incident[]> {
  const clusterId = await quorate.clusterId()
  const all = await quorate.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 20 })
  mkdirSync(RESULTS, { recursive: true })
  writeFileSync(`${RESULTS}/${name}.json`, JSON.stringify(all))
  writeFileSync(`${RESULTS}/${name}.log`, bed.logs(200_000))
  return all.filter((each) => each.reconstructed)
}

async function caughtUp(site: Site, name: string, isCounted = false): Promise<Incident[]> {
  const { quorate } = site
  await quorate.start()
  await until(`the incident of ${name}`, PATIENCE_MS / 2, async () =>
    (await reconstructed(site, name)).some(
      ({ judgement }) => !isCounted || judgement.lostWrites?.unit === 'transactions',
    ),
  )
  await until('all hosts to be read', PATIENCE_MS, async () => {
    // A busy machine can outlast the timeout of one call.
    const read = await quorate.call('incidents.catchUp', { clusterId: await quorate.clusterId() }).catch(() => null)
    return read?.unread.every(({ source }) => source !== 'host') ?? false
  })
  return reconstructed(site, name)
}

function expectBounded(expect: ExpectStatic, found: readonly Incident[], truth: WriteReport, row: Row): void {
  const { title, cause, writes, lostWrites, nextStep } = found[0]?.judgement ?? {}
  expect.soft(found).toHaveLength(1)
  expect.soft(JSON.stringify(title)).toMatch(/failover/i)
  expect.soft(cause?.kind).toBe('killed')
  expect.soft(writes?.downtime?.atLeastMs ?? NaN).toBeLessThanOrEqual(truth.longestPauseMs)
  expect.soft(writes?.downtime?.atMostMs ?? NaN).toBeGreaterThanOrEqual(truth.longestPauseMs)
  if (row.losesNothing) return expect.soft(lostWrites?.verdict).not.toBe('lost')
  expect.soft(row.isCounted ? ['lost'] : ['lost', 'unknown']).toContain(lostWrites?.verdict)
  if (row.rejoins) expect.soft(found[0]?.lostWrites?.[0]?.atMostBytes).toBeGreaterThan(truth.lost * COMMIT_BYTES_MIN)
  // The last commit may not have been acknowledged.
  if (row.isCounted) expect.soft([0, 1]).toContain(Number(lostWrites?.count) - truth.lost)
  expect.soft(nextStep?.code ?? '').not.toMatch(/^start/)
}

for (const row of ROWS)
  test
    .runIf(canRun(row.engine))
    .concurrent(`${row.name}: a failover while closed, and before a first attach`, async ({ expect }) => {
      await using site = await prepare(row.engine)
      const { quorate, bed, db } = site
      await quorate.call('incidents.catchUp', { clusterId: await quorate.clusterId() })
      expect.soft(await reconstructed(site, `${row.name}.fresh`)).toEqual([])
      await quorate.host.stop('quorate')
      const truth = await failOver(site, row)
      writeFileSync(`${RESULTS}/${row.name}.truth`, JSON.stringify(truth))
      if (row.rejoins) {
        await bed.host('n1').start(row.engine.service)
        await db.until(await db.primary(), STREAMING, /2/)
      }
      const losses = async () => (await quorate.alerts()).filter(({ code }) => code === 'data-lost')
      expectBounded(expect, await caughtUp(site, `${row.name}.closed`, row.isCounted), truth, row)
      if (row.isCounted) expect.soft(await losses()).toHaveLength(1)

      await quorate.host.stop('quorate')
      rmSync(quorate.dataDirectory, { recursive: true })
      expectBounded(expect, await caughtUp(site, `${row.name}.unattached`, row.isCounted), truth, row)
      if (row.rejoins) expect.soft(await losses()).toEqual([])
    })

test.runIf(canRun(postgres)).concurrent('a fault that lasts is dated from its log line', async ({ expect }) => {
  await using site = await prepare(postgres)
  const { quorate, bed, db } = site
  await quorate.host.stop('quorate')
  rmSync(quorate.dataDirectory, { recursive: true })
  await db.query('n1', 'alter system set max_connections = 300')
  await bed.host('n1').stop(postgres.service)
  const fromMs = Date.now()
  await bed.host('n1').start(postgres.service)
  for (const member of ['n2', 'n3']) await db.until(member, 'select pg_is_wal_replay_paused()', /t/)
  const pausedByMs = Date.now()
  await caughtUp(site, 'lasting')
  await expect
    .poll(() => reconstructed(site, 'lasting'))
    .toMatchObject([
      {
        sinceMs: expect.toSatisfy((atMs: number) => atMs >= fromMs && atMs <= pausedByMs),
        judgement: { cause: { kind: 'setting-too-low' } },
      },
    ])
})

test.runIf(canRun(postgres)).concurrent('two servers that sleep through a failover page once', async ({ expect }) => {
  await using site = new Site(await Bed.start([...MEMBERS, 'app', 'console', 'console2', 'ha']), postgres)
  const { bed, db, consoles } = site
  const row = ROWS.find(({ engine }) => engine === postgres)!
  await postgres.start(db, () => [])
  const config = { clusters: declareWithLogs(site), rules: { 'host-cpu': { enabled: false } } }
  await site.startConsoles(['console', 'console2'], { hasRoute: false, hasPager: true, config })
  for (const each of consoles) await each.call('incidents.catchUp', { clusterId: await each.clusterId() })
  for (const { host } of consoles) await host.freeze('quorate')
  const wakeAtMs = Date.now() + SLEEP_MS
  const truth = await failOver(site, row)
  await until('the end of the sleep', PATIENCE_MS, () => Date.now() >= wakeAtMs)
  for (const { host } of consoles) await host.thaw('quorate')
  for (const quorate of consoles) {
    const found = () => reconstructed({ quorate, bed }, `asleep.${quorate.host.name}`)
    await until('the cause and the loss', PATIENCE_MS / 2, async () =>
      (await found()).some(
        ({ judgement }) => judgement.lostWrites?.unit === 'transactions' && judgement.cause?.kind === 'killed',
      ),
    )
    expectBounded(expect, await found(), truth, row)
    expect.soft(await found()).toMatchObject([{ reconstructed: { reason: 'out-of-sight' } }])
  }
  await until('a page', PATIENCE_MS / 2, () => pagesOf(bed, 0).some(({ rule }) => rule === 'data-lost'))
  expect(pagesOf(bed, 0).filter(({ rule }) => rule === 'data-lost')).toHaveLength(1)
  const alerts = await Promise.all(consoles.map((each) => each.alerts()))
  expect(alerts.flat().filter(({ code }) => code === 'data-lost')).toHaveLength(1)
})

test.runIf(canRun(patroni)).concurrent('a store’s outage and its effect are one incident', async ({ expect }) => {
  await using site = await prepare(patroni)
  const { quorate, bed, db } = site
  await quorate.host.stop('quorate')
  const restart = await bed.host('store').kill('etcd')
  await until('a demotion', PATIENCE_MS, () => bed.host('n1').log('patroni').includes('demoted self'))
  await restart()
  await db.until(await db.primary(), STREAMING, /2/)
  await caughtUp(site, 'store')
  await expect
    .poll(() => reconstructed(site, 'store'), { timeout: PATIENCE_MS / 4 })
    .toMatchObject([{ dependents: [{}], judgement: { cause: { kind: 'killed' }, writes: { state: 'resumed' } } }])
})

test.runIf(canRun(redis)).concurrent('a primary that restarted empty has lost its data', async ({ expect }) => {
  await using site = await prepare(redis)
  const { quorate, bed, db } = site
  await (await site.startWriter()).finish()
  await until('a poll of the keys', PATIENCE_MS, async () => {
    const { moment } = await quorate.call('clusters.view', { clusterId: await quorate.clusterId() })
    return moment.observations.every(({ persistence }) => persistence?.keys)
  })
  await quorate.host.stop('quorate')
  const restart = await bed.host('n1').kill(redis.service)
  await bed.host('n1').run("find . -name '*.rdb' -delete -o -name '*.aof*' -delete")
  await restart()
  await db.until('n2', 'dbsize', /^0$/)
  for (const alertCount of [1, 0]) {
    expect
      .soft(await caughtUp(site, `wiped.${alertCount}`))
      .toMatchObject([{ judgement: { lostWrites: { verdict: 'lost' } } }])
    expect.soft((await quorate.alerts()).filter(({ code }) => code === 'redis.went-back')).toHaveLength(alertCount)
    await quorate.host.stop('quorate')
    rmSync(quorate.dataDirectory, { recursive: true })
  }
})

test
  .runIf(canRun(patroni))
  .concurrent('a lock is not over because a restart has lost the password', async ({ expect }) => {
    await using site = await prepare(patroni)
    const { quorate, db } = site
    const clusterId = await quorate.clusterId()
    const incidents = () => quorate.call('incidents.list', { clusterId, fromMs: Date.now(), toMs: null, limit: 9 })
    const [holder, waiter] = await Promise.all([db.open('n1'), db.open('n1', { timeoutMs: 2 * PATIENCE_MS })])
    await holder.query('begin; lock table written')
    waiter.query('delete from written').catch(() => undefined)
    await until('blocked writes', PATIENCE_MS, async () => (await incidents())[0]?.judgement.writes.state === 'stopped')
    await quorate.host.stop('quorate')
    rmSync(site.passwordFile)
    await quorate.start()
    const untilMs = Date.now() + SLEEP_MS
    await until('the time in which the lock would have been found again', PATIENCE_MS, () => Date.now() >= untilMs)
    const { clusters } = await quorate.call('clusters.status', {})
    expect.soft(clusters.find(({ cluster }) => cluster.id === clusterId)?.summary.writes).toBe('unknown')
    expect.soft((await incidents()).at(-1)?.judgement).toMatchObject({ occurrences: 1, writes: { state: 'unknown' } })
  })
