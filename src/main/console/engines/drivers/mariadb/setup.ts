/** The accounts that Quorate uses. */
import { MARIADB_DIALECT } from '../mysql-family/dialect'
import { canaryGrant, createUser, grantTo, replicationGrant, setupOf } from '../mysql-family/setup'

export const SETUP = setupOf(MARIADB_DIALECT, 'mariadb', (logins) => {
  const { monitoring, operator } = logins
  return [
    { role: 'monitoring', statements: [createUser(monitoring)] },
    { role: 'monitoring', statements: grantTo(monitoring, 'SLAVE MONITOR ON *.*') },
    { role: 'monitoring', statements: grantTo(monitoring, 'REPLICATION MASTER ADMIN ON *.*', 'PROCESS ON *.*') },
    canaryGrant(logins),
    {
      role: 'operator',
      statements: [
        createUser(operator),
        ...grantTo(
          operator,
          'READ_ONLY ADMIN, REPLICATION SLAVE ADMIN, REPLICATION MASTER ADMIN, RELOAD, PROCESS, CONNECTION ADMIN, BINLOG MONITOR ON *.*',
          'SELECT ON mysql.*',
        ),
      ],
    },
    { role: 'operator', statements: grantTo(operator, 'SELECT, SHOW VIEW, TRIGGER, EVENT ON *.*') },
    replicationGrant(logins),
  ]
})
