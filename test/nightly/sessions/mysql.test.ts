import { createConnection } from 'mysql2/promise'
import { expect, onTestFinished, test } from 'vitest'
import { hasMariadb } from '../../integration/engines/support/mariadb'
import { operatedMariadb } from '../../integration/engines/support/mariadb-operated'
import { hasMysql, MysqlCluster, OPERATOR } from '../../integration/engines/support/mysql'
import { OperatedConsole } from '../../integration/engines/support/operations'
import { memberOf, SECRET } from './support'

interface Server {
  readonly endpoint: string
  readonly socketPath: string
}

async function send({ socketPath }: Server, statements: string, user = 'clerk') {
  const password = user === 'root' ? '' : user
  const session = await createConnection({
    socketPath,
    user,
    password,
    multipleStatements: true,
    connectAttributes: { program_name: 'report' },
  })
  onTestFinished(() => session.destroy())
  session.on('error', () => undefined)
  return {
    outcome: session.query(statements).then(
      () => 'done',
      ({ message }: Error) => message,
    ),
  }
}
const run = async (...given: Parameters<typeof send>) => expect(await (await send(...given)).outcome).toBe('done')

/** `guess` marks the waits for metadata locks where the server does not name their holders. */
async function story(quorate: OperatedConsole, servers: readonly Server[], guess: '' | '?', source: string) {
  const [first, second, third] = servers as [Server, Server, Server]
  const [primary, replica] = [memberOf(quorate, first.endpoint), memberOf(quorate, second.endpoint)]
  await run(first, 'REVOKE PROCESS ON *.* FROM quorate', 'root')
  expect.soft(await primary.failure()).toContain('GRANT PROCESS')
  await run(
    first,
    `GRANT PROCESS ON *.* TO quorate; GRANT SELECT ON performance_schema.* TO quorate;
    CREATE USER clerk@localhost IDENTIFIED BY 'clerk'; GRANT ALL ON shop.* TO clerk@localhost;
    CREATE TABLE shop.t (id INT PRIMARY KEY, a TEXT); INSERT INTO shop.t VALUES (1, '')`,
    'root',
  )

  await run(first, `BEGIN; UPDATE shop.t SET a = '${SECRET}'`)
  const update = await send(first, `UPDATE shop.t SET a = "${SECRET}"`)
  await primary.end('cancel', (await primary.tree('0 client idle-in-transaction', '1 client waiting'))[1])
  expect(await update.outcome).toContain('interrupted')

  await send(first, 'ALTER TABLE shop.t ADD b INT')
  await primary.tree('0 client idle-in-transaction', `1 client waiting${guess}`)
  const read = await send(first, 'SELECT * FROM shop.t')
  const [root] = await primary.tree(
    '0 client idle-in-transaction',
    `1 client waiting${guess}`,
    `2 client waiting${guess}`,
  )
  await run(second, 'BEGIN; SELECT * FROM shop.t')
  await primary.end('terminate', root)
  expect(await read.outcome).toBe('done')

  const [reader, applier] = await replica.tree('0 client idle-in-transaction', `1 replay waiting${guess}`)
  await replica.refuses('terminate', applier)
  await replica.end('terminate', reader)
  await primary.refuses('terminate', await primary.replicationLink())

  await run(first, `SET GLOBAL rpl_semi_sync_${source}_timeout = 600000, GLOBAL max_connections = 1000`, 'root')
  for (const each of [second, third]) await run(each, 'STOP REPLICA IO_THREAD', 'root')
  for (const id of [2, 3]) await send(first, `INSERT INTO shop.t (id) VALUES (${id})`)
  for (const id of await primary.tree('0 client waiting', '0 client waiting')) await primary.refuses('terminate', id)

  // More rows than a poll accepts.
  for (let i = 0; i < 600; i += 1) await send(first, 'DO 1')
  expect((await primary.read()).clients[0]?.total).toBeGreaterThan(600)
}

test.skipIf(!hasMariadb())('MariaDB', async () => {
  const { mariadb, quorate } = await operatedMariadb()
  const servers = [1, 2, 3].map((n) => ({
    endpoint: mariadb.endpoint(n),
    socketPath: `${mariadb.servers.directory}/m${n}.sock`,
  }))
  await story(quorate, servers, '?', 'master')
})

test.skipIf(!hasMysql())('MySQL', async () => {
  const mysql = await MysqlCluster.start()
  const quorate = await OperatedConsole.start({ target: mysql.target(), operator: OPERATOR })
  await story(
    quorate,
    mysql.names.map((endpoint) => ({ endpoint, socketPath: mysql.socketOf(endpoint) })),
    '',
    'source',
  )
})
