/** The one entry from observations to everything that is shown. */
import type { ClusterMoment } from '../observation'
import { withNotes } from './answers'
import { censusOf, deriveRow } from './census'
import { deriveAll } from './derive-all'
import {
  briefOf,
  deriveGroup,
  findingsOf,
  inFull,
  issuesIn,
  needIn,
  sentenceIn,
  withWrites,
  type Derived,
} from './derive-group'
import { earlierOf, type Earlier } from './earlier'
import { withoutExplained } from './engine-issues'
import { onlyGroupId } from './groups'
import { recall } from './remember'
import { behindSentence } from './sentence'
import { briefInShardWords, inShardWords } from './shards/answers'
import { DEFAULT_THRESHOLDS } from './thresholds'
import { topologyOf } from './topology'
import type { ClusterDerivation, Thresholds } from './types'
import { vitalIssuesOf } from './vital-issues'
import { besideOtherWriters, refusingRule, withRefusals } from './writes'

/** Of a console that is late nothing follows about the members: what was last known stays, marked as old. */
export function asOf(
  known: ClusterDerivation,
  nowMs: number,
  { staleAfterMs }: Pick<Thresholds, 'staleAfterMs'>,
): ClusterDerivation {
  const { state, topology, matrix } = known
  const behindMs = nowMs - known.atMs
  if (state === 'behind' || behindMs <= staleAfterMs || topology.nodes.every(({ heardAtMs }) => heardAtMs === null))
    return known
  return {
    ...known,
    state: 'behind',
    writes: 'unknown',
    sentence: behindSentence(state, behindMs),
    topology: { ...topology, nodes: topology.nodes.map((node) => ({ ...node, stale: true })) },
    matrix: { ...matrix, rows: matrix.rows.map((row) => ({ ...row, stale: true })) },
  }
}

function asCluster(group: Derived): ClusterDerivation {
  const { survey, earlier } = group
  const topology = topologyOf(survey)
  const found = besideOtherWriters(
    withoutExplained([...issuesIn(group, topology.links), ...vitalIssuesOf(survey, earlier.vitals)], survey.thresholds),
    survey,
  )
  const [derived, issues] = [
    withWrites(group, found),
    withRefusals(found, [{ state: group.group.state, refusal: refusingRule(survey) }]),
  ]
  const sentence = withNotes(sentenceIn(derived, issues), findingsOf(derived, issues), survey)
  return {
    clusterId: survey.moment.clusterId,
    atMs: survey.nowMs,
    ...inFull(derived),
    need: needIn(derived, issues),
    sentence,
    topology,
    issues,
    groups: [],
  }
}

/**
 * Derives state, margin, topology, matrix, lag and issues of a cluster as of `nowMs` (console clock), or as of the
 * moment where that is older: a console writes down every answer and every silence, so a moment that nothing renews is
 * the console's own delay. `earlier` gives durations and trends: a list of moments (oldest first), or what `remember`
 * has kept of them.
 */
export function derive(
  moment: ClusterMoment,
  nowMs: number,
  thresholds: Thresholds = DEFAULT_THRESHOLDS,
  earlier: Earlier | readonly ClusterMoment[] = [],
): ClusterDerivation {
  const before: Earlier = 'answeredAtMs' in earlier ? earlier : recall(earlier, thresholds)
  const asOfMs = Math.min(nowMs, moment.atMs)
  const census = censusOf(moment, thresholds, before)
  if (census !== null) return asOf(deriveAll(census, asOfMs, thresholds, before), nowMs, thresholds)
  return asOf(
    asCluster(deriveGroup('data', moment, asOfMs, thresholds, earlierOf(before, onlyGroupId(moment)))),
    nowMs,
    thresholds,
  )
}

/**
 * One group as if it were a cluster of its own, with what its members say of it. Null if the cluster has no such group.
 */
export function deriveOne(
  groupId: string,
  moment: ClusterMoment,
  thresholds: Thresholds,
  earlier: Earlier,
): { moment: ClusterMoment; derivation: ClusterDerivation } | null {
  const census = censusOf(moment, thresholds, earlier)
  if (census === null)
    return onlyGroupId(moment) === groupId
      ? { moment, derivation: { ...derive(moment, moment.atMs, thresholds, earlier), groupId } }
      : null
  const found = census.named.find(({ row }) => row.groupId === groupId)
  if (found === undefined) return null
  const derived = deriveRow(found.row, moment, moment.atMs, thresholds, earlier)
  const [own, brief] = [asCluster(derived), briefOf(groupId, derived, found.verdict.need)]
  const words = found.row.isOfShards && { sentence: inShardWords(own.sentence), groups: [briefInShardWords(brief)] }
  return { moment: derived.survey.moment, derivation: { ...own, groupId, groups: [brief], ...words } }
}
