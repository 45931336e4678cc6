/** What becomes of a run whose console has exited. Pure. */
import type { Recovery } from '#contract/plans'
import { RECOVERS_KEY, type Progress } from './progress'

/**
 * True from a pause of writes to the next safe point. Writes can depend on the steps after the one that resumes them,
 * as when commits wait for a replica. Direct and persistent plans have their own ways to resume.
 */
export const isInPauseSpan = ({ plan, pauseIndex, rollbackLimit }: Progress): boolean =>
  pauseIndex >= rollbackLimit && !plan.isDirect && !plan.isPersistent

/** What the next console does unasked. Undefined if the run waits for the user. */
export function recoveryAfterExit(progress: Progress): Recovery | undefined {
  const recovery = progress.toRun(true)?.recovery
  const isUrgent = isInPauseSpan(progress) || progress.memory.get(RECOVERS_KEY) === 'yes'
  if (isUrgent && recovery !== 'undo') return progress.isPastPointOfNoReturn ? 'continue' : 'undo'
  return recovery ?? (progress.hasPendingCommands ? 'watch' : undefined)
}
