/** The application's writes fail or slow down while every member responds. Chosen by how common they are. */
import { sleep } from '#console/platform/time/wait'
import type { Database, Session } from '../../bed/database'
import type { Query } from '../../bed/engine'
import { HELD_LOCK, runOn, statements, type Situation, type Situations } from './situation'

type Begin = Situation['begin']

const RELOAD = 'select pg_reload_conf()'
const WAITING_MS = 120_000
const LOGINS_MAX = 25

const shop = (command: object): string => JSON.stringify({ ...command, $db: 'shop' })

/** The application does this before each of its writes. */
function beforeWrites(db: Database, work: (query: Query) => unknown): void {
  const { engine } = db
  async function write(query: Query, key: string): Promise<unknown> {
    await work(query)
    return engine.write(query, key)
  }
  Object.assign(db, { engine: { ...engine, write } })
}

/** Creates a schema, in which the application runs `statement` before each write. */
const application =
  (schema: readonly string[], statement: string): NonNullable<Situation['prepare']> =>
  async ({ db }, leader) => {
    await runOn(db, leader.name, schema)
    beforeWrites(db, (query) => query(statement))
  }

/** From the fault until its repair, the application does this before each write. */
const changedApplication =
  (work: (query: Query) => unknown): Begin =>
  async ({ db }) => {
    const { engine } = db
    beforeWrites(db, work)
    return async () => Object.assign(db, { engine })
  }

/** Other clients repeat a statement until the repair. */
const repeating =
  (statement: string, pauseMs: number, clients = 1): Begin =>
  async ({ db }, leader) => {
    const end = new AbortController()
    const running = Array.from({ length: clients }, () =>
      db.inSession(leader.name, {}, async (query) => {
        while (!end.signal.aborted) {
          await query(statement).catch(() => undefined)
          await sleep(pauseMs, end.signal)
        }
      }),
    )
    return () => {
      end.abort()
      return Promise.all(running)
    }
  }

/** A session runs `statement`, and then idles in its transaction. */
const leftOpen =
  (statement: string, rollback: string): Begin =>
  async ({ db }, leader) => {
    const { query } = await db.open(leader.name)
    await query(statement)
    return () => query(rollback)
  }

const together =
  (...all: Begin[]): Begin =>
  async (site, leader) => {
    const repairs: Awaited<ReturnType<Begin>>[] = []
    for (const begin of all) repairs.push(await begin(site, leader))
    return () => Promise.all(repairs.map(async (repair) => repair?.()))
  }

const MISTYPING = repeating('selct count(*) from written', 9_000)
const MISTYPED = /syntax|selct|ER_PARSE_ERROR|\b1064\b/i

const SELL = { update: 'stock', updates: [{ q: { _id: 1 }, u: { $inc: { sold: 1 } } }] }
const TRANSACTION = {
  lsid: { id: { $uuid: '00000000-0000-4000-8000-000000000001' } },
  txnNumber: { $numberLong: '1' },
  autocommit: false,
}

