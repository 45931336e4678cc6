/** All calls and streams that the console service offers to a window. */
import { accessContract } from './access'
import { activityContract } from './activity'
import { approvalsContract } from './approvals'
import { attachingContract } from './attaching'
import { auditContract } from './audit'
import { backupsContract } from './backups'
import { canaryContract } from './canary'
import { clustersContract } from './clusters'
import { configContract } from './config'
import { conflictsContract } from './conflicts'
import { containersContract } from './containers'
import { dependenciesContract } from './dependencies'
import { discoveryContract } from './discovery'
import { drainGuardContract } from './drain-guard'
import { enginesContract } from './engines'
import { functionsContract } from './functions'
import { groupsContract } from './groups'
import { healthContract } from './health'
import { historyContract } from './history'
import { hostAccessContract, hostsContract } from './hosts'
import { incidentsContract } from './incident-calls'
import { lostWritesContract } from './lost-writes'
import { loadContract } from './load'
import { logFilesContract } from './log-files'
import { logsContract } from './logs'
import { maintenanceContract } from './maintenance'
import { metricsContract } from './metrics'
import { memberFactsContract } from './member-facts'
import { operationSettingsContract } from './operation-settings'
import { operationsContract } from './operations'
import { consistencyTestContract } from './consistency-test'
import { doctorContract } from './doctor'
import { outlookContract } from './outlook'
import { tuningContract } from './tuning'
import { peaksContract } from './peaks'
import { placementContract } from './placement'
import { prometheusContract } from './prometheus'
import { readinessContract } from './readiness'
import { receiversContract } from './receivers'
import { recordingsContract } from './recordings'
import { resourcesContract } from './resources'
import { routesContract } from './routes'
import { meshContract } from './mesh'
import { managedContract, sandboxContract } from './managed'
import { secretsContract } from './secrets'
import { sessionsContract } from './sessions'
import { setupContract } from './setup'
import { shardsContract } from './shards'
import { theoryContract } from './theory'
import { transactionsContract } from './transactions'
import { silencesContract } from './silences'
import { sitesContract } from './sites'
import { summariesContract } from './summaries'
import { systemContract } from './system'

export const consoleContract = {
  ...clustersContract,
  ...groupsContract,
  ...summariesContract,
  ...sitesContract,
  ...conflictsContract,
  ...operationsContract,
  ...approvalsContract,
  ...maintenanceContract,
  ...managedContract,
  ...sandboxContract,
  ...sessionsContract,
  ...activityContract,
  ...peaksContract,
  ...shardsContract,
  ...transactionsContract,
  ...loadContract,
  ...consistencyTestContract,
  ...enginesContract,
  ...attachingContract,
  ...containersContract,
  ...setupContract,
  ...routesContract,
  ...meshContract,
  ...canaryContract,
  ...backupsContract,
  ...dependenciesContract,
  ...placementContract,
  ...discoveryContract,
  ...drainGuardContract,
  ...outlookContract,
  ...readinessContract,
  ...doctorContract,
  ...tuningContract,
  ...operationSettingsContract,
  ...memberFactsContract,
  ...accessContract,
  ...auditContract,
  ...configContract,
  ...resourcesContract,
  ...hostsContract,
  ...hostAccessContract,
  ...historyContract,
  ...healthContract,
  ...incidentsContract,
  ...recordingsContract,
  ...lostWritesContract,
  ...logsContract,
  ...logFilesContract,
  ...silencesContract,
  ...receiversContract,
  ...functionsContract,
  ...metricsContract,
  ...prometheusContract,
  ...secretsContract,
  ...systemContract,
  ...theoryContract,
} as const
export type ConsoleContract = typeof consoleContract
