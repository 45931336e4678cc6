/** What a single look claims of a message broker whose members say these things. */
import { sentencesOfRules } from '../../../contract/engines'
import { silentObservation, type NodeObservation } from '../../../core/observation'
import { DEFAULT_THRESHOLDS, derive, say } from '../../../core/observe'
import type { Expected } from './engine'
import { saidWith } from './said'

export type Said = Pick<NodeObservation, 'groups'> & Partial<Pick<NodeObservation, 'readings' | 'storage'>>

/** A member that says null refuses connections. */
export function claimsOf({ rules }: Expected, members: Readonly<Record<string, Said | null>>) {
  const observations = Object.entries(members).map(([nodeId, said]): NodeObservation => {
    const about = { clusterId: 'c', nodeId, name: nodeId, atMs: 0, source: { endpoint: '', path: 'direct' as const } }
    return said === null
      ? silentObservation(about, 'refused', '')
      : { ...about, ...saidWith({ rttMs: 1, version: '', ...said }) }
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
    sentence: say(sentence, sentencesOfRules(rules, 'en')),
    issues: [...new Set(issues.map(({ code }) => code))].sort(),
    groups,
  }
}
