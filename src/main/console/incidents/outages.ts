/** The times that an incident counts: without a leader, with writes refused, and out of the console's sight. Pure. */
import { isBlind, type Holder } from './belonging'
import type { Case } from './case'
import { headOf, named, NOT_OBSERVED, type Scene } from './signs'

const between = (sinceMs: number | null, untilMs: number): number =>
  Math.max(0, Math.round(untilMs - (sinceMs ?? untilMs)))

export function endVacancy({ cost }: Case, atMs: number): void {
  cost.leaderlessMs += between(cost.leaderlessSinceMs, atMs)
  cost.leaderlessSinceMs = null
}

function endRefusal({ refusal }: Case, atMs: number): void {
  if (refusal === undefined) return
  refusal.forMs += between(refusal.sinceMs, atMs)
  refusal.sinceMs = null
}

export function endOutage(kept: Case, atMs: number): void {
  endVacancy(kept, atMs)
  endRefusal(kept, atMs)
}

/** While `isVacant`, the time counts as one without a leader. */
export function noteRefusal({ kept, signs }: Holder, { derivation: { atMs, writes } }: Scene, isVacant: boolean): void {
  const reason = signs.find(({ isPresent, stopsWrites }) => isPresent && stopsWrites)
  if (reason === undefined || isVacant || (writes !== 'refused' && writes !== 'partial')) return endRefusal(kept, atMs)
  kept.refusal ??= { sentence: reason.sentence, sinceMs: null, forMs: 0, isWhole: false }
  kept.refusal.sinceMs ??= atMs
  kept.refusal.isWhole ||= writes === 'refused'
}

/** `previousMs` is null if nobody watched since the last step. */
export function noteBlindness({ kept, signs }: Holder, scene: Scene, previousMs: number | null): void {
  const sign = signs.find(({ alert }) => alert?.code === NOT_OBSERVED)
  if (sign === undefined) return
  // The step that sees the members again ends the last stretch.
  if (kept.blindness !== undefined && kept.wellSinceMs === null)
    kept.blindness.forMs += between(previousMs, scene.derivation.atMs)
  if (!sign.isPresent) return
  const blindness = (kept.blindness ??= { forMs: 0, isWhole: false, members: { count: 0 } })
  if (
    sign.nodeIds.length <= Number(blindness.members['count']) &&
    (blindness.isWhole || sign.alert?.severity !== 'critical')
  )
    return
  blindness.members = named(scene, sign.nodeIds)
  blindness.isWhole ||= sign.alert?.severity === 'critical'
  if (isBlind(kept.head)) kept.head = headOf(sign)
}
