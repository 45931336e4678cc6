/** How accounts are created, and the grants that MySQL and MariaDB share. */
import type { Login } from '#contract/engines'
import { t } from '#core/base'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineSetup } from '../../engine'
import { orClose, statementsOf, withInput, type Grant, type SetupLogins, type SetupOption } from '../../setup'
import { Client } from './connection'
import type { Dialect } from './dialect'
import { CANARY_TABLE } from './spec'

export const createUser = ({ user, password }: Login): string => `CREATE USER ${user} IDENTIFIED BY '${password}';`

export const grantTo = ({ user }: Login, ...privileges: readonly string[]): string[] =>
  privileges.map((each) => `GRANT ${each} TO ${user};`)

export const canaryGrant = ({ canary }: SetupLogins): Grant => ({
  role: 'canary',
  statements: [
    'CREATE DATABASE quorate;',
    `CREATE TABLE ${CANARY_TABLE} (id INT PRIMARY KEY, written_at DATETIME(6) NOT NULL) ENGINE = InnoDB;`,
    createUser(canary),
    ...grantTo(canary, `SELECT, INSERT, UPDATE ON ${CANARY_TABLE}`),
  ],
})

export const replicationGrant = ({ replication }: SetupLogins): Grant => ({
  role: 'replication',
  statements: [createUser(replication), ...grantTo(replication, 'REPLICATION SLAVE ON *.*')],
})

const repeatable = (statement: string): string => statement.replace(/^CREATE \w+/, '$& IF NOT EXISTS')

/** read_only does not bind an administrator, whose statements would be errant transactions on a replica. */
const exitOnReplica = (program: string): string[] => [
  `source=$(${program} "$@" -Ne 'SHOW REPLICA STATUS')`,
  `[ -z "$source" ] || { echo 'This server is a replica. Run the script on the primary.' >&2; exit 1; }`,
]

export const ACTIVITY_OFFER = {
  id: 'activity',
  title: t`Activity`,
  offer: t`Set this up to show who writes and who waits. It lets the monitoring login see other users’ statements.`,
} as const

/** `program` is the command-line client. */
export const setupOf = (
  dialect: Dialect,
  program: string,
  grants: EngineSetup['grants'],
  options: readonly SetupOption[],
): EngineSetup => ({
  separator: '_',
  grants,
  options,
  script: (wanted) => [
    ...(wanted.every(({ isSetting }) => isSetting) ? [] : exitOnReplica(program)),
    ...withInput(`${program} "$@"`, statementsOf(wanted).map(repeatable)),
  ],
  administrator: {
    usualName: 'root',
    async connect({ endpoint }, access) {
      const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
      const client = new Client(transport, dialect)
      const close = (): void => {
        client.close()
        transport.close()
      }
      await orClose(client.logIn(), { close })
      return {
        async run({ statements }) {
          for (const statement of statements) await client.query(repeatable(statement))
        },
        close,
      }
    },
  },
})
