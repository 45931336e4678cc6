/** The accounts that Quorate uses. */
import { t } from '#core/base'
import { FEATURES, type Grant, type SetupLogins, type SetupOption } from '../../setup'
import { MARIADB_DIALECT } from '../mysql-family/dialect'
import { ACTIVITY_OFFER, canaryGrant, createUser, grantTo, replicationGrant, setupOf } from '../mysql-family/setup'

const OPTIONS: readonly SetupOption[] = [
  {
    ...ACTIVITY_OFFER,
    note: t`A new grant of PROCESS takes effect when Quorate next logs in.`,
    supplies: /^PROCESS$/,
    grant: (user) => ({ role: 'monitoring', statements: [`GRANT PROCESS ON *.* TO '${user}';`] }),
  },
  {
    id: 'userstat',
    title: t`User statistics`,
    offer: t`Set this up to show each user’s writes, also those of brief connections. It turns on userstat on every member.`,
    note: t`MariaDB cannot store this setting. To keep it after a restart, add userstat=1 to each member’s option file.`,
    supplies: /^userstat=/,
    grant: () => ({ role: 'monitoring', isSetting: true, statements: ['SET GLOBAL userstat = 1;'] }),
  },
]

function grants(logins: SetupLogins): Grant[] {
  const { monitoring, operator } = logins
  return [
    { role: 'monitoring', statements: [createUser(monitoring)] },
    { role: 'monitoring', statements: grantTo(monitoring, 'SLAVE MONITOR ON *.*') },
    {
      role: 'monitoring',
      buys: t`discovering replicas`,
      statements: grantTo(monitoring, 'REPLICATION MASTER ADMIN ON *.*'),
    },
    {
      role: 'monitoring',
      continuesBlock: true,
      buys: t`showing sessions`,
      statements: grantTo(monitoring, 'PROCESS ON *.*'),
    },
    canaryGrant(logins),
    { role: 'operator', statements: [createUser(operator)] },
    {
      role: 'operator',
      continuesBlock: true,
      buys: FEATURES.primary,
      statements: grantTo(
        operator,
        'READ_ONLY ADMIN, REPLICATION SLAVE ADMIN, REPLICATION MASTER ADMIN, RELOAD, BINLOG MONITOR ON *.*',
        'SELECT ON mysql.*',
      ),
    },
    {
      role: 'operator',
      continuesBlock: true,
      buys: FEATURES.sessions,
      statements: grantTo(operator, 'PROCESS, CONNECTION ADMIN ON *.*'),
    },
    {
      role: 'operator',
      buys: FEATURES.copies,
      statements: grantTo(operator, 'SELECT, SHOW VIEW, TRIGGER, EVENT ON *.*'),
    },
    {
      role: 'operator',
      buys: t`changing the binary log’s settings`,
      statements: grantTo(operator, 'BINLOG ADMIN ON *.*'),
    },
    {
      role: 'operator',
      buys: t`changing most settings and moving scheduled events`,
      isRoot: true,
      statements: grantTo(operator, 'SUPER ON *.*'),
    },
    replicationGrant(logins),
  ]
}

export const SETUP = setupOf(MARIADB_DIALECT, 'mariadb', grants, OPTIONS)
