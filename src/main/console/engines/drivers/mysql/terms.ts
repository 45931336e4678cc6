/** Takes over those of MariaDB's rules and metrics that hold for MySQL too, in MySQL's terms. */
import type { Terms } from '../mysql-family/terms'

export const TERMS: Terms = {
  stop: 'STOP REPLICA',
  start: 'START REPLICA',
  reset: 'RESET REPLICA ALL',
  skipStart: 'skip-replica-start',
  parallelism: 'replica_parallel_workers',
  semiSyncEnabled: 'rpl_semi_sync_source_enabled',
  semiSyncTimeout: 'rpl_semi_sync_source_timeout',
  delay: 'SOURCE_DELAY',
  lag: 'Seconds_Behind_Source',
}

export const ownName = (name: string): `mysql.${string}` => `mysql.${name.slice(name.indexOf('.') + 1)}`
