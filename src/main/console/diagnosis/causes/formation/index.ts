/** Follows the members of an incident that have not joined, and keeps what the comparison has found. */
import { whyNotJoined, type Mismatch, type Participant } from '#core/formation'
import { mainGroup } from '#core/observe'
import type { ExpectedMember } from '#core/observation'
import { engineOf } from '../../../engines'
import type { Formation } from '../../../engines/formation'
import { TIMING, type Capture, type CapturedMember, type SavedFormation } from '../capture'
import type { Sighting } from '../sightings'
import { readParticipants, type FormationReading, type Subject } from './read'

export type { FormationReaders } from './read'

export interface Following extends Pick<FormationReading, 'readers' | 'signal' | 'inLane'> {
  readonly expected: readonly ExpectedMember[]
  readonly sightings: ReadonlyMap<string, Sighting>
}

/** What a blocked connection leads to. */
const LATER: readonly Mismatch['kind'][] = ['not-met', 'rejected']

/** One that has fallen silent without a restart has joined before, and other evidence explains it. */
function isOutside(sighting: Sighting | undefined, formation: Formation): boolean {
  if (sighting?.observation) return formation.isOutside(sighting.observation)
  return sighting !== undefined && (sighting.upAtMs === null || sighting.downtime?.refusedAtMs !== null)
}

function subjectsOf(capture: Capture, formation: Formation, { expected, sightings }: Following): Subject[] {
  const members = capture.members.flatMap((member) => {
    const endpoint = expected.find(({ id }) => id === member.nodeId)?.endpoint
    const sighting = sightings.get(member.nodeId)
    if (member.clusterId !== capture.clusterId || endpoint === undefined) return []
    const observation = sighting?.observation ?? null
    return { member, endpoint, observation, isOut: isOutside(sighting, formation) }
  })
  const isNamed = ({ nodeId }: CapturedMember): boolean =>
    [...capture.nodeIds, ...(capture.alertedNodeIds ?? [])].includes(nodeId)
  const isAboutAll = members.every(({ isOut }) => isOut) || !members.some(({ member }) => isNamed(member))
  return members.map(({ isOut, ...subject }) => {
    const { member, observation } = subject
    if (isOut) return { ...subject, standing: isAboutAll || isNamed(member) ? 'joiner' : 'outsider' }
    if (observation === null) return { ...subject, standing: 'outsider' }
    return { ...subject, standing: mainGroup(observation)?.leaderId === member.nodeId ? 'leader' : 'member' }
  })
}

/** Why a process has ended is for its log to say. That leaves the joiners that may be running. */
const withoutStopped = (participants: readonly Participant[]): Participant[] =>
  participants.map((each) =>
    each.standing === 'joiner' && each.isRunning === false ? { ...each, standing: 'outsider' } : each,
  )

/** A reading can miss a connection that hangs, or fail, so a mismatch holds until it is disproved. */
function mayPersist({ mismatch, seenAtMs }: NonNullable<SavedFormation['found']>, now: SavedFormation): boolean {
  const involves = ({ memberId }: { readonly memberId: string }): boolean =>
    memberId === mismatch.memberId || memberId === mismatch.peerId
  const isUnread = now.uncompared.some((each) => involves(each) && ['network', 'declaration'].includes(each.lacks))
  return (mismatch.kind === 'unreachable' || isUnread) && now.atMs - seenAtMs < TIMING.shutdownMs
}

const isSame = (one: Mismatch | undefined, other: Mismatch): boolean =>
  one?.kind === other.kind && one.memberId === other.memberId

/** Returns what to save now. Nothing is read unless a member that may be running has not joined. */
export async function followFormation(capture: Capture, following: Following): Promise<SavedFormation | undefined> {
  const { formation: known, members, clusterId } = capture
  const engine = engineOf({ engine: members.find((each) => each.clusterId === clusterId)?.engine ?? '' })
  const formation = (await engine?.loadFormation?.())?.FORMATION
  if (formation === undefined) return known
  const subjects = subjectsOf(capture, formation, following)
  const joiners = subjects.filter(({ standing }) => standing === 'joiner')
  const mayRun = ({ observation, member }: Subject): boolean =>
    observation !== null || member.hostStates.at(-1)?.process === 'running'
  const atMs = following.readers.nowMs()
  if (!joiners.some(mayRun)) {
    const found = known?.found && { ...known.found, isPresent: joiners.length > 0 ? undefined : false }
    return known && { ...known, runningIds: [], uncompared: [], found }
  }
  const programs = (await engine?.loadDiscovery?.())?.DISCOVERY.traces?.programs ?? []
  const { participants, lines } = await readParticipants(subjects, { ...following, formation, programs })
  const { mismatch, uncompared } = whyNotJoined(withoutStopped(participants))
  const isRunning = (id: string): boolean => participants.some((each) => each.id === id && each.isRunning)
  const now: SavedFormation = {
    atMs,
    runningIds: joiners.flatMap(({ member: { nodeId }, observation }) =>
      !observation && isRunning(nodeId) ? nodeId : [],
    ),
    // It responded before the incident, and its polls showed nothing wrong.
    hasWorked:
      known?.hasWorked ?? (!capture.isOnsetUnseen && joiners.some(({ member }) => member.downtime?.upAtMs !== null)),
    uncompared,
  }
  const before = known?.found
  const isOutranked = before?.mismatch.kind === 'unreachable' && mismatch !== null && LATER.includes(mismatch.kind)
  if (before?.isPresent && (mismatch === null || isOutranked) && mayPersist(before, now))
    return { ...now, found: before }
  if (mismatch === null) return { ...now, found: before && { ...before, isPresent: false } }
  const line = lines.find(({ id }) => id === mismatch.rejection?.lineId)
  const sinceMs = before && isSame(before.mismatch, mismatch) ? before.sinceMs : atMs
  return { ...now, found: { mismatch, sinceMs, seenAtMs: atMs, isPresent: true, line } }
}
