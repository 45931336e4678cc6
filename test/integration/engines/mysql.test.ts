import { test } from 'vitest'
import { hasMysql, MysqlCluster } from './support/mysql'
import { watch } from './support/watched'
import { expectPlansChangeNothing } from './support/planning'

test.skipIf(!hasMysql())('MySQL: one address shows three servers; the primary is killed, and returns', async () => {
  const mysql = await MysqlCluster.start()
  const [primary, replica] = mysql.names
  const watched = await watch(mysql.target(replica))
  const healthy = new RegExp(`^Writes go on\\. ${primary} .*2 standbys`)
  await watched.untilSaid(healthy)
  await expectPlansChangeNothing(watched, () => mysql.sql(primary, 'SHOW GLOBAL VARIABLES'))

  await mysql.servers.kill(primary)
  await watched.untilSaid(/^Writes have stopped.* No member is primary/)
  await watched.untilFiring('no-leader')

  // Its cache of logins is empty now.
  mysql.servers.restart(primary)
  await watched.untilSaid(healthy)
})
