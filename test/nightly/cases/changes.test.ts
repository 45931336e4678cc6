/** Changes a real cluster in several ways, stops a member, and reads what its incident says has changed. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { test } from 'vitest'
import { formatInEnglish } from '#console/engines/messages'
import { formatIncident } from '#main/cli/alerts/format-incident'
import {
  canRun,
  DATA,
  deploy,
  etcd,
  mariadb,
  mongodb,
  mysql,
  PASSWORD,
  patroni,
  postgres,
  redis,
  type Database,
  type Engine,
} from '../../bed'

interface Case {
  readonly name?: string
  readonly engine: Engine
  /** Statements for the primary: before the console starts, and once it has a fingerprint. */
  readonly setUp: readonly string[]
  readonly changes: readonly string[]
  /** Its session stays open during the incident. */
  readonly lock?: string
  /** The console runs during the changes, as it must to notice those of hidden values. */
  readonly isWatched?: true
  readonly expected: readonly string[]
}

const CONFIG_FILE = `${DATA}/included.conf`
const json = (...commands: object[]): string[] => commands.map((each) => JSON.stringify(each))
const ON_POSTGRES = {
  setUp: ['create index by_id on written (id)', 'create database shop'],
  changes: [
    'revoke insert on written from app; drop index by_id; alter role app connection limit 0',
    `alter role app set shop.password = '${PASSWORD}'`,
    `alter system set work_mem = '9MB'`,
    'select pg_reload_conf()',
  ],
  lock: 'begin; lock table written, bulk in access exclusive mode',
  expected: [
    'table postgres.public.written: removed GRANT INSERT TO app, index public.by_id',
    'role app: added CONNECTION LIMIT 0',
    'SET for role app: shop.password=?',
    'from 4MB to 9MB',
    'postgresql.auto.conf was modified',
    'The configuration was reloaded',
  ],
}
const setPlaceholders = (value: string): string[] => [
  `alter role app set shop.signing = '${value}'`,
  `copy (select $$shop.stripe = '${value}'$$) to program 'cat >>postgresql.auto.conf'`,
]
const MANY_TABLES = `do $$ begin for n in 1..1200 loop
  execute format('create table t%s (id int) partition by list (id)', n); end loop; end $$`
const ON_MYSQL = {
  setUp: ['GRANT REFERENCES ON *.* TO quorate', 'GRANT SELECT ON mysql.db TO quorate'],
  changes: [
    'REVOKE INSERT ON shop.* FROM app',
    'ALTER TABLE shop.bulk DROP body, ADD UNIQUE again (id)',
    'SET GLOBAL max_connections = 77',
  ],
  lock: 'LOCK TABLES shop.bulk WRITE',
  expected: [
    'grant on shop.* to app@%: removed INSERT',
    'table shop.bulk: removed column body mediumtext; added unique index again',
    'REVOKE was run',
    'to 77',
    'GRANT SELECT ON mysql.tables_priv',
  ],
}
const ETCD_USERS = [
  'role add app',
  'role grant-permission app write orders',
  ...['root', 'quorate'].map((user) => `user add ${user}:${PASSWORD}`),
  'user grant-role root root',
]

