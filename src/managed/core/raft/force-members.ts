/**
 * Forced recovery after quorum loss: one survivor unilaterally becomes the only voter. It is explicit (the option
 * includes consent to data loss), guarded (tied to the last index that the operator saw) and recorded (as a forced
 * configuration entry).
 *
 * The _log base_ is the point after which the log starts: a snapshot's last index, its term and its configuration. A
 * _witness_ votes and acknowledges entries, but stores no command data. Learners marked `promote` become voters once
 * they have caught up.
 */
import { fail, ok, type Result } from '#core/base'
import type { ReportedMember } from '#core/observation'
import { encodeConfiguration } from './configuration-codec'
import { memberOf, toConfiguration } from './configuration'
import type { ForcedMembers } from './options'
import type { RaftState } from './state'
import type { RecoveredLog } from './types'

/**
 * The term jumps by this much, past any election that this node missed. Two different entries with the same index and
 * term would violate Log Matching.
 */
export const FORCED_TERM_STEP = 1_000_000

const HINT = 'Look at the logs of all survivors again, and give the last index of the one that is to go on.'
const refuse = (message: string): Result<never, 'corrupt'> => fail('corrupt', message, HINT)

/**
 * Checks that the recovered log is the one that the operator inspected, either unchanged or already forced.
 * `initialMembers` apply if the log has no configuration.
 */
export function mayForce(
  nodeId: string,
  initialMembers: readonly ReportedMember[],
  log: RecoveredLog,
  { members, lastIndex }: ForcedMembers,
): Result<undefined, 'corrupt'> {
  if (
    !members.every((member) => member.voter === (member.id === nodeId)) ||
    !members.some((member) => member.id === nodeId)
  ) {
    return refuse('The node that is forced to go on is the only voter among the members that are given.')
  }
  const current = log.configurations.at(-1)?.configuration ?? log.base?.configuration ?? toConfiguration(initialMembers)
  if (memberOf(current, nodeId)?.kind === 'witness') return refuse('A witness keeps no data and cannot go on alone.')
  if (log.lastIndex === lastIndex || isForcedAlready(log, lastIndex)) return ok()
  return refuse(`The log ends at ${log.lastIndex}, not at ${lastIndex}.`)
}

/** True if an earlier start already applied the option. */
function isForcedAlready({ configurations, base, hardState }: RecoveredLog, lastIndex: number): boolean {
  const hasForcedEntry = configurations.some((entry) => entry.index === lastIndex + 1 && entry.configuration.isForced)
  // The entry may have been compacted. Elections alone would not have raised the term this high.
  return hasForcedEntry || ((base?.index ?? 0) > lastIndex && hardState.term >= FORCED_TERM_STEP)
}

/** Appends the forced configuration, unless already done. The caller has checked `mayForce`. */
export function forceMembers(state: RaftState, { members, lastIndex }: ForcedMembers): void {
  if (state.log.lastIndex !== lastIndex) return
  const requested = toConfiguration(members)
  const configuration = {
    ...requested,
    isForced: true,
    members: requested.members.map((member) => ({ ...member, promote: member.kind === 'learner' })),
  }
  const term = Math.max(state.term, state.log.lastTerm) + FORCED_TERM_STEP
  state.becomeFollower(term, null, 'its members were forced')
  state.log.append({ index: lastIndex + 1, term, kind: 'configuration', data: encodeConfiguration(configuration) })
  state.syncConfiguration()
}
