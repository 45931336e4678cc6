/** The accounts that Quorate uses. */
import type { Grant, SetupLogins, SetupOption } from '../../setup'
import { TABLES } from '../mysql-family/clients/access'
import { ACTIVITY_OFFER, canaryGrant, createUser, grantTo, replicationGrant, setupOf } from '../mysql-family/setup'
import { DIALECT } from './dialect'

const reading = (table: string): string => `SELECT ON performance_schema.${table}`

const ACTIVITY: SetupOption = {
  ...ACTIVITY_OFFER,
  supplies: /performance_schema/,
  grant: (user) => ({
    role: 'monitoring',
    statements: Object.values(TABLES).map((table) => `GRANT ${reading(table)} TO '${user}';`),
  }),
}

function grants(logins: SetupLogins): Grant[] {
  const { monitoring, operator } = logins
  return [
    {
      role: 'monitoring',
      statements: [
        createUser(monitoring),
        ...grantTo(
          monitoring,
          'REPLICATION CLIENT ON *.*',
          'SELECT (PROCESSLIST_COMMAND,PROCESSLIST_HOST,PROCESSLIST_STATE,PROCESSLIST_TIME) ON performance_schema.threads',
          reading('replication_group_members'),
          reading('replication_group_member_stats'),
        ),
      ],
    },
    { role: 'monitoring', isExtra: true, statements: grantTo(monitoring, 'REPLICATION SLAVE ON *.*') },
    {
      role: 'monitoring',
      statements: grantTo(
        monitoring,
        reading('replication_connection_status'),
        reading('replication_connection_configuration'),
      ),
    },
    {
      role: 'operator',
      statements: [
        createUser(operator),
        ...grantTo(
          operator,
          'SYSTEM_VARIABLES_ADMIN, REPLICATION_SLAVE_ADMIN, RELOAD, PROCESS, CONNECTION_ADMIN ON *.*',
          'GROUP_REPLICATION_ADMIN ON *.*',
          reading('replication_connection_status'),
          'BACKUP_ADMIN, SHOW VIEW ON *.*',
          'INSERT ON mysql.plugin',
        ),
      ],
    },
    canaryGrant(logins),
    replicationGrant(logins),
  ]
}

export const SETUP = setupOf(DIALECT, 'mysql', grants, [ACTIVITY])
