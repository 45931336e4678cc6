/** A MariaDB primary with two replicas, a console that may operate it, and a store for the writer. */
import { createConnection, type Connection, type RowDataPacket } from 'mysql2/promise'
import { onTestFinished } from 'vitest'
import type { Login } from '#contract/engines'
import { operatorGrantsOf } from './grants'
import { APP, MariadbCluster, NUMBERS, type MariadbServers } from './mariadb'
import { OperatedConsole } from './operations'
import type { Store } from './operations-writer'

export const OPERATOR = { user: 'quorate_operator', password: 'operator-sesame' }
export const REPLICATION = { user: 'copier', password: 'copies' }
/** Created by `GRANT_ALL`. */
export const PRIVILEGED = { user: 'legacy', password: 'almighty' }
export const GRANT_ALL = `GRANT ALL ON *.* TO ${PRIVILEGED.user} IDENTIFIED BY '${PRIVILEGED.password}'`
export const KEYS = `CREATE TABLE shop.written (id VARCHAR(32) PRIMARY KEY)`

const GRANTS = operatorGrantsOf('mariadb', OPERATOR.password)
  // Only a copy may read all data, and only `set` needs SUPER.
  .filter((line) => !/SHOW VIEW|SUPER/.test(line))
  .join('\n')
const CONNECT_TIMEOUT_MS = 1_000

/** Connects to the first server without `read_only`, as a connector's failover mode does. */
async function connectToWritable(mariadb: MariadbServers, login: Login): Promise<[number, Connection]> {
  for (const n of NUMBERS) {
    const options = { host: '127.0.0.1', port: mariadb.port(n), ...login, connectTimeout: CONNECT_TIMEOUT_MS }
    const connection = await createConnection(options).catch(() => null)
    connection?.on('error', () => undefined)
    const result = await connection
      ?.query<RowDataPacket[]>('SELECT 1 FROM DUAL WHERE NOT @@read_only')
      .catch(() => null)
    if (connection && result?.[0].length === 1) return [n, connection]
    connection?.destroy()
  }
  throw new Error('No server is writable.')
}

export async function findPrimary(mariadb: MariadbServers): Promise<number> {
  const [n, connection] = await connectToWritable(mariadb, APP)
  connection.destroy()
  return n
}

export const mariadbStore = (mariadb: MariadbServers, login: Login = APP): Store => ({
  async connect() {
    const [, connection] = await connectToWritable(mariadb, login)
    const closed = new AbortController()
    return {
      write: (key) =>
        new Promise((resolve, reject) => {
          closed.signal.onabort = () => reject(new Error('closed'))
          connection.query('INSERT INTO shop.written VALUES (?)', [key]).then(resolve, reject)
        }),
      close() {
        closed.abort()
        connection.destroy()
      },
    }
  },
  readAll: async () => (await mariadb.sql(await findPrimary(mariadb), 'SELECT id FROM shop.written')).split('\n'),
})

export async function operatedMariadb(...options: Parameters<typeof MariadbCluster.start>) {
  const mariadb = await MariadbCluster.start(...options)
  onTestFinished(() => mariadb.close())
  await mariadb.sql(1, `${GRANTS} ${KEYS}`)
  for (const n of [2, 3]) await mariadb.catchUp(n, 1)
  const quorate = await OperatedConsole.start({
    // MySQL's scheme must lead to MariaDB's driver and verbs.
    target: { ...mariadb.target(), engine: 'mysql' },
    operator: OPERATOR,
    replication: REPLICATION,
  })
  /** Each server's role, with the server that it replicates from. */
  const roles = (numbers: readonly number[] = NUMBERS): Promise<string[]> =>
    Promise.all(
      numbers.map(async (n) => {
        const [settings = '', status] = (
          await mariadb.sql(n, 'SELECT @@read_only, @@rpl_semi_sync_master_enabled; SHOW SLAVE STATUS')
        ).split('\n')
        const [readOnly, semiSync] = settings.split('\t')
        const [, , , port, , , , , , , io, sql] = status?.split('\t') ?? []
        const source = NUMBERS.find((each) => String(mariadb.port(each)) === port)
        return [
          readOnly === '1' ? 'read-only' : 'writable',
          ...(semiSync === '1' ? ['semi-sync'] : []),
          ...(status === undefined ? [] : [io === 'Yes' && sql === 'Yes' ? `follows ${source}` : 'stopped']),
        ].join(' ')
      }),
    )
  return { mariadb, quorate, store: mariadbStore(mariadb), roles }
}

/** What `roles` returns while `primary` leads. */
export const ledBy = (primary: number, numbers: readonly number[] = NUMBERS): string[] =>
  numbers.map((n) => (n === primary ? 'writable semi-sync' : `read-only follows ${primary}`))
