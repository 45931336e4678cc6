/**
 * How far each follower is behind, by the best word there is: the leader's own progress table, else two members' own
 * positions.
 */
import type {
  GroupObservation,
  LogObservation,
  Measured,
  NodeObservation,
  PeerObservation,
  Position,
} from '../observation'
import { isUnknown, unknown } from '../observation'
import type { Survey, Voice } from './survey'
import { compareFences, holdersIn, leads, senderOf } from './survey'
import type { FollowerLag } from './types'

export interface LagReading extends Pick<FollowerLag, 'behind' | 'sync' | 'isSubscriber'> {
  readonly voice: Pick<Voice, 'id' | 'name' | 'answering'>
  readonly by: string
  readonly atMs: number
  readonly stage: FollowerLag['stage']
  readonly basis: FollowerLag['basis']
  readonly entries: Measured<bigint>
  readonly bytes: Measured<bigint>
  readonly seconds: Measured<number>
  readonly silentForMs: Measured<number>
  readonly flow: Measured<string>
  /** Entries, or bytes where entries are not known; for the trend. */
  readonly distance: number | null
}

const beyond = (count: bigint, other: bigint): bigint => (count > other ? count - other : 0n)

/**
 * `ahead` minus `behind`; unknown unless both are known and counted alike. A negative difference means the answers were
 * taken at different moments: 0.
 */
export function distanceBetween(ahead: Measured<Position>, behind: Measured<Position>): Measured<Position> {
  if (isUnknown(ahead)) return ahead
  if (isUnknown(behind)) return behind
  if (ahead.unit !== behind.unit || ahead.lineage !== behind.lineage) return unknown('not-supported')
  const { streams, ...counted } = ahead
  if (streams === undefined) return { ...counted, value: beyond(ahead.value, behind.value) }
  // A lead in one stream makes up for no lag in another.
  return {
    ...counted,
    value: Object.entries(streams.counts).reduce(
      (sum, [id, count]) => sum + beyond(count, behind.streams?.counts[id] ?? 0n),
      0n,
    ),
  }
}

/** How far a follower is behind, by what it and its leader each say of their own log. */
export const distanceBehind = (leader: LogObservation, follower: LogObservation): Measured<Position> =>
  distanceBetween(
    leader.committedEarlier ?? leader.committed,
    isUnknown(follower.applied) ? follower.last : follower.applied,
  )

/** The agreed leader where it answers, else the member that says it leads in the highest fence. */
export function leadingVoice(
  survey: Survey,
): (Voice & { readonly group: GroupObservation; readonly observation: NodeObservation }) | null {
  let best: (Voice & { readonly group: GroupObservation; readonly observation: NodeObservation }) | null = null
  for (const voice of survey.voices) {
    const { group, observation } = voice
    if (group === null || observation === null || !leads(group)) continue
    const candidate = { ...voice, group, observation }
    if (survey.quorum && survey.reign?.leaderId === voice.id) return candidate
    if (best === null || isUnknown(best.group.fence)) best = candidate
    else if (!isUnknown(group.fence) && (compareFences(group.fence, best.group.fence) ?? 0) > 0) best = candidate
  }
  return best
}

const clamp = (value: Measured<bigint>): Measured<bigint> => (isUnknown(value) || value >= 0n ? value : 0n)

const distanceOf = (entries: Measured<bigint>, bytes: Measured<bigint>): number | null =>
  !isUnknown(entries) ? Number(entries) : !isUnknown(bytes) ? Number(bytes) : null

function told(voice: LagReading['voice'], leaderId: string, atMs: number, peer: PeerObservation): LagReading {
  const entries = clamp(peer.lag.entries)
  const bytes = clamp(peer.lag.bytes)
  return {
    voice,
    by: leaderId,
    atMs,
    stage: peer.stage,
    basis: peer.lag.basis,
    entries,
    bytes,
    seconds: peer.lag.seconds,
    silentForMs: peer.lag.silentForMs,
    flow: peer.flow,
    distance: distanceOf(entries, bytes),
  }
}

function compared(voice: Voice, leader: Voice & { group: GroupObservation; observation: NodeObservation }): LagReading {
  const none = unknown(voice.answering ? 'not-reported' : 'unreachable')
  const log = voice.group?.log
  const useApplied = log !== undefined && !isUnknown(log.applied)
  const distance =
    log === undefined ? distanceBetween(leader.group.log.committed, none) : distanceBehind(leader.group.log, log)
  const count = (unit: Position['unit']): Measured<bigint> =>
    isUnknown(distance) ? distance : distance.unit === unit ? distance.value : unknown('not-supported')
  return {
    voice,
    by: leader.id,
    atMs: Math.min(leader.observation.atMs, voice.observation?.atMs ?? leader.observation.atMs),
    stage: useApplied ? 'applied' : 'written',
    basis: 'self-report-difference',
    entries: count('entries'),
    bytes: count('bytes'),
    seconds: voice.group?.behindSeconds ?? unknown('not-reported'),
    silentForMs: unknown('not-reported'),
    flow: unknown('not-reported'),
    distance: distanceOf(count('entries'), count('bytes')),
  }
}

