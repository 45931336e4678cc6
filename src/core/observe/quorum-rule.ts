/** Returns the number of voters that a rule requires. */
import type { QuorumRule } from '../observation'
import { AllQuorum, ByzantineQuorum, MajorityQuorum } from '../quorum'

export function quorumSize(rule: QuorumRule, voters: readonly string[]): number {
  if (typeof rule === 'object') return Math.max(rule.read, rule.write)
  if (rule === 'primary' || rule === 'isr') return 1
  return new { majority: MajorityQuorum, 'last-view': MajorityQuorum, byzantine: ByzantineQuorum, all: AllQuorum }[
    rule
  ](voters).size
}

/** Like `quorumSize`, for a voter count. */
export const quorumSizeOf = (rule: QuorumRule, voters: number): number =>
  quorumSize(
    rule,
    Array.from({ length: voters }, (_, i) => String(i)),
  )

/** Returns how many of `voters` members may fail, or be Byzantine under that rule, while the others continue. */
export function failuresTolerated(rule: QuorumRule, voters: number): number {
  return rule === 'byzantine'
    ? Math.max(0, Math.floor((voters - 1) / 3))
    : Math.max(0, voters - quorumSizeOf(rule, voters))
}
