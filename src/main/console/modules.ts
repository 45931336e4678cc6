/** All modules. Only the top of the console sees them together; a module declares the few that it needs. */
import type { AccessModule } from './access/module'
import type { AlertingModule } from './alerting/module'
import type { ClustersModule } from './clusters/module'
import type { DiagnosisModule } from './diagnosis/module'
import type { EnginesModule } from './engines/module'
import type { ForesightModule } from './foresight/module'
import type { FunctionsModule } from './functions/module'
import type { HostsModule } from './hosts/module'
import type { MaintenanceModule } from './maintenance/module'
import type { ManagedModule } from './managed/module'
import type { Lifecycle } from './module'
import type { OperationsModule } from './operations/module'
import type { PlatformModule } from './platform/module'
import type { ReadinessModule } from './readiness/module'
import type { RecordingsModule } from './recordings/module'
import type { SetupModule } from './setup/module'
import type { SitesModule } from './sites/module'
import type { TrafficModule } from './traffic/module'

export interface Modules {
  readonly lifecycle: Lifecycle
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly access: AccessModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
  readonly foresight: ForesightModule
  readonly alerting: AlertingModule
  readonly sites: SitesModule
  readonly managed: ManagedModule
  readonly traffic: TrafficModule
  readonly functions: FunctionsModule
  readonly maintenance: MaintenanceModule
  readonly diagnosis: DiagnosisModule
  readonly readiness: ReadinessModule
  readonly recordings: RecordingsModule
  readonly setup: SetupModule
}
