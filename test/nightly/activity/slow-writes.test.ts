/** Each kind of slowdown is reported within a minute, with about the latency that its writer measures. */
import { setTimeout as delay } from 'node:timers/promises'
import { test } from 'vitest'
import { formatInEnglish } from '#console/engines/messages'
import { canRun, mariadb, mongodb, mysql, postgres, redis } from '../../bed'
import { prepare } from '../../bed/causes/prepare'
import { CLUSTER } from '../../bed/console'
import type { Engine } from '../../bed/engine'
import type { Site } from '../../bed/site'
import { until } from '../../integration/support/until'
import { alertsSince, startClient, type Work } from './clients'

const WITHIN_MS = 60_000
const STEADY_MS = 35_000

interface Subject {
  readonly engine: Engine
  readonly settings?: readonly string[]
  readonly setUp: readonly string[]
  /** Finds its row by an index, and waits for a standby. */
  readonly write: Work['work']
  readonly lock?: readonly [take: string, release: string]
  readonly index?: readonly [drop: string, create: string]
}

const ROWS = 1_500_000
const shop = (command: object): string => JSON.stringify({ ...command, $db: 'shop' })
const ofMysql = (engine: Engine, settings: string[], setUp: string[]): Subject => ({
  engine,
  settings,
  setUp: [
    'CREATE TABLE shop.stock (id INT PRIMARY KEY AUTO_INCREMENT, sku INT, sold INT DEFAULT 0, KEY by_sku (sku))',
    'INSERT INTO shop.stock (sku) VALUES (0)',
    ...Array.from({ length: 18 }, () => 'INSERT INTO shop.stock (sku) SELECT id FROM shop.stock'),
    ...setUp,
  ],
  write: (query) => query('UPDATE shop.stock SET sold = sold + 1 WHERE sku = 0'),
  lock: ['LOCK TABLES shop.stock READ', 'UNLOCK TABLES'],
  index: ['DROP INDEX by_sku ON shop.stock', 'CREATE INDEX by_sku ON shop.stock (sku)'],
})

const SUBJECTS: readonly Subject[] = [
  {
    engine: postgres,
    setUp: [
      `create table stock as select sku, 0 as sold from generate_series(1, ${ROWS}) sku`,
      'create index by_sku on stock (sku); grant all on stock to app',
      `alter system set synchronous_standby_names = 'n2'`,
      'select pg_reload_conf()',
    ],
    write: (query) => query('update stock set sold = sold + 1 where sku = 7'),
    lock: ['begin; lock table stock in share mode', 'commit'],
    index: ['drop index by_sku', 'create index by_sku on stock (sku)'],
  },
  ofMysql(
    mariadb,
    ['master_enabled=ON', 'slave_enabled=ON', 'master_wait_no_slave=OFF'].map((each) => `rpl_semi_sync_${each}`),
    [],
  ),
  ofMysql(
    mysql,
    ['plugin-load-add=semisync_source.so;semisync_replica.so', 'rpl_semi_sync_replica_enabled=1'],
    ['SET GLOBAL rpl_semi_sync_source_enabled = 1', 'GRANT SELECT ON performance_schema.* TO quorate'],
  ),
  {
    engine: mongodb,
    setUp: [
      shop({ insert: 'seed', documents: [{ _id: 1 }] }),
      shop({
        aggregate: 'seed',
        cursor: {},
        pipeline: [{ $project: { _id: 0, sku: { $range: [0, 200_000] } } }, { $unwind: '$sku' }, { $out: 'stock' }],
      }),
      shop({ createIndexes: 'stock', indexes: [{ key: { sku: 1 }, name: 'by_sku' }] }),
    ],
    write: (query) =>
      query(shop({ update: 'stock', updates: [{ q: { sku: 7 }, u: { $inc: { sold: 1 } }, multi: true }] })),
    index: [
      shop({ collMod: 'stock', index: { name: 'by_sku', hidden: true } }),
      shop({ collMod: 'stock', index: { name: 'by_sku', hidden: false } }),
    ],
  },
  { engine: redis, setUp: [], write: (query, key) => query(`set last ${key}`).then(() => query('wait 1 0')) },
]

function faultsOf(site: Site, { lock, index }: Subject) {
  const { bed, db } = site
  const holdLock: Work['work'] = async (query) => {
    await query(lock![0])
    await delay(2_500)
    await query(lock![1])
  }
  const slowStandbys = async () => {
    const heals = ['n2', 'n3'].map((name) => bed.host(name).starve(0.15, [470]))
    return () => Promise.all(heals.map((heal) => heal()))
  }
  const dropIndex = () => db.query('n1', index![0]).then(() => () => db.query('n1', index![1]))
  return [
    lock &&
      ([
        'locks',
        'writes-slow',
        async () => startClient(site, { as: 'admin', work: holdLock, pauseMs: 100 }).stop,
      ] as const),
    ['a slow standby', 'writes-slow', slowStandbys] as const,
    index && (['a lost index', 'writes-slower', dropIndex] as const),
  ].filter((each) => each !== undefined)
}

for (const subject of SUBJECTS)
  test.runIf(canRun(subject.engine)).concurrent(subject.engine.name, { timeout: 900_000 }, async ({ expect }) => {
    await using site = await prepare(subject.engine, subject.settings)
    for (const statement of subject.setUp) await site.db.query('n1', statement)
    await using writer = startClient(site, { work: subject.write, pauseMs: 200 })
    await delay(STEADY_MS)
    for (const [name, code, begin] of faultsOf(site, subject)) {
      const fromMs = Date.now()
      const heal = await begin()
      const alerts = () => alertsSince(site, fromMs)
      const find = async () => (await alerts()).find((each) => each.code === code)
      const alert = await until(code, WITHIN_MS, find).catch(() => undefined)
      const [measuredMs, said] = [writer.latencyMsSince(fromMs), alert && formatInEnglish(alert.sentence)]
      console.log(
        `${subject.engine.name}, ${name}: ${Math.round(measuredMs)} ms. After ${Date.now() - fromMs} ms: ${said}`,
      )
      expect
        .soft(Math.abs(Math.log2(Number(alert?.sentence.parameters['latencyMs']) / measuredMs)), name)
        .toBeLessThan(1)
      // A starved standby may also be slow to answer polls, which is a fault of its own.
      if (name !== 'a slow standby') expect.soft((await site.quorate.cli('status')).code, name).toBe(0)
      const report = await site.quorate.cli('activity', CLUSTER, '--since', '30s', '--json')
      expect.soft(JSON.parse(report.stdout).verdict, name).toBe('slow')
      await heal()
      await until('its end', 90_000, async () => (await find())?.phase !== 'firing')
      expect
        .soft(
          (await alerts()).filter(({ severity }) => severity === 'critical'),
          name,
        )
        .toEqual([])
    }
    expect(writer.errors).toEqual([])
  })
