/** Finds out why something happened, from the members' logs and sessions. */
import type { Module, Modules } from '../module'
import type { Logs } from './logs'
import { logHandlers, openLogs } from './logs/handlers'
import { sessionsHandlers } from './sessions/handlers'

export class DiagnosisModule implements Module {
  readonly logs: Logs
  readonly #modules: Modules

  constructor(modules: Modules) {
    this.#modules = modules
    this.logs = openLogs(modules)
  }

  handlers() {
    return { ...logHandlers(this.#modules, this.logs), ...sessionsHandlers(this.#modules) }
  }
}