const CASES: readonly Case[] = [
  {
    ...ON_POSTGRES,
    engine: postgres,
    setUp: [...ON_POSTGRES.setUp, MANY_TABLES],
    expected: [...ON_POSTGRES.expected, 'pg_class in postgres', 'The catalog is large'],
  },
  {
    name: 'an application’s settings',
    engine: postgres,
    isWatched: true,
    setUp: [
      'grant select on pg_file_settings to quorate; grant execute on function pg_show_all_file_settings() to quorate',
      ...setPlaceholders(`${PASSWORD}-old`),
    ],
    changes: [...setPlaceholders(PASSWORD), 'select pg_reload_conf()'],
    expected: ['added shop.signing=?', 'shop.stripe on n1 has changed.'],
  },
  { ...ON_POSTGRES, engine: patroni },
  { ...ON_MYSQL, engine: mariadb },
  { ...ON_MYSQL, engine: mysql },
  {
    engine: redis,
    setUp: [],
    changes: ['acl setuser app off', 'config set maxclients 77'],
    expected: ['ACL SETUSER was run', 'to 77', '+acl|list'],
  },
  {
    engine: { ...mongodb, users: { monitor: 'quorate' } },
    setUp: json(
      {
        createRole: 'quorate',
        roles: [],
        privileges: [
          { resource: { db: '', collection: '' }, actions: ['viewUser', 'viewRole', 'listCollections', 'listIndexes'] },
        ],
      },
      { createUser: 'quorate', pwd: PASSWORD, roles: ['quorate'] },
      { createUser: 'app', pwd: PASSWORD, roles: ['readWrite'], $db: 'shop' },
      { create: 'orders', $db: 'shop' },
    ),
    changes: json(
      { revokeRolesFromUser: 'app', roles: ['readWrite'], $db: 'shop' },
      { collMod: 'orders', validator: { code: PASSWORD }, $db: 'shop' },
    ),
    expected: [
      'user app@shop: removed role readWrite@shop',
      'collection shop.orders: added validat',
      'collMod was run',
    ],
  },
  {
    engine: etcd,
    setUp: ETCD_USERS,
    changes: ['role revoke-permission app orders'],
    expected: ['role app: removed WRITE orders'],
  },
  {
    name: 'etcd without root',
    engine: { ...etcd, users: { monitor: 'quorate' } },
    setUp: [...ETCD_USERS, 'auth enable'],
    changes: [`--user root:${PASSWORD} role revoke-permission app orders`],
    expected: ['RoleRevokePermission was run', 'auth store', 'grant-role quorate root'],
  },
]

const run = (db: Database, statement: string): Promise<string> =>
  db.engine.name === 'etcd'
    ? db.bed.switch.run(`etcdctl --endpoints=${db.endpoint('n1')} ${statement}`)
    : db.query('n1', statement)

for (const { engine, name = engine.name, setUp, changes, lock, isWatched, expected } of CASES)
  test.runIf(canRun(engine)).concurrent(`an incident on ${name} lists what changed`, async ({ expect }) => {
    const serviceOptions = { ...engine.serviceOptions, configFile: CONFIG_FILE }
    await using site = await deploy({ ...engine, serviceOptions }, { consoles: 0, sshUser: 'sudoer' })
    const { db } = site
    const failing = site.bed.host('n3')
    await failing.run(`echo 'key = "${DATA}/tls.key"' >${CONFIG_FILE}; install -m 600 /dev/null tls.key`)
    for (const statement of setUp) await run(db, statement)
    await site.startConsoles(['console'], { hasRoute: false, config: { rules: { 'host-cpu': { enabled: false } } } })
    const { quorate } = site
    const clusterId = await quorate.clusterId()
    const check = () => quorate.call('readiness.get', { clusterId, isFresh: true })
    // A check waits only briefly for its fingerprint, which a busy machine may not have finished.
    await check().then(check).then(check)

    if (!isWatched) await quorate.host.stop('quorate')
    for (const statement of changes) await run(db, statement)
    if (lock) await (await db.open('n1')).query(lock)
    await quorate.start()
    await check()
    await failing.run('chmod 644 tls.key')
    await failing.stop(engine.service)

    mkdirSync('test-results/changes', { recursive: true })
    let said = ''
    async function missing(): Promise<string[]> {
      const incidents = await quorate.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 10 })
      writeFileSync(
        `test-results/changes/${name}.txt`,
        [...incidents.map((each) => formatIncident(each, String)), quorate.log()].join('\n\n'),
      )
      said = incidents
        .flatMap(({ changedFirst = [], uncompared = [] }) => [
          ...[...changedFirst, ...uncompared].map(({ sentence }) => formatInEnglish(sentence)),
          ...uncompared.map(({ grant }) => grant),
        ])
        .join('\n')
      return [...expected, 'from root:root 600 to root:root 644'].filter((each) => !said.includes(each))
    }
    await expect.poll(missing, { timeout: 40_000, interval: 1_000 }).toEqual([])
    expect(said).not.toContain(PASSWORD)
  })
