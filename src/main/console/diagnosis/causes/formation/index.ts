/** Follows the members of an incident that have not joined, and keeps what the comparison has found. */
import { whyNotJoined, type Mismatch, type Participant } from '#core/formation'
import { mainGroup } from '#core/observe'
import type { ExpectedMember } from '#core/observation'
import { engineOf } from '#console/engines/driver-table'
import type { Formation } from '#console/engines/formation'
import { TIMING, type Capture, type CapturedMember, type SavedFormation } from '../capture'
import type { Sighting } from '../sightings'
import { readParticipants, type FormationReading, type Subject } from './read'

export type { FormationReaders } from './read'

export interface Watched {
  readonly formation: Formation
  readonly expected: readonly ExpectedMember[]
  readonly sightings: ReadonlyMap<string, Sighting>
}

export type Hook = Pick<FormationReading, 'formation' | 'programs'>

/** Undefined for an engine whose members declare nothing. */
export async function loadHook(id: string): Promise<Hook | undefined> {
  const engine = engineOf({ engine: id })
  const formation = (await engine?.loadFormation?.())?.FORMATION
  return formation && { formation, programs: (await engine?.loadDiscovery?.())?.DISCOVERY.traces?.programs ?? [] }
}

type Following = Watched & FormationReading
type Found = NonNullable<SavedFormation['found']>

/** What a blocked connection leads to. */
const LATER: readonly Mismatch['kind'][] = ['not-met', 'rejected']

/** One that has fallen silent without a restart has joined before, and other evidence explains it. */
function isOutside(sighting: Sighting | undefined, formation: Formation): boolean {
  if (sighting?.observation) return !sighting.observation.joining && formation.isOutside(sighting.observation)
  return sighting !== undefined && (sighting.upAtMs === null || sighting.downtime?.refusedAtMs !== null)
}

function subjectsOf(capture: Capture, { formation, expected, sightings }: Watched): Subject[] {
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

/** A reading can miss a connection that hangs, or fail, which disproves nothing. */
function mayPersist(mismatch: Mismatch, now: SavedFormation): boolean {
  const involves = ({ memberId }: { readonly memberId: string }): boolean =>
    memberId === mismatch.memberId || memberId === mismatch.peerId
  const isUnread = now.uncompared.some((each) => involves(each) && ['network', 'declaration'].includes(each.lacks))
  return mismatch.kind === 'unreachable' || isUnread
}

const isSame = (one: Mismatch | undefined, other: Mismatch): boolean =>
  one?.kind === other.kind && one.memberId === other.memberId

const joinersOf = (subjects: readonly Subject[]): Subject[] => subjects.filter(({ standing }) => standing === 'joiner')

const mayRun = ({ observation, member }: Subject): boolean =>
  observation !== null || member.hostStates.at(-1)?.process === 'running'

/** Changes when a host becomes readable, or a process appears. */
const basisOf = (subjects: readonly Subject[]): string =>
  subjects.map(({ member, standing }) => `${standing} ${member.hostStates.at(-1)?.process}`).join()

/** True while the saved comparison, if any, predates what is known now. */
export function awaitsComparison(capture: Capture, following: Watched): boolean {
  const subjects = subjectsOf(capture, following)
  return joinersOf(subjects).some(mayRun) && capture.formation?.basis !== basisOf(subjects)
}

/** Returns the mismatch to keep. One that is gone explains nothing if the member then still does not join. */
function foundOf(mismatch: Mismatch | null, before: Found | undefined, now: SavedFormation): Found | undefined {
  const isLater = mismatch === null || (before?.mismatch.kind === 'unreachable' && LATER.includes(mismatch.kind))
  if (before && isLater && now.atMs - before.seenAtMs < TIMING.shutdownMs)
    return mayPersist(before.mismatch, now) ? before : { ...before, isPresent: false }
  if (mismatch === null) return undefined
  const sinceMs = before && isSame(before.mismatch, mismatch) ? before.sinceMs : now.atMs
  return { mismatch, sinceMs, seenAtMs: now.atMs, isPresent: true }
}

/** Returns what to save now. Nothing is read unless a member that may be running has not joined. */
export async function followFormation(capture: Capture, following: Following): Promise<SavedFormation | undefined> {
  const [known, subjects] = [capture.formation, subjectsOf(capture, following)]
  const joiners = joinersOf(subjects)
  if (!joiners.some(mayRun)) {
    const found = known?.found && { ...known.found, isPresent: joiners.length > 0 ? undefined : false }
    return known && { ...known, runningIds: [], uncompared: [], found }
  }
  const [atMs, basis] = [following.readers.nowMs(), basisOf(subjects)]
  const { participants, lines } = await readParticipants(subjects, following)
  const { mismatch, uncompared } = whyNotJoined(withoutStopped(participants))
  const isRunning = (id: string): boolean => participants.some((each) => each.id === id && each.isRunning)
  const silentIds = joiners.flatMap(({ member, observation }) => (observation ? [] : member.nodeId))
  const hasWorked = known?.hasWorked ?? joiners.some(({ member }) => following.sightings.get(member.nodeId)?.hasServed)
  const now = { atMs, basis, runningIds: silentIds.filter(isRunning), hasWorked, uncompared }
  const found = foundOf(mismatch, known?.found, now)
  const line = lines.find(({ id }) => id === found?.mismatch.rejection?.lineId)
  return { ...now, found: found && { ...found, ...(line && { line }) } }
}
