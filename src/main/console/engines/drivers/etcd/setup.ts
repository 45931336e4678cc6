/** The users that Quorate needs once authentication is enabled. */
import { t } from '#core/base'
import type { EngineSetup } from '../../engine'
import { existsMessage, resetMessage, statementsOf, warn, type LoginGrants } from '../../setup'
import { CANARY_KEY } from './constants'

const ETCDCTL = 'etcdctl "$@"'

/** What is left of a statement once the user exists. */
function forExistingUser(statement: string): string[] {
  const [, kind, name] = /^etcdctl (user|role) add ([\w-]+)/.exec(statement) ?? []
  if (kind === 'user') return []
  const command = ETCDCTL + statement.slice('etcdctl'.length)
  return [kind === 'role' ? `{ ${ETCDCTL} role get ${name} >/dev/null 2>&1 || ${command}; }` : command]
}

/** etcdctl cannot send a hash. */
function scriptOf({ login: { user, password }, isInUse, reset, grants }: LoginGrants): string[] {
  const granting = ['true', ...statementsOf(grants).flatMap(forExistingUser)].join(' &&\n    ')
  if (isInUse) return [`${granting} || status=1`]
  const resetting = `echo ${password} | ${ETCDCTL} user passwd ${user} --interactive=false && ${warn(resetMessage(user))}`
  const ifExists = reset === 'created-here' ? `${resetting} && ${granting} || status=1` : warn(existsMessage(user))
  return [
    `if ${ETCDCTL} user get ${user} >/dev/null 2>&1; then ${ifExists}`,
    `elif echo ${password} | ${ETCDCTL} user add ${user} --interactive=false; then`,
    `  ${granting} || { status=1; ${ETCDCTL} user delete ${user} || :; }`,
    'else status=1; fi',
  ]
}

export const SETUP: EngineSetup = {
  separator: '-',
  mayBeOpen: true,
  grants: ({ monitoring, canary, operator }) => [
    { role: 'monitoring', statements: [`etcdctl user add ${monitoring.user}`] },
    {
      role: 'canary',
      statements: [
        `etcdctl role add ${canary.user}`,
        `etcdctl role grant-permission ${canary.user} write ${CANARY_KEY}`,
        `etcdctl user add ${canary.user}`,
        `etcdctl user grant-role ${canary.user} ${canary.user}`,
      ],
    },
    { role: 'operator', statements: [`etcdctl user add ${operator.user}:${operator.password}`] },
    {
      role: 'operator',
      continuesBlock: true,
      buys: t`any operation`,
      isRoot: true,
      statements: [`etcdctl user grant-role ${operator.user} root`],
    },
  ],
  operationsNote: t`With authentication, every operation needs the role root, which the setup grants only on request.`,
  script: (wanted) => wanted.flatMap(scriptOf),
}
