/** A cluster's backups, from its `Backup` and `ScheduledBackup` resources. */
import * as v from 'valibot'
import type { ReadinessFinding } from '#contract/readiness'
import { asTranslations, oneLine, redactMessage, t } from '#core/base'
import { formatDuration } from '#core/observe'
import { Informer } from '#main/kubernetes'
import { backupFinding, type BackupsReading } from '#console/engines/backups'
import { kubectl, type ClusterReference } from './address'
import { expectationOf, scheduledBackupSchema, type ScheduledBackup } from './schedule'
import { apiError, type OperatedCluster } from './cluster'
import { API_GROUP, text } from './resources'

const HOUR_MS = 3_600_000
const INVALID = 'invalid backup definition'
/** A Backup in any other phase, known or not, is unfinished. */
const FINAL_PHASES = ['completed', 'failed', 'walArchivingFailing', INVALID]

const backupSchema = v.pipe(
  v.object({
    metadata: v.object({ name: text, namespace: text, creationTimestamp: text }),
    spec: v.object({ cluster: v.object({ name: text }), method: text }),
    status: v.nullish(v.object({ phase: text, startedAt: text, stoppedAt: text, error: text }), {}),
  }),
  v.transform(({ metadata, spec, status }) => ({
    ...metadata,
    ...spec,
    ...status,
    atMs: Date.parse(status.stoppedAt || metadata.creationTimestamp),
  })),
)
type Backup = v.InferOutput<typeof backupSchema>

const describeCommand = (reference: ClusterReference, plural: string, name: string): string =>
  kubectl(reference, 'describe', `${plural}.${API_GROUP}`, name)

/** A backup gets twice as long as the last one took, in whole hours, and at least two. */
function timeToFinishMs(last: Backup | undefined): number {
  const tookMs = (last && last.atMs - Date.parse(last.startedAt)) || 0
  return Math.max(2, Math.ceil((2 * tookMs) / HOUR_MS)) * HOUR_MS
}

const failureFinding = (reference: ClusterReference, { name, phase, error }: Backup): ReadinessFinding =>
  backupFinding(
    {
      code: 'backup-resource-failed',
      severity: 'warning',
      title: phase === INVALID ? t`The Backup ${name} is invalid` : t`The last Backup failed`,
      consequence: asTranslations(oneLine(redactMessage(error || phase))),
      fix: describeCommand(reference, 'backups', name),
    },
    { backup: name },
  )

const stuckFinding = (reference: ClusterReference, { name, phase, atMs }: Backup, nowMs: number): ReadinessFinding =>
  backupFinding(
    {
      code: 'backup-resource-stuck',
      severity: 'warning',
      title: t`The Backup ${name} has not finished after ${formatDuration(nowMs - atMs)}`,
      consequence: t`Later Backups can be queued behind this one indefinitely`,
      fix: describeCommand(reference, 'backups', name),
    },
    { backup: name, phase: phase || '-' },
  )

const idleScheduleFinding = (
  reference: ClusterReference,
  { name, schedule, suspend }: ScheduledBackup,
): ReadinessFinding =>
  backupFinding(
    {
      code: 'backup-schedule-idle',
      severity: 'warning',
      title: suspend
        ? t`The ScheduledBackup ${name} is suspended`
        : t`The ScheduledBackup ${name} has no known next run`,
      consequence: t`No further backups are expected from this schedule`,
      fix: describeCommand(reference, 'scheduledbackups', name),
    },
    { schedule },
  )

/** Throws unless the Backups can be listed. The schedules are optional. */
export async function readBackups(
  { client, reference, view }: OperatedCluster,
  nowMs: number,
  onUnreadSchedules: (error: unknown) => void,
): Promise<Pick<BackupsReading, 'newest' | 'findings' | 'schedule' | 'fix'>> {
  const { namespace, cluster: name } = reference
  const [listed, scheduled] = await Promise.all([
    Informer.listOnce(client, { group: API_GROUP, plural: 'backups' }, namespace, backupSchema),
    Informer.listOnce(client, { group: API_GROUP, plural: 'scheduledbackups' }, namespace, scheduledBackupSchema),
  ])
  if (!listed.ok) throw apiError(listed.error)
  if (!scheduled.ok) onUnreadSchedules(apiError(scheduled.error))
  // A Backup outlives its Cluster, whose name another may have by now.
  const createdAtMs = Date.parse(view.lastResource?.creationTimestamp ?? '') || 0
  const backups = listed.value
    .filter(({ cluster, atMs }) => cluster.name === name && atMs >= createdAtMs)
    .sort((one, other) => other.atMs - one.atMs)
  const completed = backups.find(({ phase }) => phase === 'completed')
  const lastEnded = backups.find(({ phase }) => FINAL_PHASES.includes(phase))
  const slackMs = timeToFinishMs(completed)
  const late = backups.filter(({ phase, atMs }) => !FINAL_PHASES.includes(phase) && nowMs - atMs > slackMs)
  // The pending ones wait for the oldest that has started.
  const stuck = late.findLast(({ phase }) => phase !== 'pending' && phase !== '') ?? late.at(-1)
  const schedules = scheduled.ok ? scheduled.value.filter(({ cluster }) => cluster.name === name) : []
  const schedule = expectationOf(schedules, slackMs, nowMs)
  const findings = [
    stuck && stuckFinding(reference, stuck, nowMs),
    lastEnded && lastEnded !== completed && failureFinding(reference, lastEnded),
    schedule === undefined && schedules[0] && idleScheduleFinding(reference, schedules[0]),
  ].filter((each) => typeof each === 'object')
  const fix = stuck
    ? describeCommand(reference, 'backups', stuck.name)
    : kubectl(reference, 'get', `scheduledbackups.${API_GROUP},backups.${API_GROUP}`)
  return {
    newest: completed ? { atMs: completed.atMs, detail: `${completed.name} ${completed.method}`.trim() } : null,
    findings,
    schedule: schedule && { ...schedule, sinceMs: Math.max(schedule.sinceMs, createdAtMs) },
    ...(backups.length + schedules.length > 0 && { fix }),
  }
}
