/** PostgreSQL with host commands, a console that may operate it, and a store for the writer. */
import path from 'node:path'
import pg from 'pg'
import { onTestFinished } from 'vitest'
import type { Service } from '#contract/operation-settings'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { operatorGrantsOf } from './grants'
import { serviceFlags, startHostCommands } from './host-commands'
import { CLUSTER, OperatedConsole } from './operations'
import type { Store } from './operations-writer'
import { PostgresCluster, program, type Layout, type Name } from './postgres'
import { installed, PATIENCE_MS } from './servers'
import { chosenPrograms } from './versions'

export const OPERATOR = { user: 'quorate_operator', password: 'operator-sesame' }
const GRANTS = operatorGrantsOf('postgres', OPERATOR.password)
const CONNECT_TIMEOUT_MS = 1_000
const FAST_SHUTDOWN = 'SIGINT'

export const postgresInstalled = (): boolean => installed('postgresql openssh-server', program('postgres'), 'sshd')

/** Tries all members at once, so that one that hangs delays nothing. */
async function connectToPrimary(
  db: PostgresCluster,
  timeoutMs = PATIENCE_MS,
): Promise<{ name: Name; client: pg.Client }> {
  const attempts = db.names.map((name) => ({
    name,
    client: new pg.Client({ host: '127.0.0.1', port: Number(db.port(name)), user: 'postgres', database: 'postgres' }),
  }))
  const primary = Promise.any(
    attempts.map(async (attempt) => {
      await attempt.client.on('error', () => undefined).connect()
      const { rowCount } = await attempt.client.query('select where not pg_is_in_recovery()')
      if (rowCount === 0) throw new Error(`${attempt.name} is a standby.`)
      return attempt
    }),
  ).catch(() => null)
  const found = await withTimeoutOr(primary, timeoutMs, null)
  for (const attempt of attempts) if (attempt !== found) attempt.client.connection.stream.destroy()
  if (found === null) throw new Error('There is no primary.')
  return found
}

const storeOf = (db: PostgresCluster): Store => ({
  async connect() {
    const { client } = await connectToPrimary(db, CONNECT_TIMEOUT_MS)
    return {
      write: (key) => client.query('insert into notes values ($1)', [key]),
      close: () => client.connection.stream.destroy(),
    }
  },
  async readAll() {
    const { client } = await connectToPrimary(db)
    const { rows } = await client.query<{ text: string }>('select text from notes').finally(() => client.end())
    return rows.map(({ text }) => text)
  },
})

/** Members are addressed by `db.endpoint(name)`, which also works in a layout without names. */
export async function operatedPostgres(layout: Layout = {}) {
  const db = await PostgresCluster.start(layout)
  onTestFinished(() => db.close())
  const [hosts] = await Promise.all([startHostCommands(db.servers, FAST_SHUTDOWN), db.sql('p1', ...GRANTS)])
  onTestFinished(() => hosts.close())
  const quorate = await OperatedConsole.start({ target: db.target(), operator: OPERATOR })
  const programs = chosenPrograms('postgresql') === null ? {} : { binDir: path.dirname(program('psql')) }
  const setService = (name: Name, changes: Partial<Service> = {}) =>
    quorate.succeed(
      ...['cluster', 'service', CLUSTER, db.endpoint(name)],
      ...serviceFlags({ ...hosts.serviceOf(name), ...programs, ...changes }),
    )
  for (const name of db.names) await setService(name)
  async function findPrimary(): Promise<Name> {
    const { name, client } = await connectToPrimary(db)
    await client.end()
    return name
  }
  return { db, hosts, quorate, store: storeOf(db), findPrimary, setService }
}
