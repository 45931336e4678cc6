/** Finds out why something happened, from the members' logs and sessions. */
import type { ClusterUpdate } from '../clusters/live'
import type { Module, Modules } from '../module'
import { runsForCommand } from '../options'
import type { Causes } from './causes'
import { causeHandlers, openCauses } from './causes/handlers'
import type { Logs } from './logs'
import { logHandlers, openLogs } from './logs/handlers'
import { sessionsHandlers } from './sessions/handlers'

export class DiagnosisModule implements Module {
  readonly logs: Logs
  readonly causes: Causes
  readonly #modules: Modules
  #unwatch: (() => void) | undefined

  constructor(modules: Modules) {
    this.#modules = modules
    this.logs = openLogs(modules)
    this.causes = openCauses(modules)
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
