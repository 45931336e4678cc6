/** The managers that Quorate knows by name. Their marks are in `pod-marks.ts`, and in the drivers' `managers.ts`. */
import type { Manager } from '#core/observation'

const PATRONICTL = { command: 'patronictl switchover', address: 'patroni://HOST:8008' }
/** Words of names that do not tell which manager is meant. */
const GENERIC = /^(postgres|cloud|sql)$/i

/** Each fails over, unless its entry says otherwise. */
const KNOWN = {
  CloudNativePG: { command: 'kubectl cnpg promote CLUSTER INSTANCE' },
  Patroni: PATRONICTL,
  'Zalando Postgres Operator': PATRONICTL,
  'Crunchy PGO': PATRONICTL,
  'Percona Operator for PostgreSQL': PATRONICTL,
  StackGres: PATRONICTL,
  repmgrd: { command: 'repmgr standby switchover --siblings-follow', isOptIn: true },
  pg_auto_failover: { command: 'pg_autoctl perform switchover' },
  Stolon: { command: 'stolonctl failkeeper KEEPER' },
  'Amazon Aurora': { command: 'aws rds failover-db-cluster --db-cluster-identifier CLUSTER' },
  'Amazon RDS': {
    command: 'aws rds reboot-db-instance --db-instance-identifier INSTANCE --force-failover',
    isOptIn: true,
  },
  // AWS says that `test-failover` is for testing applications, not for repairing a cluster.
  'Amazon ElastiCache': { isOptIn: true },
  'Cloud SQL': { command: 'gcloud sql instances failover INSTANCE', isOptIn: true },
  'Azure Database for PostgreSQL': {
    command: 'az postgres flexible-server restart --resource-group GROUP --name SERVER --failover Planned',
    isOptIn: true,
  },
  'Azure Database for MySQL': {
    command: 'az mysql flexible-server restart --resource-group GROUP --name SERVER --failover Forced',
    isOptIn: true,
  },
  // Without `-auto`, replication stays stopped on the old primary.
  Orchestrator: {
    command: 'orchestrator-client -c graceful-master-takeover-auto -alias CLUSTER -d HOST:PORT',
    isOptIn: true,
  },
  MaxScale: { command: 'maxctrl call command mariadbmon switchover MONITOR', isOptIn: true },
  'mariadb-operator': {
    command: `kubectl patch mariadb NAME --type merge -p '{"spec":{"replication":{"primary":{"podIndex":INDEX}}}}'`,
  },
  MOCO: { command: 'kubectl moco switchover CLUSTER' },
  Vitess: { command: 'vtctldclient PlannedReparentShard KEYSPACE/SHARD' },
  'Percona Operator for MySQL': {},
  'Spotahome Redis Operator': { command: 'redis-cli -h rfs-NAME -p 26379 SENTINEL FAILOVER mymaster' },
  'OpsTree Redis Operator': { isOptIn: true },
  'Bitnami’s Helm chart': { failsOver: false },
} as const satisfies Readonly<Record<string, Partial<Manager>>>

export type ManagerName = keyof typeof KNOWN

export const detectedManager = (name: ManagerName): Manager => ({
  name,
  failsOver: true,
  source: 'detected',
  ...KNOWN[name],
})

/** A known manager may be named by a word of its name alone. Declaring it says that its failover is on. */
export function declaredManager(name: string): Manager {
  const [known, another] = (Object.keys(KNOWN) as ManagerName[]).filter((each) =>
    [each, ...each.split(/ |’s/)].some((word) => word.toLowerCase() === name.toLowerCase()),
  )
  const { failsOver = true, command } = known && !another && !GENERIC.test(name) ? detectedManager(known) : {}
  return { name, failsOver, source: 'declared', ...(command !== undefined && { command }) }
}
