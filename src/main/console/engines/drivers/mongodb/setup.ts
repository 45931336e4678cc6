/** The roles and users that Quorate uses. */
import * as v from 'valibot'
import { parse } from 'yaml'
import type { Login } from '#contract/engines'
import { t } from '#core/base'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineSetup } from '../../engine'
import {
  existsMessage,
  orClose,
  resetMessage,
  statementsOf,
  withInput,
  type Grant,
  type LoginGrants,
  type SetupOption,
} from '../../setup'
import { Client, hasCode } from './client'
import { CANARY } from './constants'
import { authSourceOf, logIn } from './login'

const ROLE_EXISTS = 51_002
const USER_EXISTS = 51_003
const CLUSTER = '{ cluster: true }'

const MONITORING = ['replSetGetStatus', 'replSetGetConfig', 'serverStatus']
const OPERATING = ['replSetStateChange', 'inprog']

const createRole = (role: string, resource: string, ...actions: readonly string[]): string =>
  `db.createRole({ role: "${role}", roles: [], privileges: [{ resource: ${resource}, actions: ["${actions.join('", "')}"] }] })`

const createUser = ({ user, password }: Login, role: string): string =>
  `db.createUser({ user: "${user}", pwd: "${password}", roles: ["${role}"] })`

const grants: EngineSetup['grants'] = ({ monitoring, canary, operator }) => [
  {
    role: 'monitoring',
    statements: ['use admin', createRole('quorate', CLUSTER, ...MONITORING), createUser(monitoring, 'quorate')],
    proof: MONITORING.join(' '),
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
  ...[createRole('quorateOperator', CLUSTER, ...OPERATING), createUser(operator, 'quorateOperator')].map(
    (statement): Grant => ({ role: 'operator', statements: [statement], proof: OPERATING.join(' ') }),
  ),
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
  v.object({ user: v.string(), roles: v.array(v.string()) }),
])
const usersSchema = v.object({
  users: v.array(v.object({ roles: v.array(v.object({ role: v.string(), db: v.string() })) })),
})
const statusSchema = v.object({
  authInfo: v.object({ authenticatedUserPrivileges: v.array(v.object({ actions: v.array(v.string()) })) }),
})

/** The object literals above are YAML too. */
const argumentsOf = (own: readonly Grant[]): v.InferOutput<typeof argumentSchema>[] =>
  statementsOf(own).flatMap((statement) => {
    const [, literal] = /^db\.\w+\((.*)\)$/.exec(statement) ?? []
    return literal === undefined ? [] : v.parse(argumentSchema, parse(literal))
  })

type Command = readonly [database: string, command: object]

/**
 * For a user that exists. Only roles of `admin` may have privileges on the cluster, whereas users belong to `source`.
 */
const commandsOf = (own: readonly Grant[], user: string, source: string): Command[] =>
  argumentsOf(own).flatMap((argument): Command[] =>
    'role' in argument
      ? [
          ['admin', { createRole: argument.role, roles: [], privileges: [] }],
          ['admin', { grantPrivilegesToRole: argument.role, privileges: argument.privileges }],
        ]
      : [[source, { grantRolesToUser: user, roles: argument.roles.map((role) => ({ role, db: 'admin' })) }]],
  )

/** For SCRAM-SHA-256, the server takes only the password itself. It keeps that out of its log and oplog. */
const creationOf = ({ user, password }: Login): object => ({ createUser: user, pwd: password, roles: [] })

const FUNCTIONS = `let status = 0
function run(database, command) {
  try { db.getSiblingDB(database).runCommand(command); return true }
  catch (error) { if (![${ROLE_EXISTS}, ${USER_EXISTS}].includes(error.code)) throw error; return false }
}
function setUp(source, creation, mayReset, commands) {
  let isNew = false
  try {
    isNew = creation !== null && run(source, creation)
    if (creation !== null && !isNew) {
      if (!mayReset) return print(\`${existsMessage('${creation.createUser}')}\`)
      run(source, { updateUser: creation.createUser, pwd: creation.pwd })
      print(\`${resetMessage('${creation.createUser}')}\`)
    }
    for (const [database, command] of commands) run(database, command)
  } catch (error) {
    print(error.message)
    status = 1
    if (isNew) run(source, { dropUser: creation.createUser })
  }
}`

function callOf({ login, isInUse, reset, grants: own }: LoginGrants, source: string): string {
  const parameters = [
    source,
    isInUse ? null : creationOf(login),
    reset === 'created-here',
    commandsOf(own, login.user, source),
  ]
  return `setUp(${JSON.stringify(parameters).slice(1, -1)})`
}

export const SETUP: EngineSetup = {
  separator: '_',
  grants,
  options: [ACTIVITY],
  mayBeOpen: true,
  script(wanted, options) {
    const source = options?.['auth-source'] ?? options?.['database'] ?? 'admin'
    const lines = [FUNCTIONS, ...wanted.map((each) => callOf(each, source)), 'quit(status)']
    return withInput('mongosh --quiet "$@" --file /dev/stdin', lines)
  },
  administrator: {
    usualName: 'admin',
    async connect({ endpoint }, access) {
      const source = await authSourceOf(access.options)
      const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
      const client = new Client(transport)
      await orClose(logIn(client), transport)
      const createsAnew = async ([database, command]: Command): Promise<boolean> => {
        try {
          await client.command(command, database)
          return true
        } catch (error) {
          if (hasCode(error, ROLE_EXISTS) || hasCode(error, USER_EXISTS)) return false
          throw error
        }
      }
      return {
        create: async ({ login }) => ((await createsAnew([source, creationOf(login)])) ? 'created' : 'exists'),
        async account({ login, grants: own }) {
          const [found] = v.parse(usersSchema, await client.command({ usersInfo: login.user }, source)).users
          const names = argumentsOf(own).flatMap((each) => ('role' in each ? each.role : []))
          const areOwn = found?.roles.map(({ role, db }) => db === 'admin' && names.includes(role))
          return areOwn ? { hasSetupGrants: areOwn.includes(true), hasOtherRights: areOwn.includes(false) } : null
        },
        reset: ({ login }) => client.command({ updateUser: login.user, pwd: login.password }, source),
        drop: (user) => client.command({ dropUser: user }, source),
        async run(grant, user) {
          for (const command of commandsOf([grant], user, source)) await createsAnew(command)
        },
        isPrimary: async () => v.is(v.object({ ismaster: v.literal(true) }), await client.command({ isMaster: 1 })),
        async holds({ proof = '' }) {
          const status = v.parse(statusSchema, await client.command({ connectionStatus: 1, showPrivileges: true }))
          const held = status.authInfo.authenticatedUserPrivileges.flatMap(({ actions }) => actions)
          return held.includes('anyAction') || proof.split(' ').every((each) => held.includes(each))
        },
        close: () => transport.close(),
      }
    },
  },
}
