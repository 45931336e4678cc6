/** Carries out what the user has approved. Each part that succeeds is kept, whatever becomes of the others. */
import type { ClusterInfo } from '#contract/clusters'
import type { Login, Target } from '#contract/engines'
import type { LoginRole, SetupWishes } from '#contract/setup'
import { fail, listed, ok, t, type Failure, type Result } from '#core/base'
import type { Attachment } from '../engines/attach/attachment'
import { passwordFilesOf } from '../engines/attach/stored-record'
import { runGrants, runOffer, testLogin } from './grants'
import { saveFindings } from './host-access'
import { wantedOffers } from './options'
import { permissionCommands } from './permissions'
import { isCanaryOn, markTried, operates, wantedGrants, type Wanted } from './plan'
import { clustersOf, failuresOf, type Step } from './session'

/** A store that was attached before may serve other clusters, so its mode stays as it is. */
export const operatedClusters = (step: Step): ClusterInfo[] =>
  clustersOf(step).filter(({ id }) => id === step.session.clusterId || step.session.attached.has(id))

export function saveDatabaseLogin({ call }: Step, cluster: Attachment, dbAuth: Login, file: string | undefined) {
  return call('engines.authenticate', {
    clusterId: cluster.info.id,
    target: { ...(cluster.target ?? cluster.record.target), endpoints: cluster.endpoints, dbAuth },
    passwordFiles: { ...passwordFilesOf(cluster.record), ...(file !== undefined && { dbPassword: file }) },
  })
}

function saveLogin(
  step: Step,
  cluster: Attachment,
  role: LoginRole,
  login: Login,
  passwordFile: string | undefined,
): Promise<Result<unknown>> {
  const clusterId = cluster.info.id
  const file = passwordFile === undefined ? {} : { passwordFile }
  if (role === 'monitoring') return saveDatabaseLogin(step, cluster, login, passwordFile)
  if (role === 'canary') return step.call('canary.start', { clusterId, auth: login, ...file })
  return step.call('operations.setLogins', { clusterId, [role]: { ...login, ...file } })
}

async function setUpLogins(
  step: Step,
  cluster: Attachment,
  wanted: Wanted,
  wishes: SetupWishes,
  admin: Target['auth'] | undefined,
): Promise<Failure[]> {
  const ran = admin ? await runGrants(step, cluster, wanted, admin) : ok(new Map<LoginRole, Failure>())
  if (!ran.ok) return [ran.error]
  const failures = [...ran.value.values()]
  // Saving the monitoring login replaces `cluster`, so that comes last.
  for (const each of wanted.logins.toReversed()) {
    const { role, login, isInUse } = each
    if (isInUse) markTried(step, each)
    if (isInUse || ran.value.has(role)) continue
    const tested = await testLogin(cluster, wanted.setup, each, Boolean(admin))
    const file = wishes.passwords?.[role]?.passwordFile
    failures.unshift(...failuresOf(tested.ok ? await saveLogin(step, cluster, role, login, file) : tested))
  }
  return failures
}

/** Detection reports the permissions that it misses itself, but not those that only repairs need. */
function unpreparedHosts({ session: { readings, grantsRoot } }: Step): Failure[] {
  const hosts = readings.flatMap(({ host, permissions, problems }) => {
    const isReported = problems.some(({ code }) => code === 'no-permission')
    return isReported || permissions === null || permissionCommands(permissions, true, grantsRoot).length === 0
      ? []
      : host
  })
  const message = t`On ${listed([...new Set(hosts)])}, repairs lack a permission, or the directory in which they save lost writes.`
  const hint = t`Run the host section of the grants script as root, then check again.`
  return hosts.length === 0 ? [] : [fail('no-permission', message, hint).error]
}

const isMissing = (wanted: Wanted | null, role: LoginRole): boolean =>
  wanted?.logins.some((each) => each.role === role && !each.isInUse) === true

export async function apply(
  step: Step,
  cluster: Attachment,
  wishes: SetupWishes,
  admin: Target['auth'] | undefined,
): Promise<Failure[]> {
  const { call, operations } = step
  const clusterId = cluster.info.id
  const failures = await saveFindings(step)
  for (const offer of await wantedOffers(step, wishes)) {
    const own = await runOffer(step, cluster, offer, admin)
    if (own.length === 0) step.session.appliedOptions.add(offer.id)
    failures.push(...own)
  }
  const wanted = await wantedGrants(step, wishes)
  if (wanted !== null) failures.push(...(await setUpLogins(step, cluster, wanted, wishes, admin)))
  // Without their own login, operations would use the monitoring login, which the user has not chosen for them.
  const lacksOperator = isMissing(await wantedGrants(step, wishes), 'operator')
  for (const { id } of wishes.operations && !lacksOperator ? operatedClusters(step) : [])
    if (operations.settings.settings(id).mode !== 'operate')
      failures.push(...failuresOf(await call('operations.setMode', { clusterId: id, mode: 'operate' })))
  if (wishes.canary && !isMissing(wanted, 'canary') && !isCanaryOn(step, clusterId))
    failures.push(...failuresOf(await call('canary.start', { clusterId, auth: null })))
  step.session.watchesOnly = !operates(step, wishes)
  step.session.grantsRoot = wishes.root === true
  return [...failures, ...(wishes.operations ? unpreparedHosts(step) : [])]
}
