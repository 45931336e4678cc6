/** Patroni with a console that may operate it, and a store for the writer. */
import pg from 'pg'
import { onTestFinished } from 'vitest'
import { until } from '../../support/until'
import { OperatedConsole } from './operations'
import type { Store } from './operations-writer'
import { PatroniCluster, type PatroniOptions } from './patroni'
import { PATIENCE_MS } from './servers'

export const MEMBERS = ['p1', 'p2', 'p3']
export const REST_LOGIN = { user: 'patroni', password: 'rest-sesame' }
const CONNECT_TIMEOUT_MS = 1_000

/** Finds the primary as libpq does with `target_session_attrs=read-write`. */
function storeOf(cluster: PatroniCluster): Store {
  let first = 0
  const connect = async (): Promise<pg.Client> => {
    const name = MEMBERS[first] ?? ''
    const client = new pg.Client({
      connectionString: `postgres://postgres@${cluster.databaseOf(name)}/postgres`,
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    }).on('error', () => undefined)
    try {
      await client.connect()
      if ((await client.query('select where pg_is_in_recovery()')).rowCount === 0) return client
      throw new Error(`${name} is a standby.`)
    } catch (error) {
      void client.end()
      if (MEMBERS[first] === name) first = (first + 1) % MEMBERS.length
      throw error
    }
  }
  return {
    async connect() {
      const client = await connect()
      return { write: (key) => client.query('insert into keys values ($1)', [key]), close: () => client.end() }
    },
    async readAll() {
      const client = await connect()
      const { rows } = await client.query<{ key: string }>('select key from keys').finally(() => client.end())
      return rows.map(({ key }) => key)
    },
  }
}

export async function operatedPatroni(options: PatroniOptions = {}) {
  const cluster = await PatroniCluster.start(options)
  onTestFinished(() => cluster.close())
  const [leader, [second = '', third = '']] = [await cluster.leader(), await cluster.standbys()]
  await cluster.sql(leader, 'create table keys (key text)')
  const quorate = await OperatedConsole.start({ target: cluster.target() })

  const streaming = async (): Promise<string[]> =>
    (
      await cluster.sql(
        await cluster.leader(),
        `select application_name from pg_stat_replication where state = 'streaming' order by 1`,
      )
    )
      .split('\n')
      .filter(Boolean)
  /** Stops the standby's WAL receiver, which the primary still lists as streaming. Returns what lets it go on. */
  const cutOff = async (name: string): Promise<() => void> => {
    const receiver = await until(`the WAL receiver of ${name}`, PATIENCE_MS, async () => {
      return Number(await cluster.sql(name, `select pid from pg_stat_wal_receiver where status = 'streaming'`)) || false
    })
    process.kill(receiver, 'SIGSTOP')
    return () => void process.kill(receiver, 'SIGCONT')
  }
  /** After `cutOff`: the primary no longer lists the standby. */
  const dropSender = async (name: string): Promise<void> => {
    const query = `select pg_terminate_backend(pid) from pg_stat_replication where application_name = '${name}'`
    await until(`the WAL sender of ${name} to exit`, PATIENCE_MS, async () => {
      return (await cluster.sql(await cluster.leader(), query)).trim() === ''
    })
  }
  return { cluster, quorate, store: storeOf(cluster), leader, second, third, streaming, cutOff, dropSender }
}
