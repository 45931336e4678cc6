/** Plans and runs changes to clusters. */
import type { memberFactsContract } from '#contract/member-facts'
import type { LocalizedMessage } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import type { AccessModule } from '../access/module'
import { tokenResource } from '../access/tokens/resource'
import type { ClustersModule } from '../clusters/module'
import { impactHandlers } from '../clusters/placement'
import type { HostsModule } from '../hosts/module'
import type { ClusterUpdate, Module } from '../module'
import { runsForCommand } from '../options'
import { runInBackground } from '../platform/background'
import { createHook } from '../platform/hook'
import type { PlatformModule } from '../platform/module'
import { Approvals, approvalsSchema, Operations, type Participant } from '.'
import { reportFacts } from './facts-report'
import { createFleetHooks, openFleet } from './gate/handlers'
import { PlannedStops, plannedStopsSchema } from './planned-stops'
import type { OperationsPorts } from './ports'
import { rehearseRepairs, type Rehearsal } from './repair/rehearse'
import {
  detectedManagersSchema,
  operationSettingsCollection,
  OperationSettingsStore,
  type OperationSettingsPorts,
} from './settings'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly access: AccessModule
  /** Knows the messages of the engines' rules too. */
  readonly formatInEnglish: (message: LocalizedMessage) => string
}

export class OperationsModule implements Module {
  readonly hooks = {
    declaredManager: createHook<OperationSettingsPorts['declaredManager']>(),
    ownManager: createHook<Required<OperationSettingsPorts>['ownManager']>(),
    impliedServices: createHook<Required<OperationSettingsPorts>['impliedServices']>(),
    runsPrograms: createHook<Required<OperationSettingsPorts>['runsPrograms']>(),
    members: createHook<OperationSettingsPorts['members']>(),
    cluster: createHook<OperationsPorts['cluster']>(),
  }
  readonly fleetHooks = createFleetHooks()
  /** They add their steps and conditions to a plan, in this order. */
  readonly participants: Participant[] = []
  readonly settings: OperationSettingsStore
  readonly approvals: Approvals
  readonly operations: Operations
  readonly plannedStops: PlannedStops
  readonly #modules: Needs
  readonly #ports: OperationsPorts

  constructor(modules: Needs) {
    const { options, document, ha } = modules.platform
    const { registry, live, placements, polled } = modules.clusters
    this.#modules = modules
    this.settings = new OperationSettingsStore({
      ...options,
      stored: modules.platform.resources.of(operationSettingsCollection),
      detected: document('managers.json', detectedManagersSchema, []),
      ownManager: this.hooks.ownManager,
      declaredManager: this.hooks.declaredManager,
      polled,
      cluster: registry.get,
      members: this.hooks.members,
      impliedServices: this.hooks.impliedServices,
      runsPrograms: this.hooks.runsPrograms,
      onRemoved: (clusterId, nodeId) => modules.hosts.reported.forget(clusterId, nodeId),
      placeAt: (service) => modules.hosts.members.placeAt(service),
    })
    modules.platform.resources.of(operationSettingsCollection).watch(() => placements.refresh())
    const approvals = ha.openList('approvals', approvalsSchema)
    const expiry = modules.platform.clock.expiry(() => approvals.get().map(({ expiresAtMs }) => expiresAtMs))
    this.approvals = new Approvals(approvals, expiry, {
      tokenIdsOf: (name, { access, clusterId }) => modules.access.tokens.idsOf(name, access, registry.get(clusterId)),
      hasRun: (planId) => this.operations.runOf(planId) !== null,
    })
    modules.platform.resources.of(tokenResource).watch(() => this.approvals.notify())
    this.#ports = this.#openPorts()
    this.operations = this.#openOperations()
    this.plannedStops = new PlannedStops(ha.openList('planned-stops', plannedStopsSchema), (clusterId, memberId) =>
      live.view(clusterId).moment.observations.find(({ nodeId }) => nodeId === memberId),
    )
    this.operations.subscribe((run) => this.plannedStops.onRun(run))
    modules.hosts.hooks.servicesOf.register((clusterId) => this.settings.settings(clusterId).services)
  }

