/** The log of a PostgreSQL primary that a full disk has stopped, as input for `quorate diagnose --logs`. */
export const FULL_DISK_LOG = `2026-03-01 12:00:00.000 UTC [7] LOG:  database system is ready to accept connections
2026-03-01 12:10:00.000 UTC [8] PANIC:  could not write to file "pg_wal/xlogtemp.8": No space left on device
2026-03-01 12:10:00.100 UTC [7] LOG:  WAL writer process (PID 8) was terminated by signal 6: Aborted
2026-03-01 12:10:01.000 UTC [7] LOG:  database system is shut down
`
