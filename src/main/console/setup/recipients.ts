/** The members that an administrator's statements reach: directly, or by replication. */
import { bySurface, fail, joined, ok, t, textOf, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { Attachment } from '../engines/attach/attachment'
import type { EngineSetup } from '../engines/engine'
import type { LoginGrants } from '../engines/setup'
import { retry } from '../platform/time/wait'
import { onMember, reasonOf, recipientsOf, type Credentials } from './member-access'

/** How long replicas get to apply a new login. */
export const REPLICATION_WAIT = { timeoutMs: 5_000, intervalMs: 1_000 }

const OTHER_NAMES = bySurface(
  t`Make that login the same on every member, or choose other names with --login-prefix.`,
  t`Make that login the same on every member, or choose another prefix for the login names.`,
)

export interface Administrator {
  readonly cluster: Attachment
  readonly admin: Credentials
  readonly connect: NonNullable<EngineSetup['administrator']>['connect']
}

const responds = ({ reachability }: NodeObservation): boolean => ['ok', 'auth-failed'].includes(reachability)

/** The members that take the statements, even if the polls lack the rights to tell which those are. */
export async function recipientsFor(
  { cluster, admin, connect }: Administrator,
  { perMember }: EngineSetup,
): Promise<Result<readonly NodeObservation[]>> {
  const polled = recipientsOf(cluster, perMember !== undefined)
  const { observations } = cluster.observed.moment()
  const denied = observations.filter(({ reachability }) => reachability === 'auth-failed')
  if (polled.ok || denied[0] === undefined) return polled
  if (perMember) return observations.every(responds) ? ok(observations) : polled
  // What the polls do see may be the reason: two primaries, or one that refuses writes.
  if (observations.some(({ reachability }) => reachability === 'ok')) return polled
  const primaries: NodeObservation[] = []
  for (const member of denied) {
    const asked = await onMember(cluster, member, admin, connect, (connection) => connection.isPrimary?.())
    if (asked.ok && asked.value) primaries.push(member)
  }
  if (primaries.length === 1) return ok(primaries)
  return fail(
    'no-rights',
    joined(textOf(polled.error, 'message'), textOf(denied[0], 'reason')),
    t`Specify the primary’s address, and an administrator that may give the monitoring grants.`,
  )
}

/** The responding members that would apply the statements of the `recipients` to their own logins. */
export const replayersOf = (
  { observed }: Attachment,
  { replaysStatements }: EngineSetup,
  recipients: readonly NodeObservation[],
): NodeObservation[] =>
  observed
    .moment()
    .observations.filter(
      (each) => replaysStatements && responds(each) && !recipients.some(({ nodeId }) => nodeId === each.nodeId),
    )

/** A replica on which the administrator cannot look for the login is in neither list. */
export async function lookForLogin(
  { cluster, admin, connect }: Administrator,
  { login: { user } }: LoginGrants,
  replicas: readonly NodeObservation[],
): Promise<{ readonly lacking: NodeObservation[]; readonly having: NodeObservation[] }> {
  const answers = await Promise.all(
    replicas.map((each) => onMember(cluster, each, admin, connect, (connection) => connection.has?.(user))),
  )
  const those = (has: boolean) => replicas.filter((_, at) => answers[at]?.ok && answers[at].value === has)
  return { lacking: those(false), having: those(true) }
}

/** Fails unless the login works on each replica. There, a grant would reach another's login, or stop replication. */
export async function requireOwnLogin(
  { cluster, connect }: Administrator,
  { login }: LoginGrants,
  replicas: readonly NodeObservation[],
): Promise<Result<unknown>> {
  for (const replica of replicas) {
    const logIn = () => onMember(cluster, replica, login, connect, () => undefined)
    const tested = await retry(logIn, (each) => !each.ok, REPLICATION_WAIT)
    if (tested.ok) continue
    const message = t`${login.user} could not log in to ${replica.name}: ${reasonOf(tested.error, [login])}`
    const risk = t`Nothing was granted to it, because that member would apply the grants too.`
    return fail('auth-failed', joined(message, risk), OTHER_NAMES)
  }
  return ok()
}
