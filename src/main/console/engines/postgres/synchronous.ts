/** Whether commits wait for standbys, and which standbys can confirm them. Pure. */
import type { Confirmation } from '../../../../core/observation'
import { noteOf } from './identity'
import type { Liveness } from './liveness'
import type { Served } from './peers'
import { isArchiver, type Status } from './questions'
import { databasesOf, isOff, settingFor } from './settings'

/** The values of synchronous_commit in the databases. */
export const commitLevelsOf = (status: Status): string[] => [
  ...new Set(databasesOf(status).map((database) => settingFor(status, 'synchronous_commit', database))),
]

export const namesStandbys = ({ primary, syncNames }: Status): boolean => primary !== null && syncNames.trim() !== ''
export const commitsWait = (status: Status): boolean =>
  namesStandbys(status) && commitLevelsOf(status).some((level) => level !== 'local' && !isOff(level))

/**
 * With FIRST, a synchronous standby that cannot confirm keeps its place while it is connected, and no other steps in.
 */
export function confirmationOf(
  status: Status,
  served: readonly Served[],
  failed: readonly Liveness[] = ['down'],
): Confirmation {
  const awaitsReplay = commitLevelsOf(status).every((level) => level === 'remote_apply')
  const confirms = ({ sender, member, liveness }: Served): boolean =>
    !failed.includes(liveness) && !(awaitsReplay && (isArchiver(sender) || noteOf(member, 'replay') === 'paused'))
  const listed = served.filter(
    ({ sender }) => sender.sync !== 'async' && ['streaming', 'stopping'].includes(sender.state),
  )
  const isHeldUp = listed.some((each) => each.sender.sync === 'sync' && !confirms(each))
  const able = listed.filter((each) => confirms(each) && !(isHeldUp && each.sender.sync === 'potential'))
  return {
    count: Number(/^\s*(?:first|any)?\s*(\d{1,9})\s*\(/i.exec(status.syncNames)?.[1] ?? 1),
    among: able.map(({ peer }) => peer.id),
  }
}

export const canCommit = ({ count, among }: Confirmation): boolean => among.length >= count
