/** What a caller may not ask of a cluster, beyond what the marks of its fields decide. */
import * as v from 'valibot'
import { isSocketFile, targetSchema, type Target } from '#contract/engines'
import { invalidFields } from '#contract/failure'
import { commandLine } from '#contract/receivers'
import { bySurface, fail, isKubernetesAddress, joined, t, type Result } from '#core/base'
import { isLocalUser } from '#wire/handlers'
import { networkOf } from '../engines/attach/cluster-identity'
import type { ChangeContext } from '../platform/resources'
import { CONNECTION_KEYS } from './connection'
import type { ClusterSpec } from './schema'
import type { ClusterEntry } from './spec'

export const LISTING_KEYS = ['name', 'group', 'critical', 'approval'] as const

export const managedRemoval = ({ name }: ClusterEntry): Result<never> =>
  fail(
    'invalid-input',
    t`${name} is a managed cluster, and removing it would destroy its data.`,
    bySurface(
      `To do that, run: ${commandLine(['quorate', 'cluster', 'remove', name])}`,
      t`To destroy the cluster, delete it in its Settings tab.`,
    ),
  )

/** Limits may name clusters, and a connection reaches any host, so these concern the whole console. */
function whyBeyondScope({ caller, changes }: ChangeContext): Result<never> | null {
  const key = Object.keys(changes).find(
    (each) => each === 'name' || CONNECTION_KEYS.includes(each) || (each === 'prometheus' && changes[each] !== null),
  )
  if (!caller.clusters || key === undefined) return null
  return fail('forbidden', t`Only a console-wide admin may change ${key}.`, t`Ask an administrator of this console.`)
}

function whyOnlyListed({ name, isManaged }: ClusterEntry, { changes }: ChangeContext): Result<never> | null {
  if (Object.keys(changes).every((key) => LISTING_KEYS.some((each) => each === key))) return null
  const keys = LISTING_KEYS.join(', ')
  return fail(
    'invalid-input',
    isManaged
      ? t`${name} is a managed cluster, so only these keys can be changed here: ${keys}.`
      : t`${name} was stored by another version of Quorate, so only these keys can be changed here: ${keys}.`,
    isManaged
      ? joined(
          t`Use the dedicated commands to change the cluster’s members, options and mode.`,
          bySurface('See: quorate cluster --help', ''),
        )
      : undefined,
  )
}

const localSockets = (target: Target | undefined): string[] =>
  target && (target.via === undefined || isKubernetesAddress(target.via)) ? target.endpoints.filter(isSocketFile) : []

export function whyRefused(
  { target }: ClusterSpec,
  previous: ClusterEntry | undefined,
  context: ChangeContext,
): Result<never> | null {
  const { caller, changes } = context
  const refusal = whyBeyondScope(context)
  if (refusal !== null) return refusal
  if (previous && !previous.settings) return whyOnlyListed(previous, context)
  if (target === null)
    return invalidFields([['address', t`This field is required.`]], t`Specify an address, such as ENGINE://HOST:PORT.`)
  if (!CONNECTION_KEYS.some((key) => key in changes)) return null
  const isMoved = networkOf(target) !== networkOf(previous?.settings?.record.target ?? {})
  if (target.compose && isMoved && !isLocalUser(caller))
    return fail(
      'forbidden',
      t`A signed-in user cannot change which containers Quorate uses.`,
      t`Use the configuration file, or the command line on that machine.`,
    )
  // Removing `via` makes a socket file local, too.
  const inUse = localSockets(previous?.settings?.record.target)
  if (!['terminal', 'window'].includes(caller.channel) && localSockets(target).some((each) => !inUse.includes(each)))
    return fail(
      'forbidden',
      t`The address refers to a socket file on the console's machine.`,
      t`Use the configuration file, or the command line on that machine.`,
    )
  // The next start could not read such a record.
  const [issue] = v.safeParse(targetSchema, target).issues ?? []
  return issue
    ? fail('invalid-input', t`${v.getDotPath(issue) ?? 'address'} is empty or too long.`, t`Correct the value.`)
    : null
}
