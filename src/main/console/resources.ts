/** Every kind of resource. */
import { tokenResource } from './access/tokens/resource'
import { receiverResource } from './alerting/health/receivers/resource'
import { ruleResource } from './alerting/health/rule-resource'
import { silenceResource } from './alerting/health/silence-resource'
import { clusterResource } from './cluster-spec'
import { entryResource } from './engines/entry-points/resource'
import { functionResource } from './functions/resource'
import type { Resource } from './platform/resources'
import { acceptanceResource } from './readiness/acceptance-resource'
import { backupSourceResource } from './readiness/backups/resource'
import { siteResource } from './sites/resource'
import { serviceResource } from './traffic/discovery/resource'
import { meshRuleResource } from './traffic/routes/mesh/resource'
import { routeResource } from './traffic/routes/resource'

export const RESOURCES: readonly Resource[] = [
  clusterResource,
  entryResource,
  receiverResource,
  ruleResource,
  silenceResource,
  tokenResource,
  functionResource,
  siteResource,
  serviceResource,
  routeResource,
  meshRuleResource,
  backupSourceResource,
  acceptanceResource,
]
