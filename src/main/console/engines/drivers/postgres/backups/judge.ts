/** Judges an archiver, and a repository against the cluster that it is meant to hold. Pure. */
import type { Finding } from '#contract/readiness'
import { text } from '#console/operations/verb'
import { backupFinding, type BackupsReading } from '#console/engines/backups'
import type { Catalogue } from './tools'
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
const LATER_LOST = text('A restore ends there, without any later write', '恢复会在此处结束，之后的写入全部丢失')

export function* judgeArchiver({ discards, waitingSeconds, idleSeconds }: Archiver): Generator<Finding> {
  if (discards)
    yield backupFinding({
      code: 'archive-discarded',
      severity: 'warning',
      title: text('archive_command reports success, and stores nothing', 'archive_command 报告成功，却未保存任何内容'),
      consequence: text('It allows no recovery to a point in time', '无法据此恢复到指定时间点'),
      fix: SET_COMMAND,
      source,
    })
  if (Math.min(waitingSeconds ?? 0, idleSeconds ?? Infinity) > STUCK_SECONDS)
    yield backupFinding({
      code: 'archiver-stuck',
      severity: 'critical',
      title: text('WAL waits for an archiver that makes no progress', 'WAL 正在等待归档，而归档进程没有进展'),
      consequence: text(
        'New writes cannot be recovered, and pg_wal fills its disk',
        '新的写入无法恢复，pg_wal 会占满磁盘',
      ),
      fix: `SHOW archive_command;\n${SET_COMMAND}`,
      source,
    })
}

export function judgeRepository(
  { backups, damaged, timelines, backupCommand: fix }: Omit<Catalogue, 'readHistory'>,
  archive: Archive,
  primary: Primary | null,
  nowMs: number,
): Omit<BackupsReading, 'unchecked'> {
  const findings: Finding[] = []
  const add = (
    code: string,
    title: Finding['title'],
    consequence: Finding['title'],
    values = {},
    more: Partial<Finding> = {},
  ): void =>
    void findings.push(backupFinding({ code, severity: 'critical', title, consequence, fix, source, ...more }, values))
  const [latest] = backups
  const nothing = { newest: null, recoverableUntil: null, findings }
  if (latest === undefined) return nothing
  if (primary && latest.systemId !== '' && latest.systemId !== primary.systemId) {
    add(
      'backup-of-another-cluster',
      text('The backups are of another cluster, or from before an upgrade', '这些备份属于另一个集群，或早于某次升级'),
      text('A restore would not bring back this cluster’s data', '恢复得到的不是此集群的数据'),
      { system_identifier: primary.systemId, backup: latest.systemId },
    )
    return nothing
  }
  if (damaged)
    add(
      'backup-damaged',
      text(`The backup ${damaged} has checksum errors`, `备份 ${damaged} 存在校验和错误`),
      text('Some of its pages cannot be read', '其中部分数据页无法读取'),
      { backup: damaged },
    )
  const reaches = backups.flatMap((backup) => {
    const reach = backup.systemId === latest.systemId ? reachOf(backup, archive) : null
    return reach?.isConsistent ? { ...reach, backup } : []
  })
  const [best] = reaches
  if (best?.backup !== latest)
    add(
      'backup-unusable',
      text(
        `The backup ${latest.label} lacks its own WAL, or is on an abandoned timeline`,
        `备份 ${latest.label} 缺少自身的 WAL，或位于已废弃的时间线上`,
      ),
      text('The current data cannot be restored from it', '无法用它恢复当前数据'),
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
    add('wal-gap', text(`The WAL archive has a gap at ${missing}`, `WAL 归档在 ${missing} 处有缺口`), LATER_LOST, {
      segment: missing,
    })
  else if (primary?.archives && ahead(primary.lastArchived) >= 0)
    add(
      'wal-not-stored',
      text(
        `The archiver reports success, but the repository lacks ${absent}`,
        `归档进程报告成功，但仓库中没有 ${absent}`,
      ),
      LATER_LOST,
      { file: absent },
      { fix: `psql -c 'SHOW archive_command'\n${fix}` },
    )
  else if (
    (ahead(primary?.currentWal) > 1 || current > archive.timeline) &&
    nowMs - atMs > BEHIND_MS &&
    !primary?.archives
  )
    add(
      'wal-not-stored',
      text(`No WAL reaches the repository from ${absent} on`, `从 ${absent} 起没有 WAL 到达仓库`),
      LATER_LOST,
      { file: absent },
    )
  const earlier = reaches.find((each) => each.missing !== missing)?.missing
  if (earlier !== undefined)
    add(
      'wal-gap-earlier',
      text(`Before the newest backup, the WAL archive lacks ${earlier}`, `在最新备份之前，WAL 归档缺少 ${earlier}`),
      text('The time from there to the next backup cannot be recovered', '从该处到下一次备份之间的时间点无法恢复'),
      { segment: earlier },
      // Retention of WAL leaves such gaps on purpose.
      { severity: 'info', fix: '' },
    )
  if (timelines.includes(current + 1))
    add(
      'wal-stray-timeline',
      text(
        `The archive has timeline ${current + 1}, but the cluster is on ${current}`,
        `归档中有时间线 ${current + 1}，而集群位于时间线 ${current}`,
      ),
      text(
        'By default a restore follows that one, without the later writes',
        '恢复默认会沿该时间线进行，从而缺少之后的写入',
      ),
      { timeline: String(current + 1) },
      {
        severity: 'warning',
        fix: `# only in the settings of a restore, never of a standby\nrecovery_target_timeline = ${current}`,
      },
    )
  return { newest: { atMs: backup.atMs, detail: backup.label }, recoverableUntil: { atMs, position }, findings }
}