/** What `sender` says of `voice`: one reading, or none. */
const toldBy = (sender: Voice | undefined, voice: Voice): LagReading[] =>
  sender?.group?.peers
    .filter(({ id }) => id === voice.id)
    .slice(0, 1)
    .map((peer) => told(voice, sender.id, sender.observation?.atMs ?? 0, peer)) ?? []

function fedBy(sender: Voice, voice: LagReading['voice'], peer: PeerObservation): LagReading {
  const end = sender.group?.log.last ?? unknown('not-reported')
  const behind = Object.entries(peer.stages ?? {}).map(([stage, position]) => {
    const distance = distanceBetween(end, position)
    return [stage, isUnknown(distance) ? distance : distance.value] as const
  })
  return {
    ...told(voice, sender.id, sender.observation?.atMs ?? 0, peer),
    ...(behind.length > 0 && { behind: Object.fromEntries(behind) }),
    ...(peer.sync && { sync: peer.sync }),
    ...(peer.isSubscriber && { isSubscriber: true }),
  }
}

/**
 * Each standby on the word of the member that feeds it, which may be another standby that follows. Those that nobody
 * can ask come last.
 */
function ofStandbys(
  { voices, byId, reign }: Survey,
  primary: NonNullable<ReturnType<typeof leadingVoice>>,
): LagReading[] {
  const others = voices.filter(({ id }) => id !== primary.id)
  const feeds = [primary, ...others.filter(({ id }) => reign?.agreeing.has(id))].flatMap((sender) =>
    (sender.group?.peers ?? []).map((peer) => ({ sender, peer })),
  )
  const members = others.map((voice): LagReading => {
    const feed =
      feeds.find(({ sender, peer }) => peer.id === voice.id && sender.id === voice.group?.leaderId) ??
      feeds.find(({ peer }) => peer.id === voice.id)
    if (feed === undefined) return compared(voice, primary)
    const { sender, peer } = feed
    // A primary may tell whom it feeds without telling how far.
    const ahead =
      sender.group !== null && sender.observation !== null && leads(sender.group)
        ? { ...sender, group: sender.group, observation: sender.observation }
        : primary
    return peer.lag.basis === 'self-report-difference'
      ? { ...compared(voice, ahead), flow: peer.flow, ...(peer.sync && { sync: peer.sync }) }
      : fedBy(sender, voice, peer)
  })
  const strangers = feeds.filter(
    ({ peer }, at) => !byId.has(peer.id) && feeds.findIndex((each) => each.peer.id === peer.id) === at,
  )
  // A primary that follows another lags behind that one.
  const source = others.find(({ id, group }) => group !== null && primary.group.sources?.includes(id))
  const back = feeds.find(
    ({ sender, peer }) => sender === source && peer.id === primary.id && peer.lag.basis !== 'self-report-difference',
  )
  const own = back
    ? [fedBy(back.sender, primary, back.peer)]
    : source?.group && source.observation
      ? [compared(primary, { ...source, group: source.group, observation: source.observation })]
      : []
  return [
    ...members,
    ...own,
    ...strangers.map(({ sender, peer }) =>
      fedBy(sender, { id: peer.id, name: peer.name ?? peer.id, answering: true }, peer),
    ),
  ]
}

/** At most one reading per member; none at all while a leader is missing. */
export function lagReadings(survey: Survey): LagReading[] {
  const { lineup, rule, voices } = survey
  if (lineup !== null) return holdersIn(survey).flatMap((voice) => toldBy(senderOf(lineup, voice), voice))
  if (typeof rule === 'object')
    return voices.flatMap((voice) =>
      voices
        .flatMap((sender) => toldBy(sender, voice))
        .sort((one, other) => (other.distance ?? -1) - (one.distance ?? -1))
        .slice(0, 1),
    )
  if (rule === 'last-view')
    return voices.flatMap((voice) => (survey.view?.agreeing.has(voice.id) === true ? toldBy(voice, voice) : []))
  const leader = leadingVoice(survey)
  if (leader === null) return []
  if (rule === 'primary') return ofStandbys(survey, leader)
  const peers = new Map(leader.group.peers.map((peer) => [peer.id, peer]))
  return survey.voices
    .filter((voice) => voice.id !== leader.id)
    .map((voice) => {
      const peer = peers.get(voice.id)
      return peer === undefined ? compared(voice, leader) : told(voice, leader.id, leader.observation.atMs, peer)
    })
}