  handlers() {
    const { registry, live, placements, polled } = this.#modules.clusters
    const facts: Handlers<typeof memberFactsContract> = {
      'operations.facts': ({ clusterId }) => reportFacts(this.#ports, this.settings, clusterId),
    }
    return {
      ...facts,
      ...this.settings.handlers,
      ...this.approvals.handlers,
      ...this.operations.handlers,
      ...impactHandlers({
        clusters: registry,
        live,
        placements,
        polled,
        verbsOf: this.operations.handlers['operations.verbs'],
        formatInEnglish: this.#modules.formatInEnglish,
      }),
    }
  }

  rehearseRepairs(clusterId: string): Promise<Rehearsal> {
    const { members, processes } = this.#modules.hosts
    return rehearseRepairs(this.#ports, clusterId, {
      reach: (service) => members.read(service, ':'),
      inTurn: (host, work) => processes.inTurn(host, work),
    })
  }

  resume(): void {
    const { options, directory } = this.#modules.platform
    if (runsForCommand(options.mode)) return
    if (!directory.isReadOnly) this.operations.watch()
    void runInBackground(options.log, 'the interrupted operations', () => this.#warnOfInterrupted())
  }

  onUpdate(update: ClusterUpdate): void {
    this.operations.onUpdate(update)
  }

  forget(clusterId: string): void {
    this.settings.forget(clusterId)
    this.plannedStops.forget(clusterId)
    this.operations.examiner.forget(clusterId)
  }

  stop(): Promise<void> {
    return this.operations.close()
  }

  #openPorts(): OperationsPorts {
    const { platform, hosts, access } = this.#modules
    const { options, directory, ha } = platform
    return {
      ...options,
      nowMs: platform.clock.expiry(() => this.operations.deadlines()),
      directory: directory.isReadOnly ? null : directory.file('operations'),
      ha,
      fleet: openFleet(this.#modules, this.fleetHooks),
      onInterrupted: () => void this.#warnOfInterrupted(),
      cluster: this.hooks.cluster,
      settings: (clusterId) => this.settings.settings(clusterId),
      logins: (clusterId) => this.settings.logins(clusterId),
      shell: (...args) => this.settings.shell(...args),
      approvesNewcomer: (...args) => this.settings.approvesNewcomer(...args),
      reportedOf: (clusterId, memberId) => hosts.reported.of(clusterId, memberId),
      definitionOf: (service) => hosts.members.placeAt(service).definition(),
      participants: () => this.participants,
      requireApproval: (plan) => this.approvals.requireFor(plan),
      audit: access.audit.record,
    }
  }

  #openOperations(): Operations {
    const { platform, clusters } = this.#modules
    const operations = new Operations(this.#ports)
    clusters.hooks.latestRun.register((clusterId) => operations.latestRun(clusterId))
    operations.subscribe((run) => platform.notices.withdraw(`interrupted-${run.plan.id}`))
    return operations
  }

  async #warnOfInterrupted(): Promise<void> {
    const { options, ha, notices } = this.#modules.platform
    // Another server may have finished them.
    await ha.joined()
    for (const { plan, recovery, isWatched } of await this.operations.interrupted()) {
      if (isWatched && recovery !== 'watch') continue
      const { id, clusterName: cluster } = plan
      options.log.warn(`An operation on ${cluster} was interrupted. See: quorate operations show ${id}`)
      notices.raise(`interrupted-${id}`, 'warning', 'notice.operation-interrupted', { id, cluster })
      // Its copy has gone on without a console. With high availability, the takeover resumes it.
      if (plan.verb === 'rejoin' && ha.role() === null) await this.operations.resume(id)
    }
  }
}
