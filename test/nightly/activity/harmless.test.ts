/** Batches end beside harmless errors, reports and workers, while one client keeps writing. None of it is a fault. */
import { setTimeout as delay } from 'node:timers/promises'
import { test } from 'vitest'
import { formatInEnglish } from '#console/engines/messages'
import { canRun, mariadb, postgres, redis } from '../../bed'
import { prepare } from '../../bed/causes/prepare'
import type { Engine } from '../../bed/engine'
import type { Site } from '../../bed/site'
import { alertsSince, startClient, type Work } from './clients'

const DAY_MS = 60_000 * Number(process.env['HARMLESS_MINUTES'] ?? 17)
const PHASE_MS = { steady: 30_000, batch: 60_000, other: 50_000 }

/** Returns the clients of a phase. */
type Other = (site: Site) => readonly Work[]

const repeats = (pauseMs: number, ...statements: string[]): Work => ({
  as: 'admin',
  pauseMs,
  async work(query) {
    for (const statement of statements) await query(statement)
  },
})
const runs = ({ bed }: Site, pauseMs: number, script: string): Work => ({
  pauseMs,
  work: () => bed.host('app').run(script),
})
const backsUp: Other = ({ db }) => [{ pauseMs: 10_000, work: () => db.engine.backUp!(db) }]
const tenfold: Other = ({ db }) => [1, 2].map(() => ({ work: db.engine.write, pauseMs: 45 }))

const DAYS: readonly (readonly [Engine, string[], Record<string, Other>])[] = [
  [
    postgres,
    ['create table jobs (id int primary key, state text); insert into jobs values (1)'],
    {
      'a wrong password': (site) => [runs(site, 300, 'PGPASSWORD=outdated psql -h n1 -U retired -c "" postgres')],
      'duplicate keys': () => [repeats(120, 'insert into jobs values (1)')],
      'an empty queue and a reader that rolls back': () => [
        repeats(1_000, `update jobs set state = 'taken' where id = 0`),
        repeats(200, 'begin', 'select 1', 'rollback'),
      ],
      'a report': () => [repeats(500, 'select count(*), pg_sleep(8) from written')],
      'contending workers': () =>
        [1, 2, 3].map(() => repeats(10, `begin; update jobs set state = 'a'; select pg_sleep(0.1); commit`)),
      'tenfold traffic': tenfold,
      'a backup': backsUp,
      'a long load and a vacuum': ({ db }) => [repeats(1_000, db.engine.longWrite!, 'vacuum')],
    },
  ],
  [
    mariadb,
    ['CREATE TABLE shop.jobs (id INT PRIMARY KEY, tries INT DEFAULT 0)', 'INSERT INTO shop.jobs (id) VALUES (1)'],
    {
      'a wrong password': (site) => [runs(site, 300, 'mariadb -h n1 -u app -poutdated -e ""')],
      'duplicate keys': () => [repeats(120, 'INSERT INTO shop.jobs (id) VALUES (1)')],
      'an empty queue and a reader that rolls back': () => [
        repeats(1_000, 'UPDATE shop.jobs SET tries = 0 WHERE id = 0'),
        repeats(200, 'BEGIN', 'SELECT * FROM shop.jobs', 'ROLLBACK'),
      ],
      'a report': () => [repeats(500, 'SELECT COUNT(*), SLEEP(8) FROM shop.written')],
      'contending workers': () =>
        [1, 2, 3].map(() => repeats(10, 'BEGIN', 'UPDATE shop.jobs SET tries = tries + 1', 'DO SLEEP(0.1)', 'COMMIT')),
      'tenfold traffic': tenfold,
      'a backup': backsUp,
    },
  ],
  [
    redis,
    [],
    {
      'a wrong password': (site) => [runs(site, 300, 'redis-cli -e -h n1 -a outdated set key value')],
      'unknown commands': () => [repeats(80, 'client setinfo-of-later-versions lib-name reader')],
      'workers that wait for jobs': () => [1, 2, 3].map(() => repeats(10, 'blpop jobs 5')),
      'tenfold traffic': tenfold,
      'a backup': backsUp,
    },
  ],
]

async function during(site: Site, forMs: number, works: readonly Work[]): Promise<number> {
  const clients = works.map((work) => startClient(site, work))
  await delay(forMs)
  await Promise.all(clients.map(({ stop }) => stop()))
  return clients.reduce((sum, { done, errors }) => sum + done.length + errors.length, 0)
}

test.runIf(canRun(postgres, mariadb, redis))('a harmless day', { timeout: DAY_MS + 300_000 }, async ({ expect }) => {
  const days = DAYS.map(async ([engine, setUp, others]) => {
    await using site = await prepare(engine)
    for (const statement of setUp) await site.db.query('n1', statement)
    await using steady = startClient(site, { work: engine.write, pauseMs: 250 })
    const fromMs = Date.now()
    await delay(PHASE_MS.steady)
    for (let round = 0; Date.now() < fromMs + DAY_MS; round += 1) {
      const [name, other] = Object.entries(others)[round % Object.keys(others).length]!
      await during(site, PHASE_MS.batch, [{ as: 'admin', work: engine.write, pauseMs: 28 }])
      console.log(`${new Date().toISOString()} ${engine.name}: ${name}`)
      expect(await during(site, PHASE_MS.other, other(site)), name).toBeGreaterThan(0)
    }
    expect(steady.errors).toEqual([])
    const alerts = await alertsSince(site, fromMs)
    for (const { severity, sinceMs, sentence } of alerts)
      console.log(`${new Date(sinceMs).toISOString()} ${engine.name}, ${severity}: ${formatInEnglish(sentence)}`)
    return alerts.map(({ severity }) => severity)
  })
  const severities = (await Promise.all(days)).flat()
  expect(severities).not.toContain('critical')
  expect(severities.filter((each) => each === 'warning').length).toBeLessThanOrEqual(1)
})
