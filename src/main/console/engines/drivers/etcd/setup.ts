/** The users that Quorate needs once authentication is enabled. */
import type { EngineSetup } from '../../engine'
import { existsMessage, statementsOf, warn, type LoginGrants } from '../../setup'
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
function scriptOf({ login: { user, password }, grants }: LoginGrants): string[] {
  const granting = ['true', ...statementsOf(grants).flatMap(forExistingUser)].join(' &&\n    ')
  return [
    `if ${ETCDCTL} user get ${user} >/dev/null 2>&1; then ${warn(existsMessage(user))}`,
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
    {
      role: 'operator',
      statements: [
        `etcdctl user add ${operator.user}:${operator.password}`,
        `etcdctl user grant-role ${operator.user} root`,
      ],
    },
  ],
  script: (wanted) => wanted.flatMap(scriptOf),
}
