/** The base backups that a server sends. They are asked for only while a member may be taking one. */
import * as v from 'valibot'
import type { SentCopy } from '#core/observation'
import { json, name, number, rows, rowsAsJson } from './columns'

/** The view exists from version 13. */
export const BASE_BACKUPS_VERSION_MIN = 130_000
export const BASE_BACKUPS_QUERY = json(
  `select ${rowsAsJson(`select pid, host(client_addr) as address, phase, backup_streamed::float8 as streamed,
  backup_total::float8 as total from pg_stat_progress_basebackup join pg_stat_replication using (pid) order by backend_start`)} as backups`,
)
export const baseBackupsSchema = v.object({
  backups: rows(
    v.object({
      pid: number,
      address: v.nullable(name),
      phase: v.nullable(name),
      streamed: v.nullable(number),
      total: v.nullable(number),
    }),
  ),
})
export type BaseBackup = v.InferOutput<typeof baseBackupsSchema>['backups'][number]

/** `to` is the host that takes it. */
export const sentCopyOf = (to: string, { pid, phase, streamed, total }: BaseBackup): SentCopy => ({
  to,
  attempt: pid,
  stage: /^(initializing|waiting for checkpoint|estimating)/.test(phase ?? '') ? 'preparing' : 'copying',
  ...(streamed !== null && { copiedBytes: streamed }),
  ...(total !== null && { totalBytes: total }),
})
