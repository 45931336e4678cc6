/** Derives the state of a message broker from rounds of member observations. */
import { messagesOfRules } from '#contract/engines'
import { unreachableObservation, type NodeObservation, type ProgressFacts } from '#core/observation'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { ProgressTracker } from '#core/progress'
import type { EngineSpec } from '../engine'
import { buildObservation } from './observation-builders'

export type BrokerObservation = Pick<NodeObservation, 'groups'> &
  Partial<Pick<NodeObservation, 'readings' | 'storage'>> & { readonly facts?: ProgressFacts }
type Round = Readonly<Record<string, BrokerObservation | null>>

const observationsOf = (round: Round, atMs: number, tracker: ProgressTracker): NodeObservation[] =>
  Object.entries(round).map(([nodeId, said]) => {
    const about = { clusterId: 'c', nodeId, name: nodeId, atMs, source: { endpoint: '', path: 'direct' as const } }
    if (said === null) return unreachableObservation(about, 'refused', '')
    const { facts, ...report } = said
    return tracker.judge({ ...about, ...buildObservation({ rttMs: 1, version: '', ...report }) }, facts)
  })

/** Polls at each of `times`. A member whose observation is null refuses connections. */
export function deriveBrokerState(
  { rules }: EngineSpec,
  members: Round | ((atMs: number) => Round),
  times: readonly number[] = [0],
) {
  const [tracker, nowMs] = [new ProgressTracker(), times.at(-1) ?? 0]
  const observations =
    times
      .map((atMs) => observationsOf(typeof members === 'function' ? members(atMs) : members, atMs, tracker))
      .at(-1) ?? []
  const expected = observations.map(({ nodeId: id }) => ({ id, name: id, endpoint: '', voter: true }))
  const thresholds = {
    ...DEFAULT_THRESHOLDS,
    isSingleLook: true as const,
    engineRules: Object.fromEntries(rules.map((rule) => [rule.code, rule])),
  }
  const { writes, state, need, margin, sentence, issues, groups } = derive(
    { clusterId: 'c', atMs: nowMs, observations, expected },
    nowMs,
    thresholds,
  )
  return {
    writes,
    state,
    need,
    canLose: margin.canLose,
    sentence: renderMessage(sentence, messagesOfRules(rules, 'en')),
    issues: [...new Set(issues.map(({ code }) => code))].sort(),
    groups,
  }
}
