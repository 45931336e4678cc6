/** The statements, settings and columns that shared rules and metrics name, and that MySQL has renamed. */
export const MARIADB_TERMS = {
  stop: 'STOP SLAVE',
  start: 'START SLAVE',
  reset: 'RESET SLAVE ALL',
  skipStart: 'skip-slave-start',
  parallelism: 'slave_parallel_threads',
  semiSyncEnabled: 'rpl_semi_sync_master_enabled',
  semiSyncTimeout: 'rpl_semi_sync_master_timeout',
  delay: 'MASTER_DELAY',
  lag: 'Seconds_Behind_Master',
}

export type Terms = Readonly<typeof MARIADB_TERMS>
