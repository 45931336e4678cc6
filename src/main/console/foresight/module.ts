/** Looks ahead: anomalies and forecasts. */
import type { ClustersModule } from '../clusters/module'
import type { EnginesModule } from '../engines/module'
import type { HostsModule } from '../hosts/module'
import type { Module } from '../module'
import type { PlatformModule } from '../platform/module'
import { Anomalies } from './anomalies'
import type { Outlook } from './outlook'
import { openOutlook } from './outlook/handlers'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly engines: EnginesModule
}

export class ForesightModule implements Module {
  readonly anomalies: Anomalies
  readonly outlook: Outlook

  constructor({ platform, hosts, clusters, engines }: Needs) {
    const { options } = platform
    const { registry, live, recorder } = clusters
    const sources = { nowMs: options.nowMs, registry, live, recorder }
    this.anomalies = new Anomalies(engines.engineMetrics, (clusterId) => hosts.used.statusesFor(clusterId))
    this.outlook = openOutlook({ ...sources, hosts: hosts.used, certificate: () => platform.certificate })
  }

  handlers() {
    return this.outlook.handlers
  }

  forget(clusterId: string): void {
    this.anomalies.forget(clusterId)
    this.outlook.forget(clusterId)
  }
}
