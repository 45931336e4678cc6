/** The commands that `set` prints when it refuses a change, on MySQL. */
import path from 'node:path'
import { test } from 'vitest'
import { installMysql, SMALL_MYSQL } from '#test/recipes/mysql-family'
import { expectCommandsWork } from '../../integration/engines/support/by-hand'
import { CASES, ERRORS, loneServer } from '../../integration/engines/support/by-hand-mysql'
import { hasMysql } from '../../integration/engines/support/mysql'
import { programsOf } from '../../integration/engines/support/versions'

test.runIf(hasMysql())('MySQL takes the printed commands', { timeout: 300_000 }, async () => {
  const server = await loneServer({
    engine: 'mysql',
    server: path.join(programsOf('mysql-server') ?? '', 'mysqld'),
    client: path.join(programsOf('mysql-client') ?? '', 'mysql'),
    options: SMALL_MYSQL.map((flag) => flag.replace(/^--/, '')),
    install: (servers, dataDir) =>
      installMysql(servers.place('install'), { dataDir, options: [], password: 'PASSWORD', statements: [] }),
  })
  await server.run(`SET PERSIST binlog_format = 'ROW'`)
  await expectCommandsWork(
    server,
    [
      ...CASES,
      ['transaction_isolation=READ-COMMITTED', 'READ-COMMITTED'],
      ['default_password_lifetime=90', '90'],
      ['tls_version=TLSv1.3', 'TLSv1.3'],
      ['binlog_format=MIXED', 'MIXED', 'restart'],
      ['foreign_key_checks=0', 'OFF'],
    ],
    ERRORS,
  )
})
