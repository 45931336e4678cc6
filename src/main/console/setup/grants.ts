/** Runs the database part of the plan, and tests its logins. The administrator's login lasts for one call. */
import type { Login, Target } from '#contract/engines'
import type { LoginRole } from '#contract/setup'
import {
  asSentence,
  bySurface,
  errorText,
  fail,
  mapText,
  ok,
  redactMessage,
  t,
  TextError,
  textOf,
  type Failure,
  type Result,
  type Text,
} from '#core/base'
import type { NodeObservation } from '#core/observation'
import { derive } from '#core/observe'
import type { Attachment } from '../engines/attach/attachment'
import { writableLeader } from '../engines/canary/leader'
import type { ConnectionConfig } from '../engines/engine'
import type { MemberAddress } from '../engines/setup'
import { retry } from '../platform/time/wait'
import { withTimeoutOr } from '../platform/time/with-timeout'
import type { Offer } from './options'
import { administratorOf, type Wanted } from './plan'
import { setupOf, type Step } from './session'

type Credentials = NonNullable<Target['auth']>

const MEMBER_TIMEOUT_MS = 20_000
/** How long replicas get to apply a new login. */
export const REPLICATION_WAIT = { timeoutMs: 5_000, intervalMs: 1_000 }

export const RUN_THE_SCRIPT = bySurface(
  t`Print the grants script with --script and run it yourself, or specify --admin-user and --admin-password-file.`,
  t`Run the grants script, or enter an administrator’s login.`,
)

export const KEPT_PASSWORD = bySurface(
  t`One of the logins already existed, and its password was not changed. Save the existing password in that login’s file under --password-dir, or choose other names with --login-prefix.`,
  t`One of the logins already existed, and its password was not changed. Enter that login’s credentials yourself, or choose another prefix for the login names.`,
)

/** Opens a connection to a member, works on it, and closes it. The failure has only the reason. */
async function onMember<Connection extends { close(): void }>(
  { observed }: Attachment,
  { source: { endpoint }, clientAddress }: NodeObservation,
  login: Credentials,
  open: (member: MemberAddress, access: ConnectionConfig) => Promise<Connection>,
  work?: (connection: Connection) => Promise<void>,
): Promise<Result<unknown>> {
  const access = observed.connectionConfigFor(endpoint, login)
  if (access === null)
    return fail(
      'no-rights',
      t`Quorate will not send the password to ${endpoint} until you add that address to the cluster’s addresses.`,
    )
  const opening = open({ endpoint, clientAddress }, access)
  const inTime = async <Value>(promise: Promise<Value>): Promise<Value> => {
    const value = await withTimeoutOr<Value | null>(promise, MEMBER_TIMEOUT_MS, null)
    if (value === null) throw new TextError(t`The member did not respond in time.`)
    return value
  }
  try {
    const connection = await inTime(opening)
    if (work) await inTime(work(connection))
    return ok()
  } catch (error) {
    return fail('no-rights', errorText(error))
  } finally {
    opening.then((connection) => connection.close()).catch(() => undefined)
    access.tunnel?.close()
  }
}

/** A server may quote the statement that it rejects. */
function reasonOf(failure: Failure, logins: readonly Login[]): Text {
  const secrets = logins.map(({ password }) => password).filter(Boolean)
  return mapText(textOf(failure, 'message'), (text) =>
    asSentence(redactMessage(secrets.reduce((rest, secret) => rest.replaceAll(secret, '…'), text))),
  )
}

/** The members that take the statements. */
function recipientsOf({ observed }: Attachment, isPerMember: boolean): Result<readonly NodeObservation[]> {
  const moment = observed.moment()
  if (isPerMember) {
    const silent = moment.observations.find(({ reachability }) => reachability !== 'ok')
    return silent === undefined
      ? ok(moment.observations)
      : fail(
          'unreachable',
          t`The logins must exist on every member, but ${silent.name} cannot be polled.`,
          textOf(silent, 'reason'),
        )
  }
  const leader = writableLeader({ moment, derivation: derive(moment, moment.atMs) }, observed.canaryGroupId)
  return leader === null
    ? fail(
        'unreachable',
        t`Quorate cannot find a primary that accepts writes.`,
        t`Repeat the setup once a primary accepts writes.`,
      )
    : ok([leader])
}

