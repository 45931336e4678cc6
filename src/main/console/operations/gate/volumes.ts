/** What steps write must fit, and leave a reserve to the other servers on its volume. Pure. */
import type { Translations } from '#contract/engines'
import { formatBytes } from '#core/observe'
import { ofKind, reserveOf, type Effect, type EffectOf } from '../effects'
import { joined, text } from '../verb'
import { directoryOf } from './commands'
import {
  failureOf,
  labelOf,
  readingOf,
  type Finding,
  type Host,
  type Rule,
  type Server,
  type Situation,
  type Volume,
} from './situation'

export const MAKE_ROOM = text('Enlarge the volume, or free space on it.', '请扩容该卷或释放其空间。')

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
  const names = programs
    ? text(`${programs}, which is not attached`, `未接入的 ${programs}`)
    : text('servers that the SSH user cannot see', 'SSH 用户无法看到的服务器')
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

function whyTooTight({ path, volume, peakBytes, isUpperBound, claimedBytes, sharers }: Use): Finding[] {
  const leftBytes = volume.freeBytes - claimedBytes - peakBytes
  const reserveBytes = sharers === null ? 0 : reserveOf(volume.bytes)
  if (peakBytes <= 0 || leftBytes >= reserveBytes) return []
  const size = formatBytes(peakBytes)
  const free = formatBytes(volume.freeBytes)
  const claimed = formatBytes(claimedBytes)
  const reserve = formatBytes(reserveBytes)
  const shared = sharers && {
    certain: text(
      `The volume is shared with ${sharers.names.en}, for which ${reserve} must stay free.`,
      `该卷与 ${sharers.names['zh-CN']} 共用，须为其保留 ${reserve}。`,
    ),
    possible: text(
      `${reserve} must stay free, since the volume may be shared with ${sharers.names.en}.`,
      `该卷可能与 ${sharers.names['zh-CN']} 共用，须保留 ${reserve}。`,
    ),
  }
  return [
    {
      message: joined(
        text(
          `No space: ${path} takes about ${size}, and ${free} are free.`,
          `空间不足：${path} 约需 ${size}，可用空间为 ${free}。`,
        ),
        claimedBytes > 0
          ? text(`Another operation is about to take ${claimed}.`, `另一个操作即将占用 ${claimed}。`)
          : undefined,
        shared?.[sharers?.isCertain ? 'certain' : 'possible'],
      ),
      advice: joined(
        MAKE_ROOM,
        text('Lost writes can be saved on another volume with --save-to.', '可用 --save-to 将丢失的写入保存到其他卷。'),
      ),
      isUnknown: isUpperBound || (leftBytes >= 0 && sharers?.isCertain === false),
    },
  ]
}

function whyUnmeasured({ memberId, path }: EffectOf<'takes-space'>, { hosts }: Situation): Finding[] {
  const host = hosts.get(memberId)
  if (readingOf(host)?.volumes.has(path) !== false) return failureOf(host)
  return [{ message: text(`The free space of ${path} is unknown.`, `${path} 的可用空间未知。`), isUnknown: true }]
}

export const SPACE_FITS: Rule = {
  code: 'copy-fits',
  text: text('What is written fits on its volume, with a reserve', '要写入的数据可容纳于其卷，且留有余量'),
  canWaive: true,
  concerns: ({ kind }) => kind === 'takes-space',
  whyNot: (effects, situation) => [
    ...usesOf(effects, situation).flatMap(whyTooTight),
    ...ofKind(effects, 'takes-space').flatMap((each) => whyUnmeasured(each, situation)),
  ],
}

/** Half the reserve, so that a copy which the plan allowed survives the others' writes meanwhile. */
export function whyVolumeLow(effects: readonly Effect[], situation: Situation): Finding | null {
  const low = usesOf(effects, situation).find(
    ({ volume, sharers }) => sharers?.isCertain && volume.freeBytes < reserveOf(volume.bytes) / 2,
  )
  if (!low?.sharers) return null
  const { names } = low.sharers
  const free = formatBytes(low.volume.freeBytes)
  return {
    message: text(
      `No space: only ${free} were left on a volume that is shared with ${names.en}.`,
      `空间不足：与 ${names['zh-CN']} 共用的卷仅剩 ${free}。`,
    ),
    advice: MAKE_ROOM,
  }
}
