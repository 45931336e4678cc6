/** Finds out why something happened, from the members' logs and sessions. */
import type { Module, Modules } from '../module'
import { Logs } from './logs'

export class DiagnosisModule implements Module {
  readonly logs: Logs

  constructor(_modules: Modules) {
    this.logs = new Logs()
  }

  handlers() {
    return {}
  }
}