/** Fails if nothing was run. Otherwise returns the roles that failed, which do not hold up the others. */
export async function runGrants(
  step: Step,
  cluster: Attachment,
  wanted: Wanted,
  admin: Credentials,
): Promise<Result<ReadonlyMap<LoginRole, Failure>>> {
  const { setup, logins, roles, grants } = wanted
  const connect = administratorOf(step, wanted)?.connect
  if (connect === undefined)
    return fail('forbidden', t`Quorate cannot create the logins for this cluster.`, t`Run the grants script instead.`)
  await cluster.observed.observeAll()
  const members = recipientsOf(cluster, setup.perMember !== undefined)
  if (!members.ok) return members
  for (const member of members.value) {
    const loggedIn = await onMember(cluster, member, admin, connect)
    if (!loggedIn.ok)
      return fail(
        'auth-failed',
        t`${admin.user} could not log in to ${member.name}: ${reasonOf(loggedIn.error, [])}`,
        t`Correct the administrator’s login, or run the grants script yourself.`,
      )
  }
  const failures = new Map<LoginRole, Failure>()
  for (const role of roles)
    for (const member of members.value) {
      if (step.signal.aborted) return fail('cancelled', t`The call was cancelled.`)
      const ran = await onMember(cluster, member, admin, connect, async (connection) => {
        for (const grant of grants) if (grant.role === role) await connection.run(grant, logins[role])
      })
      if (ran.ok) continue
      const message = t`The grants for ${logins[role].user} failed on ${member.name}: ${reasonOf(ran.error, [logins[role]])}`
      failures.set(role, fail('no-rights', message, t`Fix the cause, and repeat the setup.`).error)
      break
    }
  return ok(failures)
}

/** A member that fails does not hold up the others. */
export async function runOffer(
  step: Step,
  cluster: Attachment,
  { title, grant }: Offer,
  admin: Credentials | null | undefined,
): Promise<Failure[]> {
  const setup = await setupOf(cluster.engine)
  const connect = setup && administratorOf(step, { setup })?.connect
  if (!admin || connect === undefined) return [fail('no-rights', t`${title} is not set up yet.`, RUN_THE_SCRIPT).error]
  await cluster.observed.observeAll()
  const members = grant.isSetting ? ok(cluster.observed.moment().observations) : recipientsOf(cluster, false)
  if (!members.ok) return [members.error]
  const failures: Failure[] = []
  for (const member of members.value) {
    if (step.signal.aborted) return [fail('cancelled', t`The call was cancelled.`).error]
    const ran = await onMember(cluster, member, admin, connect, (connection) => connection.run(grant, admin))
    if (ran.ok) continue
    const message = t`${title} could not be set up on ${member.name}: ${reasonOf(ran.error, [admin])}`
    failures.push(fail('no-rights', message, t`Fix the cause, and repeat the setup.`).error)
  }
  return failures
}

/** Logs in, without writing, on the members that take the statements. `isNew`: it has just been created. */
export async function testLogin(
  cluster: Attachment,
  { setup, logins }: Wanted,
  role: LoginRole,
  isNew: boolean,
): Promise<Result<unknown>> {
  const { openCanary } = await cluster.engine.driver()
  const members = recipientsOf(cluster, setup.perMember !== undefined && role !== 'canary')
  if (!members.ok || openCanary === undefined) return members
  const logIn = (member: NodeObservation) => onMember(cluster, member, logins[role], openCanary)
  for (const member of members.value) {
    const tested = await logIn(member)
    if (!tested.ok)
      return fail(
        'auth-failed',
        t`${logins[role].user} could not log in to ${member.name}: ${reasonOf(tested.error, [logins[role]])}`,
        isNew ? KEPT_PASSWORD : RUN_THE_SCRIPT,
      )
  }
  // Polls would report a replica that does not know the login yet.
  const polled = role === 'monitoring' ? cluster.observed.moment().observations : []
  await Promise.all(
    polled
      .filter(({ reachability }) => reachability === 'ok')
      .map((member) =>
        retry(
          () => logIn(member),
          (tested) => !tested.ok,
          REPLICATION_WAIT,
        ),
      ),
  )
  return ok()
}
