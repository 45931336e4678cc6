/** Looks ahead: anomalies, forecasts and tuning advice. */
import type { Module, Modules } from '../module'
import { runsForCommand } from '../options'
import { Anomalies } from './anomalies'
import type { Outlook } from './outlook'
import { openOutlook } from './outlook/handlers'
import { openTuner, type Tuner } from './tuning/handlers'

export class ForesightModule implements Module {
  readonly anomalies: Anomalies
  readonly outlook: Outlook
  readonly #tuner: Tuner

  constructor({ platform, hosts, clusters, managed, operations, lifecycle }: Modules) {
    const { options, document, ha } = platform
    const { registry, live, recorder } = clusters
    const sources = { nowMs: options.nowMs, registry, live, recorder }
    this.anomalies = new Anomalies(clusters.engineMetrics, (clusterId) => hosts.used.statusesFor(clusterId))
    this.outlook = openOutlook({ ...sources, hosts: hosts.used, certificate: () => platform.certificate })
    this.#tuner = openTuner({
      ...sources,
      document,
      managed: managed.clusters,
      modeOf: (clusterId) => operations.settings.settings(clusterId).mode,
      mayAct: () => !runsForCommand(options.mode) && !lifecycle.isStopping() && (ha.role() ?? 'active') === 'active',
      connect: (channel, caller) => lifecycle.serve(channel, caller),
    })
  }

  handlers() {
    return { ...this.outlook.handlers, ...this.#tuner.handlers }
  }

  forget(clusterId: string): void {
    this.anomalies.forget(clusterId)
    this.outlook.forget(clusterId)
    this.#tuner.forget(clusterId)
  }

  stop(): void {
    this.#tuner.close()
  }
}
