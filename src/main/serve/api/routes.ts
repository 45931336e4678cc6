/** The table of the HTTP API. Routes only make contract calls, which the console validates, guards and audits. */
import type { Access } from '#contract/define'
import { consoleContract } from '#contract/console'
import { ACTIVITY_ROUTE } from './activity'
import { ALERT_ROUTES } from './alerts'
import { BACKUP_ROUTES } from './backups'
import { CLUSTER_ROUTES } from './clusters'
import { DISCOVERY_ROUTES } from './discovery'
import { DOCTOR_ROUTE } from './doctor'
import { FUNCTION_ROUTES } from './functions'
import { LOGS_ROUTE } from './logs'
import { MAINTENANCE_ROUTES } from './maintenance'
import { OPERATION_ROUTES } from './operations'
import { READINESS_ROUTES } from './readiness'
import { REPORT_ROUTE } from './report'
import { RESOURCE_ROUTES } from './resources'
import type { Route } from './route'
import { MESH_ROUTES } from './mesh'
import { SESSIONS_ROUTE } from './sessions'
import { SITES_ROUTE } from './sites'
import { TRAFFIC_ROUTES } from './traffic'

export const ROUTES: readonly Route[] = [
  ...CLUSTER_ROUTES,
  ...BACKUP_ROUTES,
  LOGS_ROUTE,
  ...READINESS_ROUTES,
  ...ALERT_ROUTES,
  ...OPERATION_ROUTES,
  ...MAINTENANCE_ROUTES,
  ...DISCOVERY_ROUTES,
  ...TRAFFIC_ROUTES,
  ...MESH_ROUTES,
  ...FUNCTION_ROUTES,
  REPORT_ROUTE,
  ACTIVITY_ROUTE,
  SESSIONS_ROUTE,
  SITES_ROUTE,
  DOCTOR_ROUTE,
  ...RESOURCE_ROUTES,
]

export const accessOfRoute = ({ through, access }: Route): Access => access ?? consoleContract[through].access
