/**
 * Input that reaches beyond the console: files and commands of its machine, and addresses that would get a cluster's
 * credentials or data. Its fields are marked `local` and `address`.
 */
import { isSocketFile, type Target } from '#contract/engines'
import type { ManagedClusterState } from '#contract/managed'
import { fieldsOf, type Field } from '#contract/marks'
import { t, type Text } from '#core/base'
import { isLocalUser, type Request } from '#wire/handlers'

export const pathsAndHostsOf = (target?: Target | null, managed?: ManagedClusterState): unknown[] => [
  ...[target?.tls?.ca, target?.tls?.certificate, target?.tls?.key, target?.sshConfig, target?.kubeconfig],
  ...(target?.endpoints.filter(isSocketFile) ?? []),
  managed?.sshConfig,
  ...(managed?.nodes.map(({ host }) => host) ?? []),
]

/** Returns why the caller may not send this input, or null. `inUse`: the paths and hosts that its cluster has now. */
export function whyOutOfReach(
  { definition, input, caller }: Request,
  inUse: () => readonly unknown[],
): [Text, Text] | null {
  if (isLocalUser(caller)) return null
  const isNew = ({ value }: Field): boolean => value === null || !inUse().includes(value)
  const fields = fieldsOf(definition.input, input)
  // An empty project stands for all containers without one.
  const isGiven = ({ value, path }: Field): boolean => Boolean(value) || path.at(-2) === 'compose'
  const local = fields.filter((field) => isGiven(field) && field.marks.includes('local')).find(isNew)
  if (local !== undefined)
    return [
      t`"${local.path.join('.').slice(0, 79)}" refers to a file or a command on the server, which a signed-in user may not specify.`,
      t`Use the configuration file or the command line on the server. For a certificate, you can supply the PEM text instead of a file.`,
    ]
  if (caller.access === 'admin' && !caller.clusters) return null
  return fields.filter(({ marks }) => marks.includes('address')).some(isNew)
    ? [t`Only a console-wide admin may specify a new host or address.`, t`Ask an administrator of this console.`]
    : null
}
