/** Runs the database part of the plan, and tests its logins. The administrator's login lasts for one call. */
import type { LoginRole } from '#contract/setup'
import { bySurface, fail, joined, ok, t, type Failure, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { Attachment } from '../engines/attach/attachment'
import type { EngineSetup } from '../engines/engine'
import type { Grant, LoginGrants } from '../engines/setup'
import { retry } from '../platform/time/wait'
import { lackedBy, onMember, reasonOf, recipientsOf, type Credentials } from './member-access'
import type { Offer } from './options'
import { administratorOf, markTried, type Wanted } from './plan'
import {
  lookForLogin,
  recipientsFor,
  replayersOf,
  REPLICATION_WAIT,
  requireOwnLogin,
  type Administrator,
} from './recipients'
import { resetLogin } from './reset'
import { setupOf, type Step } from './session'

export const RUN_THE_SCRIPT = bySurface(
  t`Print the grants script with --script and run it yourself, or specify --admin-user and --admin-password-file.`,
  t`Run the grants script, or enter an administrator’s login.`,
)

export const KEPT_PASSWORD = bySurface(
  t`One of the logins already existed, and its password was not changed. If a setup created it, add --reset-logins. Otherwise save its password in that login’s file under --password-dir, or choose other names with --login-prefix.`,
  t`One of the logins already existed, and its password was not changed. If a setup created it, select “Reset the logins of an earlier setup”. Otherwise enter its credentials yourself, or choose another prefix for the login names.`,
)

const FIX_AND_REPEAT = t`Fix the cause, and repeat the setup.`
const CANCELLED = fail('cancelled', t`The call was cancelled.`)

const NEEDS_RIGHTS = bySurface(
  t`Repeat the setup with an administrator that has these rights, or give Quorate an existing login with --user, \`cluster operator\` or \`cluster canary\`.`,
  t`Repeat the setup with an administrator that has these rights, or enter an existing login.`,
)

interface Run extends Administrator {
  readonly step: Step
  /** The members that apply the statements by replication, to logins of their own. */
  readonly replicas: readonly NodeObservation[]
  /** The members on which this run has created the login. */
  readonly createdOn: NodeObservation[]
  /** The replicas on which the login may be somebody else's, or be missing. */
  unverified: readonly NodeObservation[]
}

const justLogIn = (): void => undefined

function refusal({ admin }: Run, { login }: LoginGrants, { name }: NodeObservation, error: Failure): Result<never> {
  const message = t`The grants for ${login.user} failed on ${name}: ${reasonOf(error, [login, admin])}`
  return fail('no-rights', message, NEEDS_RIGHTS)
}

/** Creates the login unless it exists, and logs in with it. Returns the grants that it still needs on this member. */
async function claimLogin(run: Run, wanted: LoginGrants, member: NodeObservation): Promise<Result<readonly Grant[]>> {
  const { cluster, admin, connect } = run
  const { role, login, isInUse, grants } = wanted
  const created = isInUse
    ? ok('exists')
    : await onMember(cluster, member, admin, connect, (connection) => connection.create(wanted))
  if (created.ok && created.value === 'unneeded') return ok([])
  if (created.ok && created.value === 'created') run.createdOn.push(member)
  const tested = await onMember(cluster, member, login, connect, (connection) =>
    role === 'canary' ? null : lackedBy(connection, grants, 'lacked'),
  )
  // An administrator may be unable to create a login that is there already.
  if (tested.ok) return ok(tested.value ?? grants)
  if (!created.ok) return refusal(run, wanted, member, created.error)
  const message = t`${login.user} could not log in to ${member.name}: ${reasonOf(tested.error, [login])}`
  const hint = created.value === 'exists' ? KEPT_PASSWORD : FIX_AND_REPEAT
  return fail('auth-failed', joined(message, t`Nothing was granted to it.`), hint)
}

/** An optional grant that fails is noted in the session, and so is a login that the member cannot save. */
async function giveGrants(run: Run, wanted: LoginGrants, member: NodeObservation): Promise<Result<unknown>> {
  const { step, cluster, admin, connect } = run
  const { user } = wanted.login
  for (const grant of wanted.grants) {
    if (step.signal.aborted) return CANCELLED
    const ran = await onMember(cluster, member, admin, connect, (connection) => connection.run(grant, user))
    if (ran.ok) continue
    if (grant.buys === undefined) return refusal(run, wanted, member, ran.error)
    const note = t`${admin.user} could not give the optional grants for ${grant.buys}: ${reasonOf(ran.error, [admin])}`
    step.session.skippedGrants.set(grant.statements.join(), note)
  }
  const saved = await onMember(cluster, member, admin, connect, (connection) => connection.save?.())
  if (saved.ok) return saved
  if (wanted.role !== 'monitoring') return refusal(run, wanted, member, saved.error)
  step.session.unsavedLogin = t`${user} is not saved on ${member.name}: ${reasonOf(saved.error, [admin])}`
  return ok()
}

/** Grants nothing until the login has worked on each member. */
async function setUpLogin(
  run: Run,
  wanted: LoginGrants,
  members: readonly NodeObservation[],
): Promise<Result<unknown>> {
  const wasReset = await resetLogin(run, wanted, members, run.replicas)
  if (!wasReset.ok) return wasReset
  if (wasReset.value) run.step.session.resetLogins.add(wanted.login.user)
  const { lacking, having } = await lookForLogin(run, wanted, run.replicas)
  const isOwn = await requireOwnLogin(run, wanted, having)
  if (!isOwn.ok) return isOwn
  run.unverified = run.replicas.filter((each) => !having.includes(each) && !lacking.includes(each))
  const needed = new Map<NodeObservation, readonly Grant[]>()
  for (const member of members) {
    if (run.step.signal.aborted) return CANCELLED
    const claimed = await claimLogin(run, wanted, member)
    if (!claimed.ok) return claimed
    if (claimed.value.length > 0) needed.set(member, claimed.value)
  }
  // A replica that lags gets a new login before its grants.
  if (run.createdOn.length === 0) run.unverified = [...run.unverified, ...lacking]
  const isReplicated = await requireOwnLogin(run, wanted, needed.size > 0 ? run.unverified : [])
  if (!isReplicated.ok) return isReplicated
  run.unverified = []
  for (const [member, grants] of needed) {
    const given = await giveGrants(run, { ...wanted, grants }, member)
    if (!given.ok) return given
  }
  return ok()
}

/**
 * Its password may be gone by the next setup, which would then take the login for somebody else's. It stays, without
 * rights, if a replica might drop somebody else's with it.
 */
async function dropNewLogin({ cluster, admin, connect, createdOn, unverified }: Run, user: string): Promise<void> {
  for (const member of unverified.length === 0 ? createdOn : [])
    await onMember(cluster, member, admin, connect, async (connection) => {
      await connection.drop(user)
      await connection.save?.()
    })
}

/** Fails if nothing was run. Otherwise returns the roles that failed, which do not hold up the others. */
export async function runGrants(
  step: Step,
  cluster: Attachment,
  wanted: Wanted,
  admin: Credentials,
): Promise<Result<ReadonlyMap<LoginRole, Failure>>> {
  const connect = administratorOf(step, wanted)?.connect
  if (connect === undefined)
    return fail('forbidden', t`Quorate cannot create the logins for this cluster.`, t`Run the grants script instead.`)
  await cluster.observed.observeAll()
  const members = await recipientsFor({ cluster, admin, connect }, wanted.setup)
  if (!members.ok) return members
  for (const member of members.value) {
    const loggedIn = await onMember(cluster, member, admin, connect, justLogIn)
    if (!loggedIn.ok)
      return fail(
        'auth-failed',
        t`${admin.user} could not log in to ${member.name}: ${reasonOf(loggedIn.error, [])}`,
        t`Correct the administrator’s login, or run the grants script yourself.`,
      )
  }
  const failures = new Map<LoginRole, Failure>()
  const replicas = replayersOf(cluster, wanted.setup, members.value)
  for (const each of wanted.logins) {
    const run = { step, cluster, admin, connect, replicas, createdOn: [], unverified: [] }
    const done = await setUpLogin(run, each, members.value)
    if (done.ok) markTried(step, each)
    else {
      await dropNewLogin(run, each.login.user)
      failures.set(each.role, done.error)
    }
  }
  return ok(failures)
}

/** A member that fails does not hold up the others. */
export async function runOffer(
  step: Step,
  cluster: Attachment,
  { title, grant, user }: Offer,
  admin: Credentials | null | undefined,
): Promise<Failure[]> {
  const setup = await setupOf(cluster.engine)
  const connect = setup && administratorOf(step, { setup })?.connect
  if (!admin || !setup || connect === undefined)
    return [fail('no-rights', t`${title} is not set up yet.`, RUN_THE_SCRIPT).error]
  await cluster.observed.observeAll()
  const members = grant.isSetting ? ok(cluster.observed.moment().observations) : recipientsOf(cluster, false)
  if (!members.ok) return [members.error]
  const stranger = replayersOf(cluster, setup, members.value).find(({ reachability }) => reachability !== 'ok')
  if (stranger !== undefined) {
    const message = t`${title} was not set up, because ${stranger.name} would apply the grants too, but rejects ${user}.`
    return [fail('auth-failed', message, FIX_AND_REPEAT).error]
  }
  const failures: Failure[] = []
  for (const member of members.value) {
    if (step.signal.aborted) return [CANCELLED.error]
    const ran = await onMember(cluster, member, admin, connect, (connection) => connection.run(grant, user))
    if (ran.ok) continue
    const message = t`${title} could not be set up on ${member.name}: ${reasonOf(ran.error, [admin])}`
    failures.push(fail('no-rights', message, FIX_AND_REPEAT).error)
  }
  return failures
}

/** Logs in, without writing, on the members that take the statements. `isNew`: it has just been created. */
export async function testLogin(
  cluster: Attachment,
  setup: EngineSetup,
  { role, login }: LoginGrants,
  isNew: boolean,
): Promise<Result<unknown>> {
  const { openCanary } = await cluster.engine.driver()
  const members = recipientsOf(cluster, setup.perMember !== undefined && role !== 'canary')
  if (!members.ok || openCanary === undefined) return members
  const logIn = (member: NodeObservation) => onMember(cluster, member, login, openCanary, justLogIn)
  for (const member of members.value) {
    const tested = await logIn(member)
    if (!tested.ok)
      return fail(
        'auth-failed',
        t`${login.user} could not log in to ${member.name}: ${reasonOf(tested.error, [login])}`,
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
