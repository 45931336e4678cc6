/** Determines whether commits wait for standbys, and which standbys can acknowledge them. Pure. */
import type { SyncStandbyRequirement } from '#core/observation'
import { noteOf } from './identity'
import type { Liveness } from './liveness'
import type { Downstream } from './peers'
import { isArchiver, type Status } from './queries'
import { applicationDatabases, isOff, effectiveSetting } from './settings'

/** Returns the distinct values of synchronous_commit across the databases. */
export const synchronousCommitLevels = (status: Status): string[] => [
  ...new Set(applicationDatabases(status).map((database) => effectiveSetting(status, 'synchronous_commit', database))),
]

export const hasSynchronousStandbyNames = ({ primary, syncNames }: Status): boolean =>
  primary !== null && syncNames.trim() !== ''
export const commitsWait = (status: Status): boolean =>
  hasSynchronousStandbyNames(status) &&
  synchronousCommitLevels(status).some((level) => level !== 'local' && !isOff(level))

/**
 * With FIRST, a synchronous standby that cannot acknowledge keeps its place while it is connected, and no other
 * replaces it.
 */
export function requiredAcksOf(
  status: Status,
  downstreams: readonly Downstream[],
  failed: readonly Liveness[] = ['down'],
): SyncStandbyRequirement {
  const awaitsReplay = synchronousCommitLevels(status).every((level) => level === 'remote_apply')
  const canAcknowledge = ({ sender, member, liveness }: Downstream): boolean =>
    !failed.includes(liveness) && !(awaitsReplay && (isArchiver(sender) || noteOf(member, 'replay') === 'paused'))
  const listed = downstreams.filter(
    ({ sender }) => sender.sync !== 'async' && ['streaming', 'stopping'].includes(sender.state),
  )
  const isBlocked = listed.some((each) => each.sender.sync === 'sync' && !canAcknowledge(each))
  const available = listed.filter((each) => canAcknowledge(each) && !(isBlocked && each.sender.sync === 'potential'))
  return {
    count: Number(/^\s*(?:first|any)?\s*(\d{1,9})\s*\(/i.exec(status.syncNames)?.[1] ?? 1),
    among: available.map(({ peer }) => peer.id),
  }
}

export const canCommit = ({ count, among }: SyncStandbyRequirement): boolean => among.length >= count
