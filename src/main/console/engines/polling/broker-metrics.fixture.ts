/** Derives the state of a message broker from a single round of member observations. */
import { messagesOfRules } from '../../../../contract/engines'
import { unreachableObservation, type NodeObservation } from '../../../../core/observation'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '../../../../core/observe'
import type { EngineSpec } from '../engine'
import { buildObservation } from './observation-builders'

export type BrokerObservation = Pick<NodeObservation, 'groups'> & Partial<Pick<NodeObservation, 'readings' | 'storage'>>

/** A member whose observation is null refuses connections. */
export function deriveBrokerState({ rules }: EngineSpec, members: Readonly<Record<string, BrokerObservation | null>>) {
  const observations = Object.entries(members).map(([nodeId, said]): NodeObservation => {
    const about = { clusterId: 'c', nodeId, name: nodeId, atMs: 0, source: { endpoint: '', path: 'direct' as const } }
    return said === null
      ? unreachableObservation(about, 'refused', '')
      : { ...about, ...buildObservation({ rttMs: 1, version: '', ...said }) }
  })
  const expected = Object.keys(members).map((id) => ({ id, name: id, endpoint: '', voter: true }))
  const thresholds = {
    ...DEFAULT_THRESHOLDS,
    isSingleLook: true as const,
    engineRules: Object.fromEntries(rules.map((rule) => [rule.code, rule])),
  }
  const { writes, state, need, margin, sentence, issues, groups } = derive(
    { clusterId: 'c', atMs: 0, observations, expected },
    0,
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
