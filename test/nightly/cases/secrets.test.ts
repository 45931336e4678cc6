/** Plants a secret in real engines, and looks for it in all that Quorate serves and stores. */
import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import Sqlite from 'better-sqlite3'
import { test, type ExpectStatic } from 'vitest'
import { toJson } from '#core/base'
import { IncidentStore } from '#console/clusters/history/incident-store'
import { HISTORY_FILE } from '#console/platform/data-directory'
import { canRun, CLUSTER, deploy, mariadb, mongodb, PATIENCE_MS, postgres, type Site } from '../../bed'
import type { Engine, Settings } from '../../bed/engine'
import { until } from '../../integration/support/until'

const SECRET = 'planted-7f3a'
const PORT = 8443
const VIEWER_ROUTES = [
  ...['', '/readiness', '/parameters'].map((each) => `/clusters/${CLUSTER}${each}`),
  ...['/incidents', '/alerts', '/report'],
]

const deployWithLogs = (engine: Engine, settings: Settings = () => []): Promise<Site> =>
  deploy(
    { ...engine, serviceOptions: { logFiles: [`/run/services/${engine.service}.log`] } },
    { hasRoute: false, settings, config: { server: { listen: `127.0.0.1:${PORT}` } } },
  )

/** Stops n3, and returns the incident once it has saved a line with this text. */
async function incidentWith({ quorate, bed, db }: Site, text: string): Promise<string> {
  await bed.host('n3').stop(db.engine.service)
  return until('an incident with evidence', PATIENCE_MS, async () => {
    for (const { id } of await quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 20 }))
      if (toJson(await quorate.call('incidents.evidence', { incidentId: id })).includes(text)) return id
    return false
  })
}

async function asViewer({ quorate }: Site): Promise<string> {
  const viewer = { name: 'eve', role: 'viewer', clusters: null, expiresAtMs: null } as const
  const { token } = await quorate.call('tokens.create', viewer)
  const script = `for (const route of ${JSON.stringify(VIEWER_ROUTES)}) {
    const response = await fetch('http://127.0.0.1:${PORT}/api/v1' + route, { headers: { authorization: 'Bearer ${token}' } })
    if (!response.ok) throw new Error(route + ' ' + response.status)
    console.log(route, await response.text())
  }`
  return quorate.host.run(`${process.execPath} --input-type=module`, script)
}

/** All files of the data directory, and the evidence, which is compressed. */
function stored({ quorate: { dataDirectory } }: Site, incidentId: string): string {
  const db = new Sqlite(path.join(dataDirectory, HISTORY_FILE), { readonly: true })
  const capture = JSON.stringify(new IncidentStore(db).capture(incidentId))
  db.close()
  const files = readdirSync(dataDirectory, { recursive: true, withFileTypes: true }).filter((each) => each.isFile())
  return [capture, ...files.map(({ parentPath, name }) => readFileSync(path.join(parentPath, name), 'latin1'))].join()
}

/** The member's own log must have the secret, and Quorate's must have the `useful` texts. */
async function expectNoSecret(expect: ExpectStatic, site: Site, useful: readonly [string, ...string[]]): Promise<void> {
  const { quorate, bed, db } = site
  const incidentId = await incidentWith(site, useful[0])
  const places = {
    viewer: await asViewer(site),
    logs: (await quorate.cli('logs', CLUSTER)).stdout,
    report: (await quorate.call('incidents.report', { incidentId, language: 'en' })).html,
    stored: stored(site, incidentId),
    console: quorate.log(),
  }
  expect(bed.host('n1').log(db.engine.service)).toContain(SECRET)
  for (const [place, text] of Object.entries(places))
    expect.soft(text.match(new RegExp(`.{0,100}${SECRET}.{0,30}`, 'g'))?.slice(0, 4), place).toBeUndefined()
  for (const text of useful) expect.soft(places.logs.includes(text), text).toBe(true)
}

