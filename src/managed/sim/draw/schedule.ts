/** The faults of a plan in time: how many of which kind, to whom, for how long, and what some of them wait for. */
import type { FaultEvent, FaultKind } from '../plan'
import { MIXED, traitsOf, type SwarmTraits } from '../profiles'
import { exponential, shuffled, streamOf } from '../streams'
import { drawAimed } from './aimed'
import { DAMAGING, drawFault, isPossible, witnessOf, type ScheduleRoom } from './fault'
import { drawScene } from './scenes'

/** Of kinds that a profile is not about: every kind of fault meets every phase now and then. */
const ELSEWHERE_WEIGHT = 0.3
/** Of what happens, so much is a scene of several faults, where the profile says nothing else. */
const SCENE_SHARE = 0.2

export function drawSchedule(room: ScheduleRoom): readonly FaultEvent[] {
  const traits = traitsOf(room.profile)
  return 'aims' in traits ? drawAimed(traits.aims, room) : drawSwarm(traits, room)
}

function drawSwarm(
  { faults, scenes = [], sceneShare = SCENE_SHARE }: SwarmTraits,
  room: ScheduleRoom,
): readonly FaultEvent[] {
  const random = streamOf(room.seed, 'draw schedule')
  // Swarm: of the kinds that the profile knows, each plan leaves some out altogether.
  const all =
    Object.keys(faults).length === 0
      ? {}
      : { ...Object.fromEntries(Object.keys(MIXED).map((kind) => [kind, ELSEWHERE_WEIGHT])), ...faults }
  let weights = Object.entries(all).filter(([kind]) => random.next() < 0.75 && isPossible(kind as FaultKind, room)) as [
    FaultKind,
    number,
  ][]
  // Voters that go and disks that are damaged could together cost the quorum, which is not what is looked for: with
  // damage, only learners come.
  const isChanging = random.next() < 0.5
  weights = weights.filter(([kind]) =>
    isChanging ? !DAMAGING.includes(kind) : kind !== 'change-members' || room.spares.length > 0,
  )
  const isLearnersOnly = !isChanging && room.damageMax > 0
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0)
  if (total === 0) return []
  const everyMs = room.durationMs / (room.profile === 'mixed' ? 2 + random.integer(0, 14) : 4 + random.integer(0, 20))
  const damaged = shuffled(
    random,
    room.ids.filter((id) => !room.liars.includes(id)),
  ).slice(0, room.damageMax)
  const damages = new Set<string>()
  const events: FaultEvent[] = []
  // The first leader has time to be elected, mostly.
  for (let atMs = random.next() * 3 * room.electionMs; ; atMs += exponential(random, everyMs)) {
    if (atMs > room.durationMs * 0.92) break
    const sceneDraw = random.next()
    const scene =
      sceneDraw < sceneShare
        ? drawScene(scenes, Math.round(atMs), { ...room, witness: witnessOf(room) }, random, ({ kind }) =>
            isPossible(kind, room),
          )
        : null
    if (scene !== null) {
      events.push(...scene)
      continue
    }
    let draw = random.next() * total
    const [kind] = weights.find(([, weight]) => (draw -= weight) < 0) ?? ['crash']
    const fault = drawFault(kind, Math.round(atMs), { ...room, isLearnersOnly }, random, damaged, damages)
    if (fault !== null) events.push(fault)
  }
  return events
}
