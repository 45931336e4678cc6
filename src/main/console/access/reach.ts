/**
 * Input that reaches beyond the console: files and commands of its machine, and addresses that would get a cluster's
 * credentials or data. Fields are recognised by name, so that those of a new call are covered too.
 */
import { isSocketFile, type Target } from '../../../contract/engines'
import type { ManagedClusterState } from '../../../contract/managed'
import { isLocalUser, type Request } from '../../../wire/handlers'
import { isObject } from './details'

/** The paths of password files count only if a terminal sends them. The keys of `zones` are host names. */
const IGNORED = /\.(passwordFiles?|zones)(\.|$)/
/** A `service` with fields holds host commands. As a text, it is the name of a registered service. */
const LOCAL = /(^|\.)(sshConfig|kubeconfig|allowCommands|file|[a-z]+File|command|service(?=\.))(\.|$)/
/** PEM text, or else a path. */
const PEM = /(^|\.)(ca|tls\.certificate|tls\.key)$/
/** host:port, or else a socket file, which is on the server unless it is reached through another host. */
const ENDPOINT = /\.(endpoint|endpoints\.\d+)$/
/** A top-level `host` only labels a failure domain, or belongs to a call about the whole console. */
const ADDRESS = /\.(acceptNew|peerUrl|\w+\.host(\.name|\.address)?)$/

type Field = readonly [path: string, value: unknown]

function fieldsOf(value: unknown, path: string): Field[] {
  if (isObject(value)) return Object.entries(value).flatMap(([key, each]) => fieldsOf(each, `${path}.${key}`))
  return [null, undefined, false, ''].includes(value as string) ? [] : [[path, value]]
}

export const pathsAndHostsOf = (target?: Target | null, managed?: ManagedClusterState): unknown[] => [
  ...[target?.tls?.ca, target?.tls?.certificate, target?.tls?.key, target?.sshConfig, target?.kubeconfig],
  ...(target?.endpoints.filter(isSocketFile) ?? []),
  managed?.sshConfig,
  ...(managed?.nodes.map(({ host }) => host) ?? []),
]

/** Returns why the caller may not send this input, or null. `inUse`: the paths and hosts that its cluster has now. */
export function whyOutOfReach({ input, caller }: Request, inUse: () => readonly unknown[]): [string, string] | null {
  if (isLocalUser(caller)) return null
  const isNew = ([path, value]: Field): boolean => !IGNORED.test(path) && !inUse().includes(value)
  const fields = fieldsOf(input, '')
  const isDirect = !fields.some(([path]) => path === '.target.via')
  const local = fields
    .filter(
      ([path, value]) =>
        LOCAL.test(path) ||
        (PEM.test(path) && !String(value).includes('-----BEGIN')) ||
        (isDirect && ENDPOINT.test(path) && isSocketFile(String(value))),
    )
    .find(isNew)
  if (local !== undefined)
    return [
      `"${local[0].slice(1, 80)}" names a file or a command of the server, which a signed-in user may not.`,
      'Use the configuration file or the command line on the server. A certificate can be given as PEM text.',
    ]
  if (caller.access === 'admin' && !caller.clusters) return null
  return fields.filter(([path]) => ADDRESS.test(path)).some(isNew)
    ? ['Only an admin of the whole console may name a new host or address.', 'Ask an administrator of this console.']
    : null
}
