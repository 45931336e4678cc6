/** The one word for a cluster's state that the window, the tray and the command line show. */
import { t, type Translations } from '../base'
import type { ClusterDerivation, QuorumMargin } from './types'

/** Worst first. `stopped` is for a managed cluster that was stopped on purpose, which is not judged. */
export const CONDITIONS = ['down', 'partly-down', 'at-risk', 'degraded', 'unknown', 'healthy', 'stopped'] as const
export type Condition = (typeof CONDITIONS)[number]

export const CONDITION_NAMES: Readonly<Record<Condition, Translations>> = {
  down: t`Down`,
  'partly-down': t`Partly down`,
  'at-risk': t`At risk`,
  degraded: t`Degraded`,
  unknown: t`Unknown`,
  healthy: t`Healthy`,
  stopped: t`Stopped`,
}

export interface Status extends Pick<
  ClusterDerivation,
  'state' | 'need' | 'sentence' | 'writes' | 'isReadOnly' | 'isDependencyAtRisk' | 'isOnlySlow'
> {
  /** Omitted if the state is not derived from the members. */
  readonly margin?: Pick<QuorumMargin, 'canLose'>
}

/** Writes are acknowledged, but cannot be relied on. */
const UNSAFE_HEADLINES = ['writes.split', 'state.overrun']

export function conditionOf(status: Status | null): Condition {
  if (status === null || status.state === 'behind') return 'unknown'
  const { state, need, writes, sentence, isReadOnly, isDependencyAtRisk, margin } = status
  if (state === 'stopped') return 'stopped'
  if (UNSAFE_HEADLINES.includes(sentence.key) || (writes === 'refused' && !isReadOnly)) return 'down'
  if (writes === 'partial' || (state === 'no-quorum' && writes !== 'accepted')) return 'partly-down'
  if (state === 'unknown' || state === 'starting') return 'unknown'
  if (need === 'well') return 'healthy'
  const hasLostRedundancy = state !== 'quorate' || isDependencyAtRisk === true
  return need === 'needs-you' && hasLostRedundancy && (margin === undefined || margin.canLose === 0)
    ? 'at-risk'
    : 'degraded'
}

export const compareConditions = (one: Condition, other: Condition): number =>
  CONDITIONS.indexOf(one) - CONDITIONS.indexOf(other)
