import { TOKEN_USER } from '#contract/engines'
import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { METRICS } from './metrics'
import { RULES } from './rules'

export const OPENSEARCH: EngineSpec = {
  id: 'opensearch',
  name: 'OpenSearch',
  otherSchemes: ['elasticsearch'],
  tls: { scheme: 'opensearchs' },
  defaultPort: 9200,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  options: [{ name: 'read-only-indices', label: t`Indices that are read-only by design`, usual: '' }],
  defaultUser: TOKEN_USER,
  forgetsMembers: true,
  // A publish address may refuse the console, while the node serves its shards over the transport.
  isSidePort: true,
  recovery: {
    restart: t`Start all cluster manager nodes, then the data nodes, with their data paths intact. Do not bootstrap a new cluster.`,
    fromSurvivor: t`Then stop every node, run opensearch-node unsafe-bootstrap on that node and opensearch-node detach-cluster on the others, and start them again.`,
  },
  testedUpTo: { OpenSearch: '3.5', Elasticsearch: '' },
  // The transport port matches too, so that the driver can name the mistake.
  greeting: {
    path: '/',
    pattern:
      /"lucene_version"|x-elastic-product|x-opensearch-version|security_exception|Open(Search| Distro) Security|es:ESHttp|not an? HTTP port/i,
  },
  intervalMsMin: 1_000,
  rules: RULES,
  sharedRules: [
    'client-writes-failing',
    'quorum-lost',
    'no-leader',
    'under-replicated',
    'members-disagree',
    'quorum-at-risk',
    'low-availability',
    'replication-lag',
    'clock-offset',
  ],
  metrics: METRICS,
  terms: {
    roles: {
      leader: t`Cluster manager`,
      primary: t`Primary | Primaries`,
      replica: t.context('opensearch')`Replica | Replicas`,
    },
    position: t`Sequence number`,
    traffic: { metric: 'opensearch.indexing', unit: t`docs/s`, excludesPolls: true },
  },
  loadDiscovery: () => import('./discovery'),
  loadLogs: () => import('./logs'),
  loadCauses: () => import('./causes'),
  loadBackups: () => import('./backups'),
  loadReadiness: () => import('./readiness'),
  loadOperations: () => import('./operations'),
}
