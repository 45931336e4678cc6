/** Gets the chosen cluster attached and polled: with the login that was given, or with a new one. */
import { SILENT_CODES, type PasswordFiles, type Target } from '#contract/engines'
import type { SetupWishes } from '#contract/setup'
import { fail, joined, ok, t, textOf, type Result } from '#core/base'
import { retry } from '../platform/time/wait'
import { attach, attachedAt, freeName, withAllMembers } from './attach'
import { KEPT_PASSWORD, RUN_THE_SCRIPT, runGrants } from './grants'
import type { Credentials } from './member-access'
import { needsLogin, wantedGrants, type Wanted } from './plan'
import { REPLICATION_WAIT } from './recipients'
import { bestWay, type Trial } from './routes'
import { failuresOf, type Candidate, type Step } from './session'

interface Secrets {
  readonly held?: string
  readonly passwordFiles?: PasswordFiles
}

/** An attached cluster that has lost its password keeps its route. */
function waysOf({ session, engines }: Step, { servers }: Candidate, auth: Target['auth']): Target[][] {
  const cluster = engines.engines.attachment(session.clusterId ?? '')
  const ways = cluster ? [[{ ...cluster.record.target, endpoints: cluster.endpoints }]] : servers
  return ways.map((each) => each.map((target) => ({ ...target, auth })))
}

/** No member responds, but the user has listed them, so their hosts can tell why. */
const mayBeUnformed = ({ target, report }: Trial): boolean => report?.mayBeDown === true && target.endpoints.length > 1

async function use(step: Step, chosen: Candidate, trial: Trial, secrets: Secrets): Promise<Result<unknown>> {
  const { session } = step
  if (session.clusterId !== null)
    return step.call('engines.authenticate', { clusterId: session.clusterId, target: trial.target, ...secrets })
  const name = session.request.name ?? freeName(step, trial.report?.clusterName ?? chosen.name)
  const attached = await attach(step, {
    name,
    target: chosen.origin ? withAllMembers(trial) : trial.target,
    ...(mayBeUnformed(trial) && { allowDown: true }),
    ...secrets,
  })
  if (attached.ok) session.clusterId = attached.value
  return attached
}

/** Tries the logins of the request. Fails only if another login would not help. */
export async function connectAsGiven(step: Step, chosen: Candidate): Promise<Result<unknown>> {
  const { session } = step
  const { target, held, passwordFiles } = session.request
  if (chosen.unattached) {
    const { failure, hasUnusedPassword } = chosen.unattached
    const isExpected = hasUnusedPassword && failure.code === 'auth-failed' && target.auth === null
    session.problems.login = isExpected ? [] : [failure]
    return ok()
  }
  session.clusterId = chosen.clusterId ?? attachedAt(step, chosen.servers.flat()) ?? null
  if (!needsLogin(step) || (session.clusterId !== null && target.auth === null)) return ok()
  const trial = await bestWay(step, waysOf(step, chosen, target.auth), held)
  const { failure, isRejected, responding } = trial
  const isDatabaseLogin = isRejected && responding.length > 0 && target.dbAuth !== undefined
  const isAttachable = session.clusterId === null && mayBeUnformed(trial)
  if (failure !== null && (isRejected || (responding.length === 0 && !isAttachable))) {
    if (SILENT_CODES.includes(failure.code)) return { ok: false, error: failure }
    session.problems.login = isRejected && target.auth === null && !isDatabaseLogin ? [] : [failure]
    if (!isDatabaseLogin) return ok()
  }
  const { dbAuth: _rejected, ...withoutDatabase } = trial.target
  const secrets = { ...(held !== undefined && { held }), ...(passwordFiles && { passwordFiles }) }
  return use(step, chosen, isDatabaseLogin ? { ...trial, target: withoutDatabase } : trial, secrets)
}

export async function connectAs(step: Step, chosen: Candidate, login: Credentials): Promise<Result<unknown>> {
  return use(step, chosen, await bestWay(step, waysOf(step, chosen, login)), {})
}

/** The administrator finds the members on connections of which nothing is stored. It may lack the rights to poll. */
async function createLogins(
  step: Step,
  chosen: Candidate,
  wanted: Wanted,
  admin: Credentials,
): Promise<Result<unknown>> {
  const { connector } = step.engines.engines
  const { target } = await bestWay(step, waysOf(step, chosen, admin))
  const prepared = await connector.prepareNew(chosen.name, target, {}, ({ failure }) => failure?.code === 'no-rights')
  if (!prepared.ok) return prepared
  const ran = await connector.withTrial(prepared.value.attachment, (trial) => runGrants(step, trial, wanted, admin))
  const [error] = ran.ok ? ran.value.values() : failuresOf(ran)
  return error === undefined ? ok() : { ok: false, error }
}

/** Uses the script's monitoring login. Without `admin`, the user must have run the script. */
export async function connectWithNewLogin(
  step: Step,
  chosen: Candidate,
  wishes: SetupWishes,
  admin: Credentials | undefined,
): Promise<Result<unknown>> {
  const wanted = await wantedGrants(step, { ...wishes, operations: false, canary: false })
  const login = wanted?.logins[0]?.login
  if (wanted === null || login === undefined)
    return fail(
      'auth-failed',
      t`The cluster needs a monitoring login.`,
      t`For details of this login, see the guide’s page on privileges.`,
    )
  const created = admin ? await createLogins(step, chosen, wanted, admin) : ok()
  if (!created.ok) return created
  const trial = await retry(
    () => bestWay(step, waysOf(step, chosen, login)),
    ({ isRejected }) => isRejected && admin !== undefined,
    REPLICATION_WAIT,
  )
  if (trial.isRejected && trial.failure !== null) {
    const message = joined(t`The cluster needs a monitoring login.`, textOf(trial.failure, 'message'))
    return fail('auth-failed', message, admin ? KEPT_PASSWORD : RUN_THE_SCRIPT)
  }
  const password = wishes.passwords?.monitoring?.passwordFile
  return use(step, chosen, trial, password === undefined ? {} : { passwordFiles: { password } })
}
