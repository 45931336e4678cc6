/** Judges each of several repositories, since a backup goes to only one. Pure. */
import type { BackupRepository } from '#contract/backups'
import type { ReadinessFinding } from '#contract/readiness'
import { asTranslations, t, textOf } from '#core/base'
import { backupFinding, type RepositoryReading } from '../../engines/backups'

/** While a repository is unreadable, the last backup that was seen there counts. */
export const withLastSeen = (read: RepositoryReading, before: readonly RepositoryReading[]): RepositoryReading =>
  read.error === undefined ? read : { ...read, newest: before.find(({ name }) => name === read.name)?.newest ?? null }

export function repositoryFindings(
  repository: RepositoryReading & BackupRepository,
  maxAge: string,
): ReadinessFinding[] {
  const { name, newest, isOverdue, fix } = repository
  const error = textOf(repository, 'error')
  const finding = (
    code: string,
    title: ReadinessFinding['title'],
    consequence = t`If another repository were lost, this one could not serve as a fallback`,
  ): ReadinessFinding[] => [
    backupFinding(
      { code: `${code}.${name}`, severity: 'warning', title, consequence, fix },
      { newest: newest ? new Date(newest.atMs).toISOString() : '-' },
    ),
  ]
  if (error) return finding('backups-unreadable', t`The repository ${name} cannot be read`, asTranslations(error))
  if (newest === null) return finding('no-backup', t`The repository ${name} has no usable backup`)
  return isOverdue ? finding('backup-overdue', t`The repository ${name} has no backup from the last ${maxAge}`) : []
}
