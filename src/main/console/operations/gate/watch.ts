/** Why a copy, a rewind or a save must end before it is done. Pure. */
import { remedy, t } from '#core/base'
import type { FindingKind } from '#core/observation'
import { formatBytes } from '#core/observe'
import { ofKind, reserveOf, type Effect, type EffectOf } from '../effects'
import { observationOf } from '../restart/readiness'
import { memberName } from '../verb'
import { directoryOf } from './commands'
import { hasFailed, isReached } from './replication'
import { readingOf, type GateFinding, type Situation, type Volume } from './situation'
import { MAKE_ROOM, whyVolumeLow } from './volumes'

/** When the step began, and its hosts as they were first read. */
interface Beginning extends Pick<Situation, 'hosts'> {
  readonly atMs: number
}

/** The stalls that a copy can cause: by its load on the disk, and by the WAL that it retains. */
const STALLS: readonly FindingKind[] = ['stalled', 'commit', 'failing']

function whySourceHarmed(
  { memberId, locksTables }: EffectOf<'copies-from'>,
  { cluster }: Situation,
  sinceMs: number,
): GateFinding | null {
  const name = memberName(cluster, memberId)
  const { primaryIds = [] } = cluster.succession ?? {}
  const own = observationOf(cluster.moment, memberId)
  const isReplaced = primaryIds.length > 0 && !primaryIds.includes(memberId)
  // A copy goes on while only the console has lost its source, or has lost all members.
  const others = cluster.moment.observations.filter(
    ({ nodeId, reachability }) => nodeId !== memberId && reachability === 'ok',
  )
  const isMissed =
    others.length > 0 &&
    !isReached(cluster.moment, memberId) &&
    !others.some(({ groups }) => groups.some(({ leaderId }) => leaderId === memberId))
  if (own?.reachability !== 'ok' && (isReplaced || isMissed || hasFailed(cluster.moment, memberId)))
    return {
      message: t`${name}, the source of the copy, is no longer available.`,
      advice: t`Bring the source back or fail over, and plan the repair again.`,
    }
  // Commits that wait for a standby need the copy to finish.
  const lacksStandby = own?.groups.some(({ waitsFor }) => waitsFor && waitsFor.among.length < waitsFor.count)
  const isStalled = own?.progress?.findings?.some(
    (each) =>
      each.sinceMs >= sinceMs && (STALLS.includes(each.kind) || (each.kind === 'table-lock' && locksTables === true)),
  )
  if (!isStalled || lacksStandby) return null
  return {
    message: t`Writes on ${name} stalled during the copy.`,
    advice: t`Plan the repair again at a quieter time, or with a lower ${remedy.flag('--max-rate')}.`,
  }
}

/** The source keeps its log for the copy. A volume that was nearly full before is not the copy's doing. */
function whySourceFills(
  { memberId }: EffectOf<'copies-from'>,
  now: Situation,
  beginning: Beginning,
): GateFinding | null {
  const volumeIn = ({ hosts }: Pick<Situation, 'hosts'>): Volume | undefined => {
    const host = hosts.get(memberId)
    const source = host?.servers.find(({ clusterId, id }) => clusterId === now.cluster.info.id && id === memberId)
    return source && readingOf(host)?.volumes.get(directoryOf(source) ?? '')
  }
  const volume = volumeIn(now)
  const beforeBytes = volumeIn(beginning)?.freeBytes ?? Infinity
  if (volume === undefined || volume.freeBytes >= Math.min(reserveOf(volume.bytes), beforeBytes) / 2) return null
  const name = memberName(now.cluster, memberId)
  const free = formatBytes(volume.freeBytes)
  return {
    message: t`No space: only ${free} was left on the volume of ${name}, the source of the copy.`,
    advice: MAKE_ROOM,
  }
}

export function whyEnd(effects: readonly Effect[], now: Situation, beginning: Beginning): GateFinding | null {
  const [harm] = ofKind(effects, 'copies-from').flatMap(
    (each) => whySourceHarmed(each, now, beginning.atMs) ?? whySourceFills(each, now, beginning) ?? [],
  )
  return harm ?? whyVolumeLow(effects, now)
}
