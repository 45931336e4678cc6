/** Plans and runs changes to clusters, and guards them against drains. */
import type { Config } from '#main/config'
import { tokenResource } from '../access/tokens/resource'
import { impactSubjectOf } from '../clusters/placement'
import { canFire, declaredManager } from '../engines'
import type { Module, Modules } from '../module'
import { runsForCommand } from '../options'
import { runInBackground } from '../platform/background'
import { formatInEnglish } from '../platform/messages'
import { Approvals, approvalsSchema, Operations } from '.'
import { DrainGuard } from './drain-guard'
import { openFleet } from './gate/handlers'
import type { HostMaintenance } from './maintenance'
import { openMaintenance } from './maintenance/handlers'
import { withMaintenanceVerb } from './maintenance/verb'
import { leftOutParticipant } from './repair/left-out'
import type { LostWritesCounter } from './repair/lost-writes'
import { detectedManagersSchema, operationSettingsCollection, OperationSettingsStore } from './settings'

export class OperationsModule implements Module {
  readonly settings: OperationSettingsStore
  readonly approvals: Approvals
  readonly operations: Operations
  readonly drainGuard: DrainGuard
  readonly maintenance: HostMaintenance
  readonly #modules: Modules
  #lostWrites: LostWritesCounter | null = null

  constructor(modules: Modules) {
    const { options, document, ha } = modules.platform
    const { registry, live, placements, recorder, polled } = modules.clusters
    const { engines } = modules.engines
    this.#modules = modules
    this.settings = new OperationSettingsStore({
      ...options,
      stored: modules.platform.resources.of(operationSettingsCollection),
      detected: document('managers.json', detectedManagersSchema, []),
      declaredManager,
      polled,
      cluster: registry.get,
      members: (clusterId) => engines.attached(clusterId)?.observed.expected ?? [],
      network: modules.hosts.network,
    })
    modules.platform.resources.of(operationSettingsCollection).watch(() => placements.refresh())
    const approvals = ha.openList('approvals', approvalsSchema)
    const expiry = modules.platform.clock.expiry(() => approvals.get().map(({ expiresAtMs }) => expiresAtMs))
    this.approvals = new Approvals(approvals, expiry, {
      tokenIdsOf: (name, { access, clusterId }) => modules.access.tokens.idsOf(name, access, registry.get(clusterId)),
      hasRun: (planId) => this.operations.runOf(planId) !== null,
    })
    modules.platform.resources.of(tokenResource).watch(() => this.approvals.notify())
    this.operations = this.#openOperations()
    this.maintenance = openMaintenance(modules, {
      operations: this.operations,
      approvals: this.approvals,
      shell: this.settings.shell,
      evictedIn: (clusterId) => this.drainGuard.evictedIn(clusterId),
    })
    this.drainGuard = new DrainGuard({
      reservedIn: (clusterId) => this.maintenance.reservations.in(clusterId),
      nowMs: options.nowMs,
      attached: engines.attached,
      formatInEnglish,
      loaded: () => modules.engines.loaded(),
      clusters: registry.list,
      poll: (clusterId) => engines.observeAll(clusterId),
      subjectOf: (id) => impactSubjectOf({ clusters: registry, live, placements }, id),
      shared: ha,
      event: (event) => recorder.event(event),
      audit: modules.access.audit.record,
    })
  }

  handlers() {
    return {
      ...this.settings.handlers,
      ...this.approvals.handlers,
      ...this.operations.handlers,
      ...this.drainGuard.handlers,
      ...this.maintenance.handlers,
    }
  }

  configure(config: Config): void {
    this.drainGuard.declare(config.drainGuard ?? null)
  }

  resume(): void {
    const { options, directory } = this.#modules.platform
    if (runsForCommand(options.mode)) return
    if (!directory.isReadOnly) this.operations.watch()
    this.maintenance.watch()
    if (this.#modules.clusters.activeRecorder) {
      const { incidents } = this.#modules.alerting
      this.#lostWrites = this.operations.countLostWrites((...found) => incidents.recordWrites(...found))
      incidents.watch((incident) => this.#lostWrites?.onIncident(incident))
    }
    void runInBackground(options.log, 'the interrupted operations', () => this.#warnOfInterrupted())
  }

  forget(clusterId: string): void {
    this.settings.forget(clusterId)
  }

  stop(): Promise<void> {
    this.maintenance.close()
    this.#lostWrites?.close()
    return this.operations.close()
  }

  #openOperations(): Operations {
    const { platform, clusters, managed, traffic, functions, access } = this.#modules
    const { options, directory, ha, notices } = platform
    const { registry, live, activeRecorder } = clusters
    const { engines } = this.#modules.engines
    const operations: Operations = new Operations({
      ...options,
      nowMs: platform.clock.expiry(() => operations.deadlines()),
      directory: directory.isReadOnly ? null : directory.file('operations'),
      ha,
      fleet: openFleet(this.#modules, (clusterId) => this.maintenance.reservations.out(clusterId)),
      onInterrupted: () => void this.#warnOfInterrupted(),
      cluster: async (clusterId) => {
        await this.#modules.engines.loaded()
        const info = registry.get(clusterId)
        if (info?.isManaged) return withMaintenanceVerb(managed.operable(info))
        const cluster = info && (await engines.operable(info, () => live.view(clusterId)))
        const own = canFire('primary-unconfirmed', engines.attached(clusterId)) ? [traffic.discovery.confirmVerb] : []
        return withMaintenanceVerb(
          cluster && {
            ...cluster,
            verbs: async () => [...(await cluster.verbs()), ...own],
            lastResponses: () => live.lastResponses(clusterId),
            promotedAtMs: () => this.operations.promotedAtMs(clusterId),
          },
        )
      },
      settings: (clusterId) => this.settings.settings(clusterId),
      logins: (clusterId) => this.settings.logins(clusterId),
      shell: (...args) => this.settings.shell(...args),
      participants: () => [
        this.maintenance.reservations.participant,
        leftOutParticipant(this.operations),
        functions.functions.participant,
        traffic.routes.participant,
        this.#modules.readiness.participant,
      ],
      requireApproval: (plan) => this.approvals.requireFor(plan),
      audit: access.audit.record,
    })
    operations.subscribe((run) => {
      notices.withdraw(`interrupted-${run.plan.id}`)
      if (activeRecorder) this.#modules.alerting.evaluator.onRun(run)
    })
    return operations
  }

  async #warnOfInterrupted(): Promise<void> {
    const { options, ha, notices } = this.#modules.platform
    // Another server may have finished them.
    await ha.joined()
    for (const { plan } of await this.operations.interrupted()) {
      const { id, clusterName: cluster } = plan
      options.log.warn(`An operation on ${cluster} was interrupted. See: quorate operations show ${id}`)
      notices.raise(`interrupted-${id}`, 'warning', 'notice.operation-interrupted', { id, cluster })
      // Its copy has gone on without a console. With high availability, the takeover resumes it.
      if (plan.verb === 'rejoin' && ha.role() === null) await this.operations.resume(id)
    }
  }
}
