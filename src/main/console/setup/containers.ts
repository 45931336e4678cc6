/** The clusters of a Compose project. All are attached, and the setup continues with one of them. */
import type { AttachedProject, ProjectRequest } from '#contract/containers'
import type { Target } from '#contract/engines'
import { fail, ok, t, textOf, type Result } from '#core/base'
import { engineOf } from '../engines'
import { identityOf } from '../engines/attach/cluster-identity'
import { attachedCandidate } from './attach'
import type { Candidate, Step, Unattached } from './session'

type Login = Pick<ProjectRequest, 'auth' | 'usePasswords'>

async function attachProject({ session, call }: Step, login: Login): Promise<Result<AttachedProject>> {
  const { place: address = '', target, containers, passwordFiles, name } = session.request
  const { via, sshConfig, tls, auth, dbAuth } = target
  const result = await call('containers.attach', {
    address,
    tls,
    ...(via !== undefined && { via }),
    ...(sshConfig !== undefined && { sshConfig }),
    ...(auth && { auth }),
    ...(dbAuth && { dbAuth }),
    ...(passwordFiles && { passwordFiles }),
    ...(name !== undefined && { name }),
    ...containers,
    ...login,
  })
  for (const { cluster, isNew } of result.ok ? result.value.attached : []) if (isNew) session.attached.add(cluster.id)
  return result
}

function unattachedCandidate(unattached: Unattached): Candidate[] {
  const engine = engineOf(unattached)
  const [name = ''] = unattached.endpoints
  return engine === null ? [] : [{ id: name, label: `${engine.name} ${name}`, engine, name, servers: [], unattached }]
}

export async function inContainers(step: Step): Promise<Result<Candidate[]>> {
  const project = await attachProject(step, {})
  if (!project.ok) return project
  const { attached, failed } = project.value
  return ok([
    ...attached
      .filter(({ cluster }) => !attached.some(({ dependsOn }) => dependsOn === cluster.id))
      .flatMap(({ cluster }) => attachedCandidate(step, cluster.id)),
    ...failed.flatMap(unattachedCandidate),
  ])
}

export async function connectInContainers(step: Step, wanted: Unattached, login: Login): Promise<Result<unknown>> {
  const project = await attachProject(step, login)
  if (!project.ok) return project
  const isWanted = (endpoints: readonly string[]): boolean => endpoints.some((each) => wanted.endpoints.includes(each))
  const found = project.value.attached.find(({ cluster }) => {
    const record = step.engines.engines.recordOf(cluster.id)
    return record !== null && isWanted(identityOf(record).addresses)
  })
  step.session.clusterId = found?.cluster.id ?? null
  if (found !== undefined) return ok()
  const { failure, hasUnusedPassword } = project.value.failed.find(({ endpoints }) => isWanted(endpoints)) ?? wanted
  return hasUnusedPassword
    ? fail(failure.code, textOf(failure, 'message'), t`Correct the login, or use the containers’ passwords.`)
    : { ok: false, error: failure }
}

/** The login that the containers were given is their administrator's. Null without the consent of this setup. */
export function containerAdministrator({ session, engines }: Step): Target['auth'] {
  const cluster = engines.engines.attachment(session.clusterId ?? '')
  if (!session.usesContainerPasswords || !cluster?.target) return null
  const { compose, auth, dbAuth = null } = cluster.target
  if (cluster.engine.takesDbAuth) return compose?.passwords?.dbPassword ? dbAuth : null
  return compose?.passwords?.password ? auth : null
}
