/** Leads clients to the right member: discovery, routes and the mesh. */
import type { Config } from '#main/config'
import type { AlertingModule } from '../alerting/module'
import type { ClustersModule } from '../clusters/module'
import type { EnginesModule } from '../engines/module'
import type { HostsModule } from '../hosts/module'
import type { ManagedModule } from '../managed/module'
import type { Module } from '../module'
import { isProvisional } from '../operations/add/newcomer'
import type { OperationsModule } from '../operations/module'
import { runsForCommand } from '../options'
import type { PlatformModule } from '../platform/module'
import { isEnabled } from '../platform/resources'
import { openDiscovery, type Discovery } from './discovery/handlers'
import { serviceResource } from './discovery/resource'
import type { Mesh, Routes } from './routes'
import { openRoutes, queryOf } from './routes/handlers'
import { meshRuleResource, meshRulesIn } from './routes/mesh/resource'
import { routeResource } from './routes/resource'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
  readonly alerting: AlertingModule
  readonly managed: ManagedModule
}

export class TrafficModule implements Module {
  readonly discovery: Discovery
  readonly routes: Routes
  readonly mesh: Mesh
  readonly #modules: Needs

  constructor(modules: Needs) {
    const { options, directory, document, ha, notices, resources } = modules.platform
    const { registry, resolutions, recorder, activeRecorder } = modules.clusters
    const { engines } = modules.engines
    this.#modules = modules
    this.discovery = openDiscovery({
      options,
      document,
      registry,
      resolutions,
      recorder,
      refresh: modules.clusters.refresh,
      health: modules.alerting.health,
      ha,
      notices,
      services: resources.of(serviceResource),
    })
    ;[this.routes, this.mesh] = openRoutes({
      options,
      directory,
      resources,
      document,
      ha,
      registry,
      engines,
      hosts: modules.hosts.hosts,
      discovery: this.discovery,
      managed: modules.managed.clusters,
      record: (event) => activeRecorder?.event(event),
    })
    resources.control(serviceResource, this.discovery.services.controller)
    resources.control(routeResource, this.routes.controller)
    resources.control(meshRuleResource, this.mesh.controller)
    this.#register()
  }

  handlers() {
    return { ...this.discovery.handlers, ...this.routes.handlers, ...this.mesh.handlers }
  }

  configure(config: Config): void {
    this.discovery.publishers.declare(config.file, config.discovery ?? {})
    this.mesh.configure(config.file, meshRulesIn({ ...config }))
  }

  start(): Promise<void> {
    return this.discovery.start()
  }

  resume(): void {
    const { platform, engines } = this.#modules
    if (!runsForCommand(platform.options.mode)) void engines.loaded().then(() => this.routes.start())
  }

  forget(clusterId: string): void {
    this.discovery.forget(clusterId)
  }

  async stop(): Promise<void> {
    this.mesh.close()
    await this.routes.close()
    await this.discovery.close()
  }

  #register(): void {
    const { clusters, operations, engines, alerting } = this.#modules
    engines.entryPoints.routes = this.routes.entryPoints
    this.routes.isProvisional = (clusterId, memberId) =>
      isProvisional(operations.operations.latestRun(clusterId), memberId)
    clusters.lists.subscribe(() => this.discovery.namesChanged())
    clusters.cadence.demands.push((clusterId) => this.discovery.isInUse(clusterId))
    alerting.hooks.disputes.register((clusterId) => this.discovery.issuesOf(clusterId))
    operations.fleetHooks.settled.register((clusterId) =>
      clusters.polled().then(() => this.discovery.untilSettled(clusterId)),
    )
    operations.fleetHooks.routesOf.register((clusterId) =>
      this.routes
        .list()
        .filter(
          (route) => route.clusterId === clusterId && isEnabled(route) && route.to !== 'primary' && !route.fallback,
        )
        .map((route) => {
          const answer = this.discovery.resolve(queryOf(route))
          return { name: route.name, memberIds: answer.ok ? answer.value.endpoints.map(({ id }) => id) : [] }
        }),
    )
  }
}
