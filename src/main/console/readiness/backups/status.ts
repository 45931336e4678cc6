/** Combines what was read and what was reported into the state of a cluster's backups. Pure. */
import { BACKUP_REPORTS, type BackupEvent, type Backups, type BackupSource } from '#contract/backups'
import type { ReadinessFinding } from '#contract/readiness'
import { commandLine } from '#contract/receivers'
import { asTranslations, t, textOf } from '#core/base'
import { formatDuration, type HealthIssue } from '#core/observe'
import { backupFinding, type BackupsReading } from '../../engines/backups'
import { repositoryFindings } from './repositories'

/** `expected`: the source was set. `seen`: the newest backup when its repository was last readable. */
export const RECORD_KINDS = [...BACKUP_REPORTS, 'expected', 'seen'] as const
export type RecordKind = (typeof RECORD_KINDS)[number]

export interface Evidence {
  readonly clusterName: string
  readonly source: BackupSource | null
  /** The latest of each kind. */
  readonly records: Partial<Record<RecordKind, BackupEvent>>
  /** Null before the first read, and for an engine without tools. */
  readonly reading: BackupsReading | null
  readonly readAtMs: number
  readonly nowMs: number
}

export type Status = Omit<Backups, 'source' | 'tools' | 'checkedAtMs'>

/** By finding. A report alone would clear it, and protect nothing. */
const FIRST_STEPS: Readonly<Record<string, string>> = {
  'backups-unreadable': 'once that error is corrected',
  'no-restore-test': 'once a backup has been restored elsewhere, and checked',
}

export function statusOf({ clusterName, source, records, reading, readAtMs, nowMs }: Evidence): Status {
  const hasTool = source !== null && source.tool !== 'job'
  const isRead = reading !== null && reading.error === undefined
  // Without a tool, the reading has the snapshots that the engine itself lists.
  const known = [reading?.newest, isRead ? null : records.seen, hasTool ? null : records.ok]
  const [newest = null] = known.flatMap((each) => each ?? []).sort((a, b) => b.atMs - a.atMs)
  const maxAgeMs = (source ?? reading?.schedule)?.maxAgeMs
  const expectedSinceMs = source ? records.expected?.atMs : reading?.schedule?.sinceMs
  const isTooOld = (backup: BackupEvent | null, atMs: number): boolean =>
    maxAgeMs !== undefined && atMs - (backup?.atMs ?? expectedSinceMs ?? atMs) > maxAgeMs
  const isOverdue = isTooOld(newest, nowMs)
  // A backup may have finished since the read.
  const repositories = (reading?.repositories ?? []).map((each) => ({
    ...each,
    isOverdue: isTooOld(each.newest, readAtMs),
  }))
  const findings = [...(reading?.findings ?? [])]
  const add = (
    code: string,
    severity: ReadinessFinding['severity'],
    title: ReadinessFinding['title'],
    consequence: ReadinessFinding['title'],
    flags: string,
    values = {},
  ): void => {
    const command = `${commandLine(['quorate', 'cluster', 'backups', clusterName])} ${flags}`.trim()
    const ownFix = code === 'backup-overdue' || code === 'no-backup' ? reading?.fix : undefined
    const fix = ownFix ?? `# ${FIRST_STEPS[code] ?? 'once a backup has succeeded'}\n${command}`
    findings.push(backupFinding({ code, severity, title, consequence, fix }, values))
  }
  const unprotected = t`Replication also copies deletions and corruption`
  const [maxAge, { failed }] = [formatDuration(maxAgeMs ?? 0), records]
  const reportOk = hasTool ? '' : '--report ok'
  if (hasTool && reading?.error !== undefined)
    add(
      'backups-unreadable',
      'warning',
      t`The backups on ${String(source.host)} cannot be read`,
      asTranslations(textOf(reading, 'error') ?? ''),
      '',
    )
  if (isOverdue)
    add('backup-overdue', 'warning', t`No known backup from the last ${maxAge}`, unprotected, reportOk, {
      maxAge,
      newest: newest ? new Date(newest.atMs).toISOString() : '-',
    })
  else if (newest === null)
    add(
      'no-backup',
      hasTool && isRead ? 'warning' : 'info',
      t`No backup is known`,
      unprotected,
      reportOk,
      source ? { tool: source.tool } : {},
    )
  findings.push(...repositories.flatMap((each) => repositoryFindings(each, maxAge)))
  if (failed && failed.atMs > Math.max(newest?.atMs ?? 0, records.ok?.atMs ?? 0))
    add(
      'backup-failed',
      'warning',
      t`The last backup job failed`,
      failed.detail ? asTranslations(failed.detail) : unprotected,
      reportOk,
      { reported: new Date(failed.atMs).toISOString() },
    )
  if (newest !== null && !records.restored)
    add(
      'no-restore-test',
      'info',
      t`No restore test is on record`,
      t`A broken backup would go unnoticed`,
      '--report restored',
    )
  return {
    newest,
    recoverableUntil: hasTool ? (reading?.recoverableUntil ?? null) : newest && { atMs: newest.atMs, position: null },
    lastRestore: records.restored ?? null,
    isOverdue,
    ...(repositories.length > 0 && {
      repositories: repositories.map((each) => ({ name: each.name, newest: each.newest, isOverdue: each.isOverdue })),
    }),
    findings,
    unchecked: reading?.unchecked ?? [],
  }
}

/** Without `repository`, all backups are too old. */
export const overdueIssue = (clusterId: string, maxAgeMs: number, repository?: string): HealthIssue => ({
  key: repository ? `backup-overdue:${repository}` : 'backup-overdue',
  code: 'backup-overdue',
  severity: 'warning',
  clusterId,
  by: [],
  sentence: {
    key: repository ? 'issue.repository-overdue' : 'issue.backup-overdue',
    parameters: { age: formatDuration(maxAgeMs), ...(repository && { repository }) },
  },
  cause: 'cause.backup-overdue',
  advice: 'advice.backup-overdue',
})
