/**
 * Generates a plan's fault schedule: by swarm testing (Groce et al. 2012), or targeted if the profile names phases.
 *
 * A profile is a named focus, such as `reads`, that biases the generated settings and faults. A phase is what the
 * cluster is doing, such as an election. A fault sequence is a few faults with fixed relative timing. Damage is
 * permanent disk corruption, and `MIXED` lists every fault kind.
 */
import type { FaultEvent, FaultKind } from '../plan'
import { MIXED, traitsOf, type SwarmTraits } from '../profiles'
import { exponential, shuffled, streamOf } from '../streams'
import { generateTargeted } from './targeted'
import { DAMAGING, generateFault, isPossible, witnessOf, type ScheduleContext } from './fault'
import { generateSequence } from './sequences'

/** Weight of the kinds that a profile does not list, so that every kind occasionally meets every phase. */
const UNLISTED_WEIGHT = 0.3
/** Default share of the scheduled items that are fault sequences. */
const SEQUENCE_SHARE = 0.2

export function generateSchedule(context: ScheduleContext): readonly FaultEvent[] {
  const traits = traitsOf(context.profile)
  return 'targetPhases' in traits ? generateTargeted(traits.targetPhases, context) : generateSwarm(traits, context)
}

function generateSwarm(
  { faults, sequences = [], sequenceShare = SEQUENCE_SHARE }: SwarmTraits,
  context: ScheduleContext,
): readonly FaultEvent[] {
  const random = streamOf(context.seed, 'draw schedule')
  // Swarm testing: each plan omits a random subset of the fault kinds.
  const all =
    Object.keys(faults).length === 0
      ? {}
      : { ...Object.fromEntries(Object.keys(MIXED).map((kind) => [kind, UNLISTED_WEIGHT])), ...faults }
  let weights = Object.entries(all).filter(
    ([kind]) => random.next() < 0.75 && isPossible(kind as FaultKind, context),
  ) as [FaultKind, number][]
  // Removed voters plus damaged disks could destroy the quorum, which is not under test. With damage, only learners
  // change.
  const changesVoters = random.next() < 0.5
  weights = weights.filter(([kind]) =>
    changesVoters ? !DAMAGING.includes(kind) : kind !== 'change-members' || context.spares.length > 0,
  )
  const isLearnersOnly = !changesVoters && context.damageMax > 0
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0)
  if (total === 0) return []
  const meanIntervalMs =
    context.durationMs / (context.profile === 'mixed' ? 2 + random.integer(0, 14) : 4 + random.integer(0, 20))
  const damageable = shuffled(
    random,
    context.ids.filter((id) => !context.byzantineIds.includes(id)),
  ).slice(0, context.damageMax)
  const alreadyDamaged = new Set<string>()
  const events: FaultEvent[] = []
  // This usually leaves time for the first election.
  for (let atMs = random.next() * 3 * context.electionMs; ; atMs += exponential(random, meanIntervalMs)) {
    if (atMs > context.durationMs * 0.92) break
    const sequenceDraw = random.next()
    const sequence =
      sequenceDraw < sequenceShare
        ? generateSequence(
            sequences,
            Math.round(atMs),
            { ...context, witness: witnessOf(context) },
            random,
            ({ kind }) => isPossible(kind, context),
          )
        : null
    if (sequence !== null) {
      events.push(...sequence)
      continue
    }
    let draw = random.next() * total
    const [kind] = weights.find(([, weight]) => (draw -= weight) < 0) ?? ['crash']
    const fault = generateFault(
      kind,
      Math.round(atMs),
      { ...context, isLearnersOnly },
      random,
      damageable,
      alreadyDamaged,
    )
    if (fault !== null) events.push(fault)
  }
  return events
}
