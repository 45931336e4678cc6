/** The backups of a PostgreSQL cluster: its archiver, and the repository of pgBackRest or Barman. */
import * as v from 'valibot'
import type { Unchecked } from '#contract/readiness'
import { english, errorText, localize, t } from '#core/base'
import type {
  BackupsContext,
  BackupsReading,
  EngineBackups,
  Repository,
  RepositoryReading,
} from '#console/engines/backups'
import { reasonOf } from '#console/engines/readiness'
import type { PostgresControl } from '../operations/control'
import { judgeArchiver, judgeRepository, type Primary } from './judge'
import { readCatalogue, type Contents } from './tools'
import { historyFileOf, segmentBytesOf, timelineOf } from './wal'
import { readBackups } from '../cloudnativepg/backups'
import { instanceAt } from '../cloudnativepg/cluster'

const PRIMARY = `select json_build_object(
  'systemId', (select system_identifier::text from pg_control_system()),
  'segmentBytes', pg_size_bytes(current_setting('wal_segment_size')),
  'currentWal', case when not pg_is_in_recovery() then pg_walfile_name(pg_current_wal_lsn()) end,
  'archives', current_setting('archive_mode') = 'always' or (current_setting('archive_mode') = 'on' and not pg_is_in_recovery()),
  'lastArchived', (select substring(last_archived_wal from '^[0-9A-F]{24}$') from pg_stat_archiver))::text`
const primarySchema = v.object({
  systemId: v.string(),
  segmentBytes: v.pipe(v.number(), v.integer(), v.minValue(1)),
  currentWal: v.nullable(v.string()),
  archives: v.boolean(),
  lastArchived: v.nullable(v.string()),
})

/** pg_stat_archiver counts no command that is empty, is not found, hangs or is killed. The waiting files show all. */
const ARCHIVER = `select json_build_object(
  'discards', current_setting('archive_command') ~ '^ *((/usr)?(/bin/)?true|:|exit 0|cd [.]) *(#.*)?$',
  'waitingSeconds', (select extract(epoch from now() - min(modification)) from pg_ls_archive_statusdir() where name like '%.ready'),
  'idleSeconds', (select extract(epoch from now() - last_archived_time) from pg_stat_archiver))::text`
const seconds = v.nullable(v.number())
const archiverSchema = v.object({ discards: v.boolean(), waitingSeconds: seconds, idleSeconds: seconds })

const NOTHING = { newest: null, recoverableUntil: null, findings: [] }

type Verdict = Omit<BackupsReading, 'unchecked'>

async function readRepository(
  repository: Repository,
  primary: Primary | null,
  nowMs: number,
  onUnreadHistory: (error: unknown) => null,
): Promise<Verdict> {
  const catalogue = await readCatalogue(repository)
  const histories = new Map<number, string | null>()
  async function judge(contents: Contents): Promise<Verdict> {
    const { backups, ranges, timelines } = contents
    if (backups[0] === undefined) return NOTHING
    // As a recovery does, it looks for one history file after the other.
    let timeline = timelineOf(backups[0].stopWal)
    while (timelines.includes(timeline + 1) && timeline !== timelineOf(primary?.currentWal ?? '')) timeline += 1
    // Barman encrypts them too, and may have the passphrase only for a restore.
    if (timelines.includes(timeline) && !histories.has(timeline))
      histories.set(timeline, await catalogue.readHistory(historyFileOf(timeline)).catch(onUnreadHistory))
    const history = histories.get(timeline)
    const segmentBytes = primary?.segmentBytes ?? segmentBytesOf(backups[0])
    const archive = history === null ? null : { ranges, segmentBytes, timeline, history: history ?? '' }
    return judgeRepository(contents, archive, primary, nowMs)
  }
  const whole = await judge(catalogue)
  const [findings, repositories] = [[...whole.findings], [] as RepositoryReading[]]
  for (const contents of catalogue.repositories) {
    const [{ name, error, backupCommand: fix }, own] = [contents, await judge(contents)]
    repositories.push({ name, newest: own.newest, fix, ...(error && localize({ error })) })
    // Only a warning, since another repository makes up for it.
    for (const { code, title, ...finding } of own.findings)
      if (finding.severity !== 'info' && whole.findings.every((each) => each.code !== code))
        findings.push({ ...finding, code: `${code}.${name}`, severity: 'warning', title: t`In ${name}: ${title}` })
  }
  return { ...whole, findings, repositories }
}

/** Those of CloudNativePG. With an `error`, the last backup that was seen still counts. */
async function readResources(
  context: BackupsContext<PostgresControl>,
  onUnread: (error: unknown) => null,
  onUnreadSchedules: (error: unknown) => null,
): Promise<Verdict> {
  let isOperated = false
  try {
    const instance = await context.onLeader(({ endpoint, access }) => instanceAt(endpoint, access))
    isOperated = instance !== null
    return { ...NOTHING, ...(instance && (await readBackups(instance.cluster, context.nowMs, onUnreadSchedules))) }
  } catch (error) {
    if (isOperated) onUnread(error)
    return { ...NOTHING, ...localize({ error: errorText(error) }) }
  }
}

export const BACKUPS: EngineBackups<PostgresControl> = {
  tools: ['pgbackrest', 'barman'],
  async read(context) {
    const [{ repository, nowMs }, unchecked] = [context, [] as Unchecked[]]
    const skipping =
      (code: string, title: Unchecked['title']) =>
      (error: unknown): null => {
        const reason = reasonOf(error)
        const grant = english(reason).includes('permission denied') ? 'GRANT pg_monitor TO quorate;' : null
        unchecked.push({ code, members: [], title, ...localize({ reason }), grant })
        return null
      }
    // First, so that the repository must hold whatever the primary has archived.
    const primary = await context
      .onLeader((control) => control.read(PRIMARY, primarySchema))
      .catch(skipping('backup-of-another-cluster', t`WAL archiving and backup origin`))
    const archiver = primary?.archives
      ? await context
          .onLeader((control) => control.read(ARCHIVER, archiverSchema))
          .catch(skipping('archiver-stuck', t`WAL waiting to be archived`))
      : null
    const read = repository
      ? await readRepository(repository, primary, nowMs, skipping('wal-gap', t`WAL archive coverage`)).catch(
          (error: unknown) => ({ ...NOTHING, ...localize({ error: errorText(error) }) }),
        )
      : await readResources(
          context,
          skipping('backup-resources', t`Backup resources`),
          skipping('backup-schedules', t`Expected backup age`),
        )
    const until = read.recoverableUntil
    return {
      ...read,
      // With a backlog, a segment is archived long after its last write.
      recoverableUntil: until && {
        ...until,
        atMs: Math.round(Math.min(until.atMs, nowMs - (archiver?.waitingSeconds ?? 0) * 1_000)),
      },
      findings: [...read.findings, ...(archiver ? judgeArchiver(archiver) : [])],
      unchecked,
    }
  },
}