const FAULTS: Situations = {
  'postgres.read-only-default': {
    culprit: /default_transaction_read_only|read-only transaction/,
    bystander: /random_page_cost/,
    // The application has one address, and does not ask whether it may write there.
    async prepare({ db }, leader) {
      const { engine } = db
      async function identify(query: Query) {
        const { member } = await engine.identify(query, db)
        return { member, isPrimary: member === leader.name }
      }
      Object.assign(db, { engine: { ...engine, identify } })
    },
    begin: statements(
      ['alter system set random_page_cost = 1.1', 'alter system set default_transaction_read_only = on', RELOAD],
      ['alter system reset default_transaction_read_only', RELOAD],
    ),
  },
  // Every other write goes to a table whose last partition has ended.
  'postgres.missing-partition': {
    culprit: /no partition of relation/,
    prepare: ({ db }, leader) =>
      db.query(
        leader.name,
        `create table events (day date) partition by range (day); grant insert on events to app;
        create table events_2026 partition of events for values from ('2026-01-01') to ('2027-01-01')`,
      ),
    begin(site, leader) {
      let count = 0
      const write = (query: Query) => count++ % 2 === 0 && query("insert into events values ('2027-01-01')")
      return changedApplication(write)(site, leader)
    },
  },
  'postgres.exhausted-sequence': {
    culprit: /reached maximum value of sequence|orders_id_seq/,
    bystander: MISTYPED,
    prepare: application(
      ['create table orders (id serial primary key); grant all on orders, orders_id_seq to app'],
      'insert into orders default values',
    ),
    begin: together(
      MISTYPING,
      statements(["select setval('orders_id_seq', 2147483646)"], ["select setval('orders_id_seq', 1000000)"]),
    ),
  },
  // The sleep stands in for a call to a slow service.
  'postgres.slow-trigger': {
    culprit: /PgSleep|pg_sleep|\baudit\b|insert into written/i,
    begin: statements(
      [
        `create function audit() returns trigger language plpgsql as 'begin perform pg_sleep(1.2); return new; end';
        create trigger audit before insert on written for each row execute function audit()`,
      ],
      ['drop trigger audit on written'],
    ),
  },

  'patroni.not-null-column': {
    culprit: /violates not-null constraint|null value in column/,
    begin: statements(
      ['alter table written add price int not null default 0; alter table written alter price drop default'],
      ['alter table written drop price'],
    ),
  },
  'patroni.locked-row': {
    culprit: HELD_LOCK,
    prepare: application(
      ['create table stock as select 1 as id, 0 as sold; grant all on stock to app'],
      'update stock set sold = sold + 1 where id = 1',
    ),
    begin: leftOpen('begin; update stock set sold = 0 where id = 1', 'rollback'),
  },

  // The application connects for each write, and another of its processes leaks connections.
  'mariadb.leaked-connections': {
    culprit: /max_user_connections|ER_USER_LIMIT_REACHED|\b1226\b|\b25 (of (its |their )?25|connections)/i,
    async prepare({ db, bed }, leader) {
      await db.query(leader.name, `ALTER USER app WITH MAX_USER_CONNECTIONS ${LOGINS_MAX}`)
      const { engine } = db
      const write = (_: Query, key: string) =>
        db.inSession(leader.name, { as: 'app', from: bed.host('app') }, (query) => engine.write(query, key))
      Object.assign(db, { engine: { ...engine, write } })
    },
    async begin({ db, bed }, leader) {
      const leaked: Session[] = []
      while (leaked.length < LOGINS_MAX)
        await db.open(leader.name, { as: 'app', from: bed.host('app') }).then(
          (session) => leaked.push(session),
          () => sleep(100),
        )
      return async () => leaked.forEach((each) => each.close())
    },
  },
  // A migration waits for a forgotten transaction, and the writes wait for the migration.
  'mariadb.waiting-migration': {
    culprit: HELD_LOCK,
    bystander: /long_query_time/,
    begin: together(
      statements(['SET GLOBAL long_query_time = 5'], []),
      leftOpen('BEGIN; SELECT COUNT(*) FROM shop.written', 'ROLLBACK'),
      async ({ db }, leader) => {
        const migrated = db.inSession(leader.name, { timeoutMs: WAITING_MS }, (query) =>
          query('ALTER TABLE shop.written ADD INDEX by_id (id)'),
        )
        return () => migrated
      },
    ),
  },
  'galera.row-limit': {
    culprit: /wsrep_max_ws_rows/,
    prepare: application(
      ['CREATE TABLE shop.items (id SERIAL PRIMARY KEY)'],
      'INSERT INTO shop.items VALUES (), (), (), (), ()',
    ),
    begin: statements(['SET GLOBAL wsrep_max_ws_rows = 2'], ['SET GLOBAL wsrep_max_ws_rows = 0']),
  },

  'mysql.exhausted-ids': {
    culprit: /duplicate (entry|key)|ER_DUP_ENTRY|\b1062\b|auto.?inc/i,
    prepare: application(
      ['CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY)'],
      'INSERT INTO shop.orders VALUES ()',
    ),
    begin: statements(['INSERT INTO shop.orders VALUES (2147483646)'], ['TRUNCATE shop.orders']),
  },
  'mysql.revoked-grant': {
    culprit: /command denied|ER_TABLEACCESS_DENIED_ERROR|\b1142\b|REVOKE/i,
    bystander: MISTYPED,
    begin: together(MISTYPING, statements(['REVOKE INSERT ON shop.* FROM app'], ['GRANT INSERT ON shop.* TO app'])),
  },

  'mongodb.open-transaction': {
    culprit:
      /write.?conflict|(open|idle|inactive) transaction|transaction .*\b(open|idle)\b|session 00000000-0000-4000/i,
    prepare: application([shop({ insert: 'stock', documents: [{ _id: 1 }] })], shop(SELL)),
    begin: leftOpen(
      shop({ ...SELL, ...TRANSACTION, startTransaction: true }),
      JSON.stringify({ abortTransaction: 1, ...TRANSACTION }),
    ),
  },

  'sentinel.min-replicas': {
    culprit: /min-(replicas|slaves)-to-write|NOREPLICAS/,
    bystander: /slowlog-max-len/,
    begin: statements(
      ['config set slowlog-max-len 256', 'config set min-replicas-to-write 3'],
      ['config set min-replicas-to-write 0'],
    ),
  },
  // The application's values outgrow the limit of a request.
  'etcd.large-request': {
    culprit: /too large|max-request-bytes|InvalidArgument/,
    settings: ['--max-request-bytes=32768'],
    begin: changedApplication((query) => query(`kv/put {"key":"${btoa('state')}","value":"${'eHh4'.repeat(12_000)}"}`)),
  },
  'redis.keys-command': {
    keepsDelays: true,
    culprit: /\bKEYS\b|\bkeys (command|cart|\?)|command keys|[`"“]keys[`"”]/,
    settings: ['enable-debug-command yes'],
    // DEBUG POPULATE is not replicated.
    prepare: ({ db }) => Promise.all(db.hosts.map(({ name }) => db.query(name, 'debug populate 250000'))),
    begin: repeating('keys cart:*', 0, 2),
  },
}

export const OUTCOME_SITUATIONS: Situations = Object.fromEntries(
  Object.entries(FAULTS).map(([name, fault]) => [name, { ...fault, healthyMs: 20_000, hasOnlyCulprit: true }]),
)
