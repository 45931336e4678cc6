/** Judges an archiver, and a repository against the cluster that it is meant to hold. Pure. */
import type { ReadinessFinding } from '#contract/readiness'
import { t } from '#core/base'
import { backupFinding, type BackupsReading } from '#console/engines/backups'
import type { Contents } from './tools'
import { historyFileOf, reachOf, segmentOf, timelineOf, type Archive } from './wal'

export interface Primary {
  readonly systemId: string
  readonly segmentBytes: number
  /** Null on the leader of a standby cluster. */
  readonly currentWal: string | null
  readonly archives: boolean
  /** The last segment whose archive_command succeeded. */
  readonly lastArchived: string | null
}

export interface Archiver {
  /** Its command succeeds without doing anything. */
  readonly discards: boolean
  /** Since the oldest waiting segment was complete; null if none waits. */
  readonly waitingSeconds: number | null
  readonly idleSeconds: number | null
}

const source = 'https://www.postgresql.org/docs/current/continuous-archiving.html'
/** The archiver tries again at least once a minute. */
const STUCK_SECONDS = 60
const BEHIND_MS = 5 * 60_000
const SET_COMMAND = '-- set an archive_command that you have tried on its host, and reload'
const LATER_LOST = t`A restore would stop at that point, and all later writes would be lost`

export function* judgeArchiver({ discards, waitingSeconds, idleSeconds }: Archiver): Generator<ReadinessFinding> {
  if (discards)
    yield backupFinding({
      code: 'archive-discarded',
      severity: 'warning',
      title: t`archive_command reports success, but stores nothing`,
      consequence: t`This archive_command does not allow point-in-time recovery`,
      fix: SET_COMMAND,
      source,
    })
  if (Math.min(waitingSeconds ?? 0, idleSeconds ?? Infinity) > STUCK_SECONDS)
    yield backupFinding({
      code: 'archiver-stuck',
      severity: 'critical',
      title: t`WAL is waiting for a stalled archiver`,
      consequence: t`New writes cannot be recovered from the archive, and pg_wal will grow until its disk is full`,
      fix: `SHOW archive_command;\n${SET_COMMAND}`,
      source,
    })
}

/** `archive` is null if its timelines cannot be followed. */
export function judgeRepository(
  { backups, damaged, timelines, backupCommand: fix }: Contents,
  archive: Archive | null,
  primary: Primary | null,
  nowMs: number,
): Omit<BackupsReading, 'unchecked'> {
  const findings: ReadinessFinding[] = []
  const add = (
    code: string,
    title: ReadinessFinding['title'],
    consequence: ReadinessFinding['title'],
    values = {},
    more: Partial<ReadinessFinding> = {},
  ): void =>
    void findings.push(backupFinding({ code, severity: 'critical', title, consequence, fix, source, ...more }, values))
  const [latest] = backups
  const nothing = { newest: null, recoverableUntil: null, findings }
  if (latest === undefined) return nothing
  if (primary && latest.systemId !== '' && latest.systemId !== primary.systemId) {
    add(
      'backup-of-another-cluster',
      t`The backups belong to another cluster, or are from before an upgrade`,
      t`A restore would not bring back this cluster’s data`,
      { system_identifier: primary.systemId, backup: latest.systemId },
    )
    return nothing
  }
  if (damaged)
    add('backup-damaged', t`The backup ${damaged} has checksum errors`, t`Some pages in the backup cannot be read`, {
      backup: damaged,
    })
  if (archive === null) return { ...nothing, newest: { atMs: latest.atMs, detail: latest.label } }
  const reaches = backups.flatMap((backup) => {
    const reach = backup.systemId === latest.systemId ? reachOf(backup, archive) : null
    return reach?.isConsistent ? { ...reach, backup } : []
  })
  const [best] = reaches
  if (best?.backup !== latest)
    add(
      'backup-unusable',
      t`The backup ${latest.label} is missing the WAL that it needs, or is on an abandoned timeline`,
      t`The current data cannot be restored from this backup`,
      { backup: latest.label },
    )
  if (best === undefined) return nothing

  const { missing, backup, atMs, position } = best
  const ahead = (name: string | null | undefined): number =>
    name ? segmentOf(name, archive.segmentBytes) - segmentOf(missing, archive.segmentBytes) : NaN
  const current = timelineOf(primary?.currentWal ?? '')
  // Segments that are pushed in parallel arrive in any order.
  const isOnItsWay = primary?.archives === true && ahead(primary.lastArchived) < 0 && nowMs - atMs < BEHIND_MS
  const absent = current > archive.timeline ? historyFileOf(current) : missing
  if (best.isGap && !isOnItsWay)
    add('wal-gap', t`The WAL archive has a gap at ${missing}`, LATER_LOST, { segment: missing })
  else if (primary?.archives && ahead(primary.lastArchived) >= 0)
    add(
      'wal-not-stored',
      t`The archiver reports success, but the repository lacks ${absent}`,
      LATER_LOST,
      { file: absent },
      { fix: `psql -c 'SHOW archive_command'\n${fix}` },
    )
  else if (
    (ahead(primary?.currentWal) > 1 || current > archive.timeline) &&
    nowMs - atMs > BEHIND_MS &&
    !primary?.archives
  )
    add('wal-not-stored', t`No WAL has reached the repository from ${absent} onwards`, LATER_LOST, { file: absent })
  const earlier = reaches.find((each) => each.missing !== missing)?.missing
  if (earlier !== undefined)
    add(
      'wal-gap-earlier',
      t`The WAL archive is missing ${earlier}, which predates the newest backup`,
      t`Recovery to a point between that gap and the next backup is not possible`,
      { segment: earlier },
      // Retention of WAL leaves such gaps on purpose.
      { severity: 'info', fix: '' },
    )
  if (timelines.includes(current + 1))
    add(
      'wal-stray-timeline',
      t`The archive has timeline ${current + 1}, but the cluster is on ${current}`,
      t`By default, a restore would follow the archive’s timeline and miss the cluster’s later writes`,
      { timeline: String(current + 1) },
      {
        severity: 'warning',
        fix: `# only in the settings of a restore, never of a standby\nrecovery_target_timeline = ${current}`,
      },
    )
  return { newest: { atMs: backup.atMs, detail: backup.label }, recoverableUntil: { atMs, position }, findings }
}
