/** Finds out why something happened, from the members' logs and sessions. */
import type { Module, Modules } from '../module'
import { Logs } from './logs'
import { sessionsHandlers } from './sessions/handlers'

export class DiagnosisModule implements Module {
  readonly logs: Logs
  readonly #modules: Modules

  constructor(modules: Modules) {
    this.#modules = modules
    this.logs = new Logs()
  }

  handlers() {
    return { ...sessionsHandlers(this.#modules) }
  }
}