async function deadlock({ db }: Site, table: string): Promise<void> {
  const [one, other] = await Promise.all([db.open('n1'), db.open('n1')])
  await one.query(`begin; update ${table} set v = '' where id = 1`)
  await other.query(`begin; update ${table} set v = '' where id = 2`)
  await Promise.allSettled([
    one.query(`UPDATE ${table} AS x\nSET v='${SECRET}' WHERE id = 2`),
    other.query(`/* app */ SELECT '${SECRET}' FROM ${table} WHERE id = 1 FOR UPDATE`),
  ])
  for (const each of [one, other]) each.close()
}

test.runIf(canRun(postgres)).concurrent('PostgreSQL: a failing archive_command, and statements', async ({ expect }) => {
  await using site = await deployWithLogs(postgres, () => ['archive_mode = on'])
  const { db, quorate } = site
  const check = async () => quorate.call('readiness.get', { clusterId: await quorate.clusterId(), isFresh: true })
  await check()
  await db.query('n1', `alter system set archive_command = 'curl -sf -u backup:${SECRET} -T %p http://127.0.0.1:1/%f'`)
  await db.query('n1', 'select pg_reload_conf()')
  await db.until('n1', 'show archive_command', /curl/)
  await db.query(
    'n1',
    `create table a (id int primary key, v text check (v <> '${SECRET}!')); insert into a values (1), (2)`,
  )
  await db.query('n1', 'select pg_switch_wal()')
  await db.until('n1', 'select failed_count > 0 from pg_stat_archiver', /t/)
  expect(toJson(await check())).toContain('archiving-stops')
  await deadlock(site, 'a')
  await db.query('n1', `do $$ begin UPDATE a AS x SET v='${SECRET}!'; end $$`).catch(() => undefined)
  await expectNoSecret(expect, site, [
    'deadlock detected',
    'The failed archive command was: curl -s? -u ? -T pg_wal/',
    '/* ? */ SELECT ? FROM a',
    'UPDATE a AS x SET v=?',
    'line 1 at SQL statement',
  ])
})

test
  .runIf(canRun(mongodb))
  .concurrent('MongoDB: a unique index on duplicates, and a conversion', async ({ expect }) => {
    await using site = await deployWithLogs(mongodb)
    const run = (command: object) => site.db.query('n1', JSON.stringify({ ...command, $db: 'shop' }))
    await run({ insert: 'users', documents: [{ email: SECRET }, { email: SECRET }] })
    await run({ profile: 0, slowms: -1 })
    for (const command of [
      { createIndexes: 'users', indexes: [{ key: { email: 1 }, name: 'email_1', unique: true }] },
      { aggregate: 'users', pipeline: [{ $project: { n: { $toInt: '$email' } } }], cursor: {} },
      { aggregate: 'users', pipeline: [{ $project: { n: { $toDate: '$email' } } }], cursor: {} },
    ])
      await expect(run(command)).rejects.toThrow(SECRET)
    await run({ profile: 0, slowms: 100 })
    await expectNoSecret(expect, site, ['DuplicateKey', 'index: email_1', 'Failed to parse number ?'])
  })

test.runIf(canRun(mariadb)).concurrent('MariaDB: a deadlock, and a row that a replica rejects', async ({ expect }) => {
  await using site = await deployWithLogs(mariadb, () => ['innodb_print_all_deadlocks=1', 'binlog_format=STATEMENT'])
  const { db } = site
  await db.query('n1', `create table shop.a (id int primary key, v text); insert into shop.a values (1, ''), (2, '')`)
  await db.query('n1', `set global init_connect = 'set @key = "${SECRET}"'`)
  await deadlock(site, 'shop.a')
  await db.until('n2', 'select count(*) from shop.a', /2/)
  await db.query('n2', 'set sql_log_bin = 0; delete from shop.a; alter table shop.a modify v int')
  await db.query('n1', `insert into shop.a values (3, '${SECRET}')`)
  await db.until('n2', 'show slave status', new RegExp(SECRET))
  await until('the alert', PATIENCE_MS, async () => toJson(await site.quorate.alerts()).includes('sql-stopped'))
  await expectNoSecret(expect, site, ['deadlock detected', 'SET v=? WHERE id = ?', 'Incorrect integer value: ?'])
})
