/** Works out which logins and permissions the user's wishes still need. */
import { needsApproval } from '#contract/approvals'
import { MASK } from '#contract/attaching'
import { LOGIN_ROLES, type GrantsPlan, type LoginRole, type SetupWishes } from '#contract/setup'
import { english, listed, t, type Translations } from '#core/base'
import type { EngineSetup } from '../engines/engine'
import { loginsOf, type Grant, type LoginGrants } from '../engines/setup'
import { containerAdministrator } from './containers'
import { checkLogins, grantsFor, isCanaryLockedOut } from './login-checks'
import { wantedOffers, type Offer } from './options'
import { permissionCommands } from './permissions'
import { grantsScript } from './script'
import { clustersOf, setupOf, type Step } from './session'

export interface Wanted {
  readonly setup: EngineSetup
  /** Never empty. */
  readonly logins: readonly LoginGrants[]
}

export function isCanaryOn({ engines }: Step, clusterId: string): boolean {
  const status = engines.canaries.handlers['canary.status']({ clusterId })
  return status.ok && status.value.isOn && status.value.result?.outcome !== 'failed'
}

/** True if there is no monitoring login, or if every member that responds rejects the one that a setup has created. */
export function needsLogin({ session, engines }: Step): boolean {
  const cluster = engines.engines.attachment(session.clusterId ?? '')
  if (!cluster?.target) return true
  const answers = cluster.observed.moment().observations.map(({ reachability }) => reachability)
  const isCreated = session.createdLogins.has(cluster.target.auth?.user ?? '')
  return isCreated && answers.includes('auth-failed') && !answers.includes('ok')
}

function missingRoles(step: Step, { mayBeOpen }: EngineSetup): Readonly<Partial<Record<LoginRole, boolean>>> {
  const cluster = step.engines.engines.attachment(step.session.clusterId ?? '')
  if (cluster === undefined) return { monitoring: true, canary: true, operator: true, replication: true }
  const { auth, dbAuth } = cluster.record.target
  if (mayBeOpen && auth === null) return {}
  const { operatorUser, replicationUser, lacksSecret } = step.operations.settings.settings(cluster.info.id)
  return {
    monitoring:
      needsLogin(step) ||
      cluster.secretsHeld === 'missing' ||
      (cluster.engine.takesDbAuth === true && dbAuth === undefined),
    canary: !isCanaryOn(step, cluster.info.id),
    operator: operatorUser === null || lacksSecret,
    replication: replicationUser === null || lacksSecret,
  }
}

/** The roles that the cluster's settings need, whatever is ticked. Until members can be polled, there are none. */
function rolesInUse(step: Step): Readonly<Partial<Record<LoginRole, boolean>>> {
  const clusterId = step.session.clusterId ?? ''
  if (needsLogin(step)) return {}
  const canary = step.engines.canaries.handlers['canary.status']({ clusterId })
  const { operatorUser, replicationUser } = step.operations.settings.settings(clusterId)
  return {
    canary: canary.ok && canary.value.isOn,
    operator: operatorUser !== null,
    replication: replicationUser !== null,
  }
}

export function markTried({ session }: Step, { grants }: LoginGrants): void {
  for (const { statements } of grants) session.triedGrants.add(statements.join())
}

/**
 * The missing logins, and the missing grants of those in use that have the setup's names. Any other login is the user's
 * own, and gets nothing. Null if the engine has no script, or nothing is missing.
 */
export async function wantedGrants(step: Step, wishes: SetupWishes): Promise<Wanted | null> {
  const { chosen, clusterId, triedGrants, createdLogins } = step.session
  const setup = await setupOf(chosen?.engine)
  if (setup === undefined || (chosen?.unattached && clusterId === null)) return null
  const { operations, canary, root, resetLogins, prefix, passwords } = wishes
  const cluster = step.engines.engines.attachment(clusterId ?? '')
  const [missing, used] = [missingRoles(step, setup), rolesInUse(step)]
  const checks = await checkLogins(step, clusterId ?? '')
  const ticked = { monitoring: true, canary, operator: operations || (root && used.operator), replication: operations }
  const named = loginsOf(setup, prefix, (role, user) => passwords?.[role]?.password ?? step.generatedPassword(user))
  const isGrantable = ({ instead, isRoot }: Grant): boolean => instead === undefined && (!isRoot || root === true)
  // Until the members can be polled, its password cannot be tried.
  const isCanaryLost = cluster !== undefined && (needsLogin(step) || (await isCanaryLockedOut(step, cluster)))
  const logins = LOGIN_ROLES.flatMap((role): LoginGrants[] => {
    const { user } = named[role]
    const permit = createdLogins.has(user) ? 'created-here' : resetLogins ? 'requested' : undefined
    const reset = role === 'canary' && used.canary && !isCanaryLost ? undefined : permit
    const check = checks.find((each) => each.role === role && each.login.user === user)
    const all = grantsFor(setup, cluster, role, user).filter(isGrantable)
    if (missing[role] || (reset && (role === 'canary' ? isCanaryLost : check?.isRejected))) {
      const isWanted = all.length > 0 && (ticked[role] || (used[role] && reset))
      return isWanted ? [{ role, login: named[role], isInUse: false, ...(reset && { reset }), grants: all }] : []
    }
    if (!ticked[role] || check === undefined) return []
    // Without an administrator's connection, a login's grants cannot be read.
    const lacked = setup.administrator ? check.lacked.filter(isGrantable) : all.filter(({ isRoot }) => isRoot)
    const grants = lacked.filter(({ statements }) => !triedGrants.has(statements.join()))
    return grants.length === 0 ? [] : [{ role, login: check.login, isInUse: true, grants }]
  })
  return logins.length === 0 ? null : { setup, logins }
}

