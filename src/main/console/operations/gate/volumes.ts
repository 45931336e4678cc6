/** What steps write must fit, and leave a reserve to the other servers on its volume. Pure. */
import { joined, remedy, t, type Translations } from '#core/base'
import { formatBytes } from '#core/observe'
import { ofKind, reserveOf, type Effect, type EffectOf } from '../effects'
import { directoryOf } from './commands'
import {
  failureOf,
  labelOf,
  readingOf,
  type GateFinding,
  type Host,
  type Rule,
  type Server,
  type Situation,
  type Volume,
} from './situation'

export const MAKE_ROOM = t`Enlarge the volume, or free space on it.`

interface Use {
  readonly path: string
  readonly volume: Volume
  /** The most that the steps hold at any time, beyond what they have freed. */
  readonly peakBytes: number
  readonly isUpperBound: boolean
  /** What runs on other clusters have yet to write there. */
  readonly claimedBytes: number
  /** Who else needs space there; null if nobody does. */
  readonly sharers: { readonly names: Translations; readonly isCertain: boolean } | null
}

function sharersOf(host: Host, volume: Volume, isOwn: (server: Server) => boolean): Use['sharers'] {
  const { volumes, unattached = null } = readingOf(host) ?? {}
  const others = host.servers.filter((each) => !isOwn(each) && each.state !== 'down')
  const deviceOf = (server: Server): string | undefined => volumes?.get(directoryOf(server) ?? '')?.device
  const sharing = others.filter((each) => deviceOf(each) === volume.device)
  if (sharing.length > 0) return { names: labelOf(sharing), isCertain: true }
  const unplaced = others.filter((each) => deviceOf(each) === undefined)
  if (unplaced.length > 0) return { names: labelOf(unplaced), isCertain: false }
  if (unattached?.length === 0) return null
  const programs = [...new Set(unattached)].join(', ')
  const names = programs ? t`${programs}, which is not attached` : t`servers that the SSH user cannot see`
  return { names, isCertain: false }
}

/** One entry for each volume on which the effects take space. */
function usesOf(effects: readonly Effect[], { cluster, hosts }: Situation): Use[] {
  const volumeOf = ({ memberId, path }: EffectOf<'takes-space'>): Volume | undefined =>
    readingOf(hosts.get(memberId))?.volumes.get(path)
  const byVolume = Map.groupBy(ofKind(effects, 'takes-space'), (each) => `${each.memberId} ${volumeOf(each)?.device}`)
  return [...byVolume.values()].flatMap((taking) => {
    const first = taking.findLast(({ bytes }) => bytes > 0)
    const volume = first && volumeOf(first)
    const host = hosts.get(first?.memberId ?? '')
    if (first === undefined || volume === undefined || host === undefined) return []
    let heldBytes = 0
    const peakBytes = Math.max(...taking.map(({ bytes }) => (heldBytes += bytes)))
    const isUpperBound = taking.some((each) => each.isUpperBound)
    const claimedBytes = host.claims
      .filter(({ path }) => readingOf(host)?.volumes.get(path)?.device === volume.device)
      .reduce((sum, { bytes }) => sum + bytes, 0)
    const isOwn = ({ clusterId, id }: Server): boolean => clusterId === cluster.info.id && id === first.memberId
    return { path: first.path, volume, peakBytes, isUpperBound, claimedBytes, sharers: sharersOf(host, volume, isOwn) }
  })
}

function whyTooTight({ path, volume, peakBytes, isUpperBound, claimedBytes, sharers }: Use): GateFinding[] {
  const leftBytes = volume.freeBytes - claimedBytes - peakBytes
  const reserveBytes = sharers === null ? 0 : reserveOf(volume.bytes)
  if (peakBytes <= 0 || leftBytes >= reserveBytes) return []
  const size = formatBytes(peakBytes)
  const free = formatBytes(volume.freeBytes)
  const claimed = formatBytes(claimedBytes)
  const reserve = formatBytes(reserveBytes)
  const shared = sharers && {
    certain: t`The volume is shared with ${sharers.names}, so ${reserve} must stay free.`,
    possible: t`${reserve} must stay free, since the volume may be shared with ${sharers.names}.`,
  }
  return [
    {
      message: joined(
        t`No space in ${path}: about ${size} is needed, and the volume has ${free} free.`,
        claimedBytes > 0 ? t`Another operation is about to use ${claimed} of the free space.` : undefined,
        shared?.[sharers?.isCertain ? 'certain' : 'possible'],
      ),
      advice: joined(MAKE_ROOM, t`To save the lost writes on another volume, use ${remedy.flag('--save-to')}.`),
      isUnknown: isUpperBound || (leftBytes >= 0 && sharers?.isCertain === false),
    },
  ]
}

function whyUnmeasured({ memberId, path }: EffectOf<'takes-space'>, { hosts }: Situation): GateFinding[] {
  const host = hosts.get(memberId)
  if (readingOf(host)?.volumes.has(path) !== false) return failureOf(host)
  return [{ message: t`The free space in ${path} is unknown.`, isUnknown: true }]
}

export const SPACE_FITS: Rule = {
  code: 'copy-fits',
  text: t`The data to be written fits on its volume, with space to spare`,
  canWaive: true,
  concerns: ({ kind }) => kind === 'takes-space',
  whyNot: (effects, situation) => [
    ...usesOf(effects, situation).flatMap(whyTooTight),
    ...ofKind(effects, 'takes-space').flatMap((each) => whyUnmeasured(each, situation)),
  ],
}

/** Half the reserve, so that a copy which the plan allowed survives the others' writes meanwhile. */
export function whyVolumeLow(effects: readonly Effect[], situation: Situation): GateFinding | null {
  const low = usesOf(effects, situation).find(
    ({ volume, sharers }) => sharers?.isCertain && volume.freeBytes < reserveOf(volume.bytes) / 2,
  )
  if (!low?.sharers) return null
  const { names } = low.sharers
  const free = formatBytes(low.volume.freeBytes)
  return { message: t`No space: only ${free} was left on a volume that is shared with ${names}.`, advice: MAKE_ROOM }
}
