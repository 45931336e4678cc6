/** Handlers of contract/containers.ts. */
import type { ClusterInfo } from '#contract/clusters'
import type { AttachedProject, containersContract } from '#contract/containers'
import { SILENT_CODES, type enginesContract, type PasswordFiles, type Target } from '#contract/engines'
import { ok, type Result } from '#core/base'
import { daemonOf, defaultEndpoint } from '#main/docker'
import { listGroups, projectAddressOf } from '#main/docker/groups'
import type { CallContext, Handlers } from '#wire/handlers'
import type { Engines } from '..'
import type { ClustersModule } from '../../clusters/module'
import type { HostsModule } from '../../hosts/module'
import { identityOf, networkOf } from '../attach/cluster-identity'
import type { Dependencies } from '../dependencies'
import { routeOf, scanContainers, type FoundCluster } from './scan'

interface Needs {
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly engines: Engines
  readonly dependencies: Dependencies
  readonly loaded: () => Promise<void>
}

export function containerHandlers(
  needs: Needs,
): Handlers<typeof containersContract & Pick<typeof enginesContract, 'engines.attach' | 'engines.authenticate'>> {
  const { clusters, hosts, engines, dependencies } = needs

  const attachedAs = (target: Target): ClusterInfo | undefined =>
    clusters.registry.list().find(({ id, kind }) => {
      const record = kind === target.engine ? engines.recordOf(id) : null
      const { via, addresses = [] } = record ? identityOf(record) : {}
      return via === networkOf(target) && addresses.some((each) => target.endpoints.includes(each))
    })

  /** A cluster that is attached already gets the services that are new, and a login if it has lost its own. */
  async function update({ id: clusterId }: ClusterInfo, { target, failure }: FoundCluster, context: CallContext) {
    const attachment = engines.attachment(clusterId)
    if (attachment === undefined || attachment.info.isDeclared || failure !== null) return
    if (attachment.secretsHeld === 'missing' || attachment.observed.isUnreachable)
      await engines.handlers['engines.authenticate']({ clusterId, target }, context)
    const { addresses } = identityOf(attachment.record)
    for (const endpoint of target.endpoints.filter((each) => !addresses.includes(each)))
      await engines.handlers['engines.addEndpoint']({ clusterId, endpoint })
  }

  async function attach(found: FoundCluster, files: PasswordFiles, context: CallContext): Promise<Result<ClusterInfo>> {
    const { name, target, failure } = found
    if (failure !== null && !SILENT_CODES.includes(failure.code)) return { ok: false, error: failure }
    const given = Object.entries(files).filter(([key]) => !(key in (target.compose?.passwords ?? {})))
    const passwordFiles = Object.fromEntries(given)
    return engines.handlers['engines.attach']({ name, target, passwordFiles, allowDown: true }, context)
  }

  return {
    // Without consent, the connection test fails, and says why.
    'engines.attach': async (input, context) => {
      const { target } = input
      if (target.compose) await hosts.daemonConsent.request(daemonOf(target, target.compose.daemon), context.caller)
      return engines.handlers['engines.attach'](input, context)
    },

    // A form has no field for the project, and its services mean other hosts outside it.
    'engines.authenticate': (input, context) => {
      const { compose, via } = engines.targetOf(input.clusterId) ?? {}
      const authenticate = engines.handlers['engines.authenticate']
      if (compose === undefined || input.target.via !== via) return authenticate(input, context)
      const { passwords: _replaced, ...place } = compose
      return authenticate({ ...input, target: { compose: place, ...input.target } }, context)
    },

    'containers.list': async ({ daemon, ...route }, { caller }) => {
      const named = (route.via ?? daemon) === undefined ? await defaultEndpoint(process.env) : ok(daemon)
      if (!named.ok) return named
      const name = daemonOf(route, named.value)
      const approved = await hosts.daemonConsent.request(name, caller)
      return approved.ok ? listGroups(hosts.daemons.client(name)) : approved
    },

    'containers.attach': async (given, context) => {
      const named = await routeOf(given, process.env)
      if (!named.ok) return named
      const daemon = daemonOf(named.value, named.value.compose.daemon)
      const approved = await hosts.daemonConsent.request(daemon, context.caller)
      if (!approved.ok) return approved
      const request = { ...given, address: await projectAddressOf(hosts.daemons.client(daemon), given.address) }
      const route = await routeOf(request, process.env)
      if (!route.ok) return route
      const { compose } = route.value
      const scanned = await scanContainers(hosts.daemons.tunnels(route.value, compose), route.value, request)
      if (!scanned.ok) return scanned
      await needs.loaded()
      const attached: { cluster: ClusterInfo; isNew: boolean; isUnverified: boolean }[] = []
      const failed: AttachedProject['failed'][number][] = []
      for (const found of scanned.value) {
        const { target, hasUnusedPassword, isUnverified } = found
        const { engine = '', endpoints } = target
        const known = attachedAs(target)
        if (known) await update(known, found, context)
        const result = known ? ok(known) : await attach(found, request.passwordFiles ?? {}, context)
        if (result.ok) attached.push({ cluster: result.value, isNew: !known, isUnverified })
        else failed.push({ engine, endpoints, hasUnusedPassword, failure: result.error })
      }
      for (const { cluster } of attached.some(({ isNew }) => isNew) ? attached : []) {
        const storeId = cluster.isDeclared ? null : await dependencies.storeOf(cluster.id)
        if (storeId !== null) dependencies.set(cluster.id, storeId)
      }
      return ok({
        attached: attached.map((each) => ({ ...each, dependsOn: dependencies.dependencyOf(each.cluster.id) })),
        failed,
      })
    },
  }
}
