/** A range of recorded history with checkpoints, so that scrubbing finds any moment quickly. Pure. */
import type { ClusterMoment, NodeObservation } from '#core/observation'
import { applyChange, INITIAL_DERIVATION_STATE, advanceDerivationState, type DerivationState } from '#core/observe'

/** Interval between checkpoints of the derivation state. */
const CHECKPOINT_MS = 1_000

interface Checkpoint {
  readonly atMs: number
  /** Number of changes before the checkpoint. */
  readonly changes: number
  readonly moment: ClusterMoment
  readonly earlier: DerivationState
}
export interface Recording {
  readonly fromMs: number
  readonly untilMs: number
  readonly changes: readonly NodeObservation[]
  readonly checkpoints: readonly Checkpoint[]
  /** Some member's groups are omitted, so the window cannot derive from this recording. */
  readonly lacksGroups?: boolean
  /** Fetched for a page: also covers the time before the requested moment. */
  readonly isOfStretch?: boolean
}
export interface MomentView {
  readonly moment: ClusterMoment
  readonly earlier: DerivationState
}

/** `initialState` is the derivation state at the end of the immediately preceding range. */
export function createRecording(
  base: ClusterMoment,
  changes: readonly NodeObservation[],
  fromMs: number,
  untilMs: number,
  initialState: DerivationState = INITIAL_DERIVATION_STATE,
): Recording {
  let moment = base
  let derivationState = advanceDerivationState(initialState, base)
  const checkpoints: Checkpoint[] = [{ atMs: fromMs, changes: 0, moment, earlier: derivationState }]
  changes.forEach((change, at) => {
    const last = checkpoints.at(-1) as Checkpoint
    if (change.atMs - last.atMs >= CHECKPOINT_MS) {
      const atMs = Math.floor(change.atMs / CHECKPOINT_MS) * CHECKPOINT_MS
      derivationState = advanceDerivationState(derivationState, { ...moment, atMs })
      checkpoints.push({ atMs, changes: at, moment, earlier: derivationState })
    }
    moment = applyChange(moment, change)
  })
  return {
    fromMs,
    untilMs,
    changes,
    checkpoints,
    lacksGroups: [...base.observations, ...changes].some(({ hasMoreGroups }) => hasMoreGroups),
  }
}

/** Returns the recording that contains `atMs`, preferring one fetched for a page. */
export function findRecording(recordings: readonly Recording[], atMs: number): Recording | undefined {
  const found = recordings.filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs)
  return found.find(({ isOfStretch }) => isOfStretch) ?? found[0]
}

/** Returns the cluster as it was at `atMs`, which must be within the recording. */
export function momentAt(recording: Recording, atMs: number): MomentView {
  let low = 0
  let high = recording.checkpoints.length - 1
  while (low < high) {
    const middle = (low + high + 1) >> 1
    if ((recording.checkpoints[middle]?.atMs ?? 0) <= atMs) low = middle
    else high = middle - 1
  }
  const checkpoint = recording.checkpoints[low] as Checkpoint
  let { moment } = checkpoint
  for (let at = checkpoint.changes; at < recording.changes.length; at += 1) {
    const change = recording.changes[at] as NodeObservation
    if (change.atMs > atMs) break
    moment = applyChange(moment, change)
  }
  return { moment: { ...moment, atMs }, earlier: checkpoint.earlier }
}
