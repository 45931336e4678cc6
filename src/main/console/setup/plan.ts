/** Works out which logins and permissions the user's wishes still need. */
import { needsApproval } from '#contract/approvals'
import { MASK } from '#contract/attaching'
import { LOGIN_ROLES, type GrantsPlan, type LoginRole, type SetupWishes } from '#contract/setup'
import { t } from '#core/base'
import type { EngineSetup } from '../engines/engine'
import { loginsOf, statementsOf, type Grant, type SetupLogins } from '../engines/setup'
import { containerAdministrator } from './containers'
import { wantedOffers, type Offer } from './options'
import { permissionCommands } from './permissions'
import { grantsScript } from './script'
import { clustersOf, setupOf, type Step } from './session'

export interface Wanted {
  readonly setup: EngineSetup
  readonly logins: SetupLogins
  readonly roles: readonly LoginRole[]
  readonly grants: readonly Grant[]
}

export function isCanaryOn({ engines }: Step, clusterId: string): boolean {
  const status = engines.canaries.handlers['canary.status']({ clusterId })
  return status.ok && status.value.isOn && status.value.result?.outcome !== 'failed'
}

function missingRoles(step: Step, { mayBeOpen }: EngineSetup): Readonly<Partial<Record<LoginRole, boolean>>> {
  const cluster = step.engines.engines.attachment(step.session.clusterId ?? '')
  if (cluster === undefined) return { monitoring: true, canary: true, operator: true, replication: true }
  const { auth, dbAuth } = cluster.record.target
  if (mayBeOpen && auth === null) return {}
  const { operatorUser, replicationUser, lacksSecret } = step.operations.settings.settings(cluster.info.id)
  return {
    monitoring: cluster.secretsHeld === 'missing' || (cluster.engine.takesDbAuth === true && dbAuth === undefined),
    canary: !isCanaryOn(step, cluster.info.id),
    operator: operatorUser === null || lacksSecret,
    replication: replicationUser === null || lacksSecret,
  }
}

const grantsFor = (setup: EngineSetup, logins: SetupLogins, roles: readonly LoginRole[]): Grant[] =>
  setup.grants(logins).filter(({ role, isExtra }) => !isExtra && roles.includes(role))

/** Null if the engine has no script, or no login is missing. */
export async function wantedGrants(step: Step, wishes: SetupWishes): Promise<Wanted | null> {
  const { chosen, clusterId } = step.session
  const setup = await setupOf(chosen?.engine)
  if (setup === undefined || (chosen?.unattached && clusterId === null)) return null
  const { operations, canary, prefix, passwords } = wishes
  const missing = missingRoles(step, setup)
  const ticked = { monitoring: true, canary, operator: operations, replication: operations }
  const logins = loginsOf(setup, prefix, (role, user) => passwords?.[role]?.password ?? step.generatedPassword(user))
  const grants = grantsFor(
    setup,
    logins,
    LOGIN_ROLES.filter((role) => ticked[role] && missing[role]),
  )
  return grants.length === 0 ? null : { setup, logins, grants, roles: [...new Set(grants.map(({ role }) => role))] }
}

/** Undefined where Quorate cannot run the grants. They would bypass a second person's approval. */
export function administratorOf(step: Step, { setup }: Pick<Wanted, 'setup'>): EngineSetup['administrator'] {
  const [cluster] = clustersOf(step)
  return cluster !== undefined && needsApproval(cluster) ? undefined : setup.administrator
}

/** By host, the commands that root must run there. */
export function hostCommands({ session }: Step, repairs: boolean): Map<string, string[]> {
  const commands = new Map<string, string[]>()
  for (const { host, permissions } of session.readings)
    for (const command of permissions === null ? [] : permissionCommands(permissions, repairs))
      commands.set(host, [...new Set([...(commands.get(host) ?? []), command])])
  return commands
}

function stepsOf({ setup, roles }: Wanted, prefix: string): GrantsPlan['steps'] {
  const masked = loginsOf(setup, prefix, () => MASK)
  const steps = roles.map((role) => ({
    title: setup.perMember
      ? t`On every member, create ${masked[role].user} unless it exists, and add its grants`
      : t`On the primary, create ${masked[role].user} unless it exists, and add its grants`,
    command: statementsOf(grantsFor(setup, masked, [role])).join('\n'),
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

export async function planOf(step: Step, wishes: SetupWishes): Promise<GrantsPlan> {
  const { clusterId, request } = step.session
  const wanted = await wantedGrants(step, wishes)
  const hosts = hostCommands(step, wishes.operations)
  const { options } = step.engines.engines.targetOf(clusterId ?? '') ?? request.target
  const database = wanted?.setup.script(wanted.grants, wanted.logins, options) ?? []
  const setup = await setupOf(step.session.chosen?.engine)
  const offers = await wantedOffers(step, wishes)
  const unused = setup && loginsOf(setup, wishes.prefix, () => MASK)
  const parts = offers.map(({ id, grant }) => ({
    id,
    isPerMember: grant.isSetting === true,
    lines: (unused && setup.script([grant], unused, options)) ?? [],
  }))
  const steps = [...(wanted === null ? [] : stepsOf(wanted, wishes.prefix)), ...offers.map(stepOf)]
  const administrator = setup && steps.length > 0 ? (administratorOf(step, { setup })?.usualName ?? null) : null
  const fromContainers = administrator && containerAdministrator(step)
  return {
    script: grantsScript({ database, options: parts, hosts, isPerMember: wanted?.setup.perMember !== undefined }),
    logins: wanted?.roles.map((role) => ({ role, ...wanted.logins[role] })) ?? [],
    steps,
    administrator,
    ...(fromContainers && { containerAdministrator: fromContainers.user }),
    hosts: [...hosts.keys()],
  }
}
