/** What a name resolved to at a past time. */
import type { ClusterQuery } from '#contract/discovery'
import { ok, type Result } from '#core/base'
import { resolveCluster, type Resolution } from '#core/observe'
import { clusterRead, derivationInputAt, type PastMoment } from '../history/reading/past'
import { recallPast } from './incumbents'
import { groupOf, meansCluster, type ClusterMemory } from './query-group'
import { recall, withMemory, type Past } from './recall'

export interface PastQuery extends PastMoment {
  readonly query: ClusterQuery
  readonly isManaged: boolean
  readonly memory: ClusterMemory
}

export type PastResolution = Result<Resolution | null, 'not-found' | 'group-needed' | 'unavailable'>

export function resolvePast(past: Past, { clusterId, atMs, query, isManaged, memory }: PastQuery): PastResolution {
  const then = past(clusterId, atMs)
  if (!then.ok) return then
  const input = { ...then.value, isManaged }
  const group = meansCluster(input, query, memory) ? ok(null) : groupOf(input, query)
  if (!group.ok) return group
  const recalled = recall(input, group.value, past)
  const remembered = group.value === null ? recallPast(memory.incumbent, input.moment) : null
  return ok(recalled && remembered ? resolveCluster(input, null, withMemory(recalled, remembered)) : recalled)
}

export const PAST_ANSWER = clusterRead('answer', (past, asked: PastQuery) =>
  resolvePast((_clusterId, atMs) => ok(derivationInputAt(past, { ...asked, atMs })), asked),
)
