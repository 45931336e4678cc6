import pg from 'pg'
import { expect, onTestFinished, test } from 'vitest'
import { present } from '#core/base'
import { CLUSTER, OperatedConsole, outputOf } from '../../integration/engines/support/operations'
import { operatedPatroni } from '../../integration/engines/support/patroni-operated'
import { patroniInstalled } from '../../integration/engines/support/patroni'
import { PostgresCluster } from '../../integration/engines/support/postgres'
import { OPERATOR, postgresInstalled } from '../../integration/engines/support/postgres-operated'
import { memberOf, SECRET } from './support'

const ROLES = `create role app login password 'app'; create role ${OPERATOR.user} login password '${OPERATOR.password}'`
const GRANT = `grant pg_signal_backend to ${OPERATOR.user}`

async function connect(endpoint: string, statement: string, database = 'shop') {
  const client = new pg.Client(`postgres://app:app@${endpoint}/${database}?application_name=report`)
  await client.on('error', () => undefined).connect()
  onTestFinished(() => void client.connection.stream.destroy())
  return {
    client,
    outcome: client.query(statement).then(
      () => 'done',
      ({ code }: pg.DatabaseError) => code,
    ),
  }
}

test.skipIf(!postgresInstalled())('PostgreSQL', async () => {
  const db = await PostgresCluster.start({ standbys: 1, isSynchronous: false })
  onTestFinished(() => db.close())
  await db.sql('p1', ROLES, 'create database shop owner app')
  for (const name of ['p2', 'p1'] as const) {
    await db.sql(
      name,
      ...['max_prepared_transactions = 2', 'max_standby_streaming_delay = -1'].map(
        (each) => `alter system set ${each}`,
      ),
    )
    await db.servers.kill(name)
    db.servers.restart(name)
    await db.untilTrue(name, 'true')
  }
  const [p1, p2] = [db.endpoint('p1'), db.endpoint('p2')]
  const run = async (...given: Parameters<typeof connect>) =>
    expect(await (await connect(...given)).outcome).toBe('done')
  await run(p1, `create table t (a text); insert into t values ('one')`)
  const quorate = await OperatedConsole.start({ target: db.target(), operator: OPERATOR })
  const [primary, standby] = [memberOf(quorate, p1), memberOf(quorate, p2)]

  // A write behind a schema change behind an idle transaction.
  const holder = await connect(p1, `begin; select * from t where a = '${SECRET}'`)
  await holder.outcome
  const change = await connect(p1, 'alter table t add b int')
  await db.untilTrue('p1', 'exists (select from pg_locks where not granted)')
  const write = await connect(p1, `insert into t values ($x$${SECRET}$x$)`)
  const [root, , last] = await primary.tree('0 client idle-in-transaction', '1 client waiting', '2 client waiting')
  expect.soft((await primary.read()).blocking[0]).toMatchObject({ blocks: 2, holds: 'AccessShareLock (public.t)' })
  await primary.refuses('terminate', root, 'privileges')
  await db.sql('p1', GRANT)
  await primary.refuses('cancel', root)
  for (const id of ['1; select 1', root.replace(/@.*/, '@00000000')])
    expect(outputOf(await primary.plan('terminate', id))).toContain('has no session')
  await primary.end('cancel', last)
  expect(await write.outcome).toBe('57014')

  // The connection goes on to another transaction between plan and run.
  const { plan } = await primary.plan('terminate', root)
  await holder.client.query('commit')
  await holder.client.query('begin')
  expect(outputOf(await quorate.apply(present(plan, 'it was planned')))).toContain('moved on to other work')
  await holder.client.query('commit')
  expect(await change.outcome).toBe('done')

  // Replay waits for a reader's lock, and then for a reader's snapshot.
  await primary.refuses('terminate', await primary.replicationLink())
  await run(p2, 'begin; select * from t')
  await run(p1, 'alter table t add c int')
  await db.untilTrue('p2', 'exists (select from pg_locks where not granted)')
  await connect(p2, 'select * from t')
  const [reader, startup] = await standby.tree('0 client idle-in-transaction', '1 replay waiting', '2 client waiting')
  await standby.refuses('terminate', startup)
  await standby.end('terminate', reader)
  await run(p2, 'begin isolation level repeatable read; select 1')
  for (const statement of [`update t set a = 'two'`, 'vacuum t', `insert into t values ('three')`])
    await run(p1, statement)
  await standby.end('terminate', (await standby.tree('0 client idle-in-transaction', '1 replay waiting?'))[0])
  await standby.tree()

  await run(p1, `begin; update t set a = 'four'; prepare transaction '${SECRET}'`)
  const update = await connect(p1, `update t set a = 'five'`)
  await primary.refuses('terminate', (await primary.tree('0 prepared idle-in-transaction', '1 client waiting'))[0])
  await run(p1, `rollback prepared '${SECRET}'`)
  await update.outcome

  await db.set('p1', { synchronous_standby_names: 'absent' })
  await primary.tree()
  await connect(p1, `insert into t values ('six')`)
  await primary.refuses('cancel', (await primary.tree('0 client waiting'))[0])

  // Without a console, and with a member down.
  await db.servers.kill('p2')
  await quorate.stop()
  const { members } = JSON.parse((await quorate.succeed('sessions', CLUSTER)).stdout)
  expect(members.filter(({ error }: { error: unknown }) => error === null)).toHaveLength(1)
})

test.skipIf(!patroniInstalled())('Patroni', async () => {
  const { cluster, quorate, leader } = await operatedPatroni({ hasLogin: true })
  await cluster.sql(leader, `${ROLES}; ${GRANT}; grant all on keys to app`)
  const primary = memberOf(quorate, leader)
  await (
    await connect(cluster.databaseOf(leader), 'begin; lock keys', 'postgres')
  ).outcome
  const write = await connect(cluster.databaseOf(leader), `insert into keys values ('${SECRET}')`, 'postgres')
  const [root] = await primary.tree('0 client idle-in-transaction', '1 client waiting')
  await primary.refuses('terminate', root, 'privileges')
  await quorate.succeed(
    'cluster',
    'operator',
    CLUSTER,
    '--user',
    OPERATOR.user,
    '--password-file',
    quorate.file(OPERATOR.password),
  )
  await primary.end('terminate', root)
  expect(await write.outcome).toBe('done')
})
