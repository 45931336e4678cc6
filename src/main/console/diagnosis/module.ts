/** Finds out why something happened, from the members' logs and sessions. */
import type { ClusterUpdate } from '../clusters/live'
import type { ClustersModule } from '../clusters/module'
import { engineOf } from '../engines/driver-table'
import type { EnginesModule } from '../engines/module'
import type { HostsModule } from '../hosts/module'
import type { Module } from '../module'
import { runInBackground } from '../platform/background'
import type { PlatformModule } from '../platform/module'
import { activityHandlers, activityReader, type ReadActivity } from './activity/handlers'
import { peaksHandlers } from './activity/peaks'
import type { Causes } from './causes'
import { openCauses } from './causes/open'
import { ClientErrors } from './client-errors'
import { OpenFailures } from './client-errors/open-failures'
import type { OperationsModule } from '../operations/module'
import type { Changes } from './changes'
import { openChanges } from './changes/open'
import type { Logs } from './logs'
import { logHandlers, openLogs } from './logs/handlers'
import { Past } from './past'
import { sessionsHandlers } from './sessions/handlers'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
}

export class DiagnosisModule implements Module {
  readonly logs: Logs
  readonly causes: Causes
  readonly clientErrors: ClientErrors
  /** With the names of clients, which nothing may store or send on. */
  readonly readActivity: ReadActivity
  readonly past: Past
  readonly changes: Changes
  readonly #modules: Needs

  constructor(modules: Needs) {
    this.#modules = modules
    this.logs = openLogs(modules)
    this.past = new Past(modules, this.logs)
    this.clientErrors = new ClientErrors({
      logs: this.logs,
      hosts: modules.hosts.members,
      engines: modules.engines,
      failures: new OpenFailures(modules.clusters.activeRecorder?.history ?? null),
      storedActivity: (clusterId, toMs) =>
        modules.clusters.activeRecorder?.history?.activityBefore(clusterId, toMs) ?? [],
      inBackground: (work) => runInBackground(modules.platform.options.log, 'the errors of clients', work),
    })
    modules.engines.polls.subscribe(({ observation, facts }) => this.clientErrors.record(observation, facts))
    this.clientErrors.buckets.subscribe(({ clusterId, bucket }) =>
      modules.clusters.activeRecorder?.history?.recordActivity(clusterId, bucket),
    )
    this.readActivity = activityReader({
      read: modules.clusters.recorder.read,
      exists: (clusterId) => modules.clusters.describe(clusterId) !== undefined,
      recent: (clusterId) => this.clientErrors.recentActivity(clusterId),
      metrics: modules.engines.engineMetrics,
      hosts: (clusterId) => modules.hosts.used.statusesFor(clusterId),
      rules: (clusterId) => engineOf({ engine: modules.clusters.describe(clusterId)?.kind ?? '' })?.rules ?? [],
    })
    this.changes = openChanges(modules)
    this.causes = openCauses(modules, this.logs, this.clientErrors)
  }

  handlers() {
    const { clusters } = this.#modules
    return {
      ...logHandlers(this.#modules, this.logs),
      ...sessionsHandlers(this.#modules),
      ...activityHandlers(this.readActivity),
      ...peaksHandlers(clusters.recorder.read, (clusterId) => clusters.describe(clusterId) !== undefined),
    }
  }

  resume(): void {
    this.changes.resume()
  }

  onUpdate({ observations, derivation }: ClusterUpdate): void {
    this.clientErrors.observe(derivation)
    this.causes.observe(observations, derivation)
  }

  forget(clusterId: string): void {
    this.clientErrors.forget(clusterId)
    this.causes.forget(clusterId)
    this.changes.forget(clusterId)
  }

  stop(): void {
    this.clientErrors.close()
    this.causes.close()
    this.changes.close()
  }
}
