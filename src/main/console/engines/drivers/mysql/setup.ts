/** The accounts that Quorate uses. */
import { t, type Translations } from '#core/base'
import { FEATURES, type Grant, type SetupLogins, type SetupOption } from '../../setup'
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
  const forOperator = (buys: Translations, ...privileges: readonly string[]): Grant => ({
    role: 'operator',
    continuesBlock: true,
    buys,
    statements: grantTo(operator, ...privileges),
  })
  return [
    {
      role: 'monitoring',
      statements: [
        createUser(monitoring),
        ...grantTo(
          monitoring,
          'REPLICATION CLIENT ON *.*',
          reading('replication_group_members'),
          reading('replication_group_member_stats'),
        ),
      ],
    },
    {
      role: 'monitoring',
      continuesBlock: true,
      buys: t`discovering replicas`,
      statements: grantTo(
        monitoring,
        'SELECT (PROCESSLIST_COMMAND,PROCESSLIST_HOST,PROCESSLIST_STATE,PROCESSLIST_TIME) ON performance_schema.threads',
      ),
    },
    { role: 'monitoring', isExtra: true, statements: grantTo(monitoring, 'REPLICATION SLAVE ON *.*') },
    {
      role: 'monitoring',
      buys: t`reading the replicas’ heartbeats`,
      statements: grantTo(
        monitoring,
        reading('replication_connection_status'),
        reading('replication_connection_configuration'),
      ),
    },
    { role: 'operator', statements: [createUser(operator)] },
    forOperator(FEATURES.primary, 'REPLICATION_SLAVE_ADMIN, RELOAD ON *.*'),
    forOperator(FEATURES.sessions, 'PROCESS, CONNECTION_ADMIN ON *.*'),
    forOperator(
      t`operating Group Replication`,
      'GROUP_REPLICATION_ADMIN ON *.*',
      reading('replication_connection_status'),
    ),
    forOperator(FEATURES.copies, 'BACKUP_ADMIN, SHOW VIEW ON *.*'),
    {
      role: 'operator',
      buys: t`changing settings, copying members, and every change of role outside Group Replication`,
      isRoot: true,
      statements: grantTo(operator, 'SYSTEM_VARIABLES_ADMIN ON *.*', 'INSERT ON mysql.plugin'),
    },
    canaryGrant(logins),
    replicationGrant(logins),
  ]
}

export const SETUP = setupOf(DIALECT, 'mysql', grants, [ACTIVITY])
