/** Finds out why something happened, from the members' logs and sessions. */
import type { AlertingModule } from '../alerting/module'
import type { ClusterUpdate } from '../clusters/live'
import type { ClustersModule } from '../clusters/module'
import type { EnginesModule } from '../engines/module'
import type { HostsModule } from '../hosts/module'
import type { Module } from '../module'
import { runsForCommand } from '../options'
import type { PlatformModule } from '../platform/module'
import type { Causes } from './causes'
import { causeHandlers, openCauses } from './causes/handlers'
import type { Logs } from './logs'
import { logHandlers, openLogs } from './logs/handlers'
import { sessionsHandlers } from './sessions/handlers'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly engines: EnginesModule
  readonly alerting: AlertingModule
}

export class DiagnosisModule implements Module {
  readonly logs: Logs
  readonly causes: Causes
  readonly #modules: Needs
  #unwatch: (() => void) | undefined

  constructor(modules: Needs) {
    this.#modules = modules
    this.logs = openLogs(modules)
    this.causes = openCauses(modules, this.logs)
    modules.alerting.hooks.evidenceOf.register((incident) => this.causes.evidenceOf(incident))
  }

  handlers() {
    return {
      ...logHandlers(this.#modules, this.logs),
      ...sessionsHandlers(this.#modules),
      ...causeHandlers(this.#modules, this.causes),
    }
  }

  resume(): void {
    if (!runsForCommand(this.#modules.platform.options.mode))
      this.#unwatch = this.#modules.alerting.incidents.watch((incident) => this.causes.onIncident(incident))
  }

  onUpdate({ observations, derivation }: ClusterUpdate): void {
    this.causes.observe(observations, derivation)
  }

  forget(clusterId: string): void {
    this.causes.forget(clusterId)
  }

  stop(): void {
    this.#unwatch?.()
    this.causes.close()
  }
}
