import { describe, test } from 'vitest'
import { hasMysql, MysqlCluster, OPERATOR, REPLICATION } from '#test/integration/engines/support/mysql'
import { OperatedConsole } from '#test/integration/engines/support/operations'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { record } from './record'

describe.skipIf(!hasMysql())('MySQL', () => {
  // The server comes with no tool for a switchover.
  test('replication', async () => {
    const mysql = await MysqlCluster.start()
    const quorate = await OperatedConsole.start({
      target: mysql.target(),
      operator: OPERATOR,
      replication: REPLICATION,
    })
    const own = await underWriter(mysql.store(), () => quorate.perform('switchover'))
    record({ setup: 'MySQL, semi-synchronous', quorate: own })
  })

  test('a group', async () => {
    const mysql = await MysqlCluster.start({ isGroup: true })
    const [first] = mysql.names
    const quorate = await OperatedConsole.start({ target: mysql.target(), operator: OPERATOR })
    const own = await underWriter(mysql.store(), () => quorate.perform('switchover'))
    const tool = await underWriter(mysql.store(), () =>
      mysql.sql(first, 'SELECT group_replication_set_as_primary(@@server_uuid, 10)'),
    )
    record({ setup: 'MySQL, Group Replication', quorate: own, tool: { name: 'set_as_primary()', ...tool } })
  })
})
