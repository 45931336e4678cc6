/** The users that Quorate needs once authentication is enabled. */
import type { Login } from '#contract/engines'
import type { EngineSetup } from '../../engine'
import { CANARY_KEY } from './constants'

function repeatable(statement: string, { password }: Login): string {
  const etcdctl = 'etcdctl "$@"'
  const [, kind, name] = /^etcdctl (user|role) add ([\w-]+)/.exec(statement) ?? []
  if (kind === undefined) return etcdctl + statement.slice('etcdctl'.length)
  const add = `${etcdctl} ${kind} add ${name}`
  return `${etcdctl} ${kind} get ${name} >/dev/null 2>&1 || ${kind === 'user' ? `echo ${password} | ${add} --interactive=false` : add}`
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
  script: (wanted, logins) =>
    wanted.flatMap(({ role, statements }) => statements.map((each) => repeatable(each, logins[role]))),
}
