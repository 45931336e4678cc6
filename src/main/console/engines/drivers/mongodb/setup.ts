/** The roles and users that Quorate uses. */
import * as v from 'valibot'
import { parse } from 'yaml'
import type { Login } from '#contract/engines'
import { t } from '#core/base'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineSetup } from '../../engine'
import { orClose, statementsOf, withInput, type SetupOption } from '../../setup'
import { Client, hasCode } from './client'
import { CANARY } from './constants'
import { authSourceOf, logIn } from './login'

const ROLE_EXISTS = 51_002
const USER_EXISTS = 51_003
const CLUSTER = '{ cluster: true }'

const createRole = (role: string, resource: string, ...actions: readonly string[]): string =>
  `db.createRole({ role: "${role}", roles: [], privileges: [{ resource: ${resource}, actions: ["${actions.join('", "')}"] }] })`

const createUser = ({ user, password }: Login, role: string): string =>
  `db.createUser({ user: "${user}", pwd: "${password}", roles: ["${role}"] })`

const grants: EngineSetup['grants'] = ({ monitoring, canary, operator }) => [
  {
    role: 'monitoring',
    statements: [
      'use admin',
      createRole('quorate', CLUSTER, 'replSetGetStatus', 'replSetGetConfig', 'serverStatus'),
      createUser(monitoring, 'quorate'),
    ],
  },
  {
    role: 'canary',
    statements: [
      createRole(
        'quorateCanary',
        `{ db: "${CANARY.database}", collection: "${CANARY.collection}" }`,
        'insert',
        'update',
      ),
      createUser(canary, 'quorateCanary'),
    ],
  },
  { role: 'operator', statements: [createRole('quorateOperator', CLUSTER, 'replSetStateChange', 'inprog')] },
  { role: 'operator', statements: [createUser(operator, 'quorateOperator')] },
]

const ACTIVITY: SetupOption = {
  id: 'activity',
  title: t`Activity`,
  offer: t`Set this up to show who writes and who waits. It lets the monitoring login see other users’ statements.`,
  note: t`Quorate tries the new grant within an hour, or when it is restarted.`,
  supplies: /^inprog$/,
  grant: (user) => ({
    role: 'monitoring',
    statements: [
      'use admin',
      createRole('quorateActivity', CLUSTER, 'inprog'),
      `db.runCommand({ grantRolesToUser: "${user}", roles: ["quorateActivity"] })`,
    ],
  }),
}

const argumentSchema = v.union([
  v.object({ grantRolesToUser: v.string(), roles: v.array(v.string()) }),
  v.object({ role: v.string(), privileges: v.array(v.unknown()) }),
  v.object({ user: v.string(), pwd: v.string(), roles: v.array(v.string()) }),
])

/**
 * Returns each creation, followed by the grant that an existing role or user lacks. Only roles of `admin` may have
 * privileges on the cluster, whereas users belong to `source`.
 */
function commandsOf(statement: string, source: string): (readonly [database: string, command: object])[] {
  const [, literal] = /^db\.\w+\((.*)\)$/.exec(statement) ?? []
  if (literal === undefined) return []
  // The object literals above are YAML too.
  const argument = v.parse(argumentSchema, parse(literal))
  if ('role' in argument)
    return [
      ['admin', { createRole: argument.role, roles: [], privileges: [] }],
      ['admin', { grantPrivilegesToRole: argument.role, privileges: argument.privileges }],
    ]
  const roles = argument.roles.map((role) => ({ role, db: 'admin' }))
  if ('grantRolesToUser' in argument) return [[source, { ...argument, roles }]]
  return [
    [source, { createUser: argument.user, pwd: argument.pwd, roles: [] }],
    [source, { grantRolesToUser: argument.user, roles }],
  ]
}

export const SETUP: EngineSetup = {
  separator: '_',
  grants,
  options: [ACTIVITY],
  mayBeOpen: true,
  script: (wanted, _logins, options) =>
    withInput('mongosh --quiet "$@" --file /dev/stdin', [
      'function run(database, command) {',
      '  try { db.getSiblingDB(database).runCommand(command) }',
      `  catch (error) { if (![${ROLE_EXISTS}, ${USER_EXISTS}].includes(error.code)) throw error }`,
      '}',
      ...statementsOf(wanted)
        .flatMap((each) => commandsOf(each, options?.['auth-source'] ?? options?.['database'] ?? 'admin'))
        .map((each) => `run(${JSON.stringify(each).slice(1, -1)})`),
    ]),
  administrator: {
    usualName: 'admin',
    async connect({ endpoint }, access) {
      const source = await authSourceOf(access.options)
      const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
      const client = new Client(transport)
      await orClose(logIn(client), transport)
      return {
        async run({ statements }) {
          for (const [database, command] of statements.flatMap((each) => commandsOf(each, source)))
            await client.command(command, database).catch((error: unknown) => {
              if (!hasCode(error, ROLE_EXISTS) && !hasCode(error, USER_EXISTS)) throw error
            })
        },
        close: () => transport.close(),
      }
    },
  },
}