/** Undefined where Quorate cannot run the grants. They would bypass a second person's approval. */
export function administratorOf(step: Step, { setup }: Pick<Wanted, 'setup'>): EngineSetup['administrator'] {
  const [cluster] = clustersOf(step)
  return cluster !== undefined && needsApproval(cluster) ? undefined : setup.administrator
}

export const operates = ({ session, operations }: Step, wishes: SetupWishes): boolean =>
  wishes.operations || operations.settings.settings(session.clusterId ?? '').mode === 'operate'

/** By host, the commands that root must run there. */
function hostCommands(step: Step, wishes: SetupWishes): Map<string, string[]> {
  const commands = new Map<string, string[]>()
  for (const { host, permissions } of step.session.readings)
    for (const command of permissions ? permissionCommands(permissions, operates(step, wishes), wishes.root) : [])
      commands.set(host, [...new Set([...(commands.get(host) ?? []), command])])
  return commands
}

function titleOf({ perMember }: EngineSetup, { login: { user }, isInUse, reset }: LoginGrants): Translations {
  if (reset)
    return perMember
      ? t`On every member, reset the password of ${user} if a setup created it, or else create it, and add its grants`
      : t`On the primary, reset the password of ${user} if a setup created it, or else create it, and add its grants`
  if (isInUse)
    return perMember
      ? t`On every member, add the grants that ${user} lacks`
      : t`On the primary, add the grants that ${user} lacks`
  return perMember
    ? t`On every member, create ${user} unless it exists, and add its grants if Quorate can log in with it`
    : t`On the primary, create ${user} unless it exists, and add its grants if Quorate can log in with it`
}

const commandOf = ({ buys, isRoot, statements }: Grant): string[] => [
  ...(buys === undefined ? [] : [`-- ${isRoot ? 'Amounts to root' : 'Optional'}, for ${english(buys)}`]),
  ...statements,
]

function stepsOf({ setup, logins }: Wanted): GrantsPlan['steps'] {
  const steps = logins.map((each) => ({
    title: titleOf(setup, each),
    command: each.grants.flatMap(commandOf).join('\n'),
  }))
  const saving = setup.perMember?.saving
  return saving
    ? [
        ...steps,
        {
          title: t`Save each member’s user accounts to disk, using the command that applies to that member`,
          command: saving,
        },
      ]
    : steps
}

const stepOf = ({ grant }: Offer): GrantsPlan['steps'][number] => ({
  title: grant.isSetting
    ? t`On every member, change a server setting`
    : t`On the primary, add optional grants to the monitoring login`,
  command: grant.statements.join('\n'),
})

async function rootEnables(step: Step, wishes: SetupWishes): Promise<Translations | null> {
  if (!operates(step, wishes)) return null
  const grants = (await wantedGrants(step, { ...wishes, root: true }))?.logins.flatMap((each) => each.grants) ?? []
  const features = [
    ...grants.flatMap(({ isRoot, buys }) => (isRoot && buys) || []),
    ...(step.session.readings.some(({ permissions }) => permissions?.asOwner.length) ? [t`repairs on the hosts`] : []),
  ]
  return features.length === 0 ? null : listed([...new Map(features.map((each) => [each.en, each])).values()])
}

export async function planOf(step: Step, wishes: SetupWishes): Promise<GrantsPlan> {
  const { clusterId, request } = step.session
  const wanted = await wantedGrants(step, wishes)
  const hosts = hostCommands(step, wishes)
  const { options } = step.engines.engines.targetOf(clusterId ?? '') ?? request.target
  const database = wanted?.setup.script(wanted.logins, options) ?? []
  const setup = await setupOf(step.session.chosen?.engine)
  const offers = await wantedOffers(step, wishes)
  const parts = offers.map(({ id, grant, user }) => ({
    id,
    isPerMember: grant.isSetting === true,
    lines:
      setup?.script([{ role: grant.role, login: { user, password: MASK }, isInUse: true, grants: [grant] }], options) ??
      [],
  }))
  const steps = [...(wanted === null ? [] : stepsOf(wanted)), ...offers.map(stepOf)]
  const administrator = setup && steps.length > 0 ? (administratorOf(step, { setup })?.usualName ?? null) : null
  const fromContainers = administrator && containerAdministrator(step)
  return {
    script: grantsScript({ database, options: parts, hosts, isPerMember: wanted?.setup.perMember !== undefined }),
    logins: wanted?.logins.flatMap(({ role, login, isInUse }) => (isInUse ? [] : { role, ...login })) ?? [],
    resets: wanted?.logins.flatMap(({ login, reset }) => (reset ? login.user : [])) ?? [],
    rootEnables: await rootEnables(step, wishes),
    steps,
    administrator,
    ...(fromContainers && { containerAdministrator: fromContainers.user }),
    hosts: [...hosts.keys()],
  }
}
