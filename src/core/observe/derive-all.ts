/**
 * A cluster of several groups: members and links are looked at once, the worst groups one by one, and all others by
 * their shapes.
 */
import { present } from '../base'
import { unknown, type ClusterMoment } from '../observation'
import { withNotes } from './answers'
import { CONDITIONS, deriveRow } from './census'
import type { MarginLimit } from './dependency'
import { briefOf, findingsOf, inFull, issuesIn, limitedTo, needIn, withWrites, type Derived } from './derive-group'
import type { Earlier } from './earlier'
import { withoutExplained } from './engine-issues'
import { sentenceOfAll } from './group-answers'
import { partOf, type Census, type GroupRow, type Placement, type Verdict } from './group-table'
import { GROUP_KINDS, GROUPS_SHOWN_MAX, OF_WRITERS, takesWrites, withoutGroups } from './groups'
import { issuesOf } from './issues'
import { GROUPS_NAMED_MAX, inGroups, sentence } from './sentence'
import { briefInShardWords, inShardWords, sentenceOfShards } from './shards/answers'
import { shardIssuesOf } from './shards/issues'
import { shardsOf } from './shards/view'
import { surveyOf, type Survey } from './survey'
import { assumedLink, nodesOf, topologyOf } from './topology'
import {
  GROUP_CONDITIONS,
  type ClusterDerivation,
  type GroupTotals,
  type HealthIssue,
  type MemberState,
  type Need,
  type Thresholds,
  type TopologyNode,
} from './types'
import { vitalIssuesOf } from './vital-issues'
import { withRefusals, writesOfAll } from './writes'

export function totalsOf({ cohorts, ranked }: Census): GroupTotals {
  const count = (holds: (verdict: Verdict, first: GroupRow | undefined) => boolean): number =>
    [...cohorts].reduce((sum, [verdict, rows]) => sum + (holds(verdict, rows[0]) ? rows.length : 0), 0)
  const members = new Map<string, { nodeId: string; groups: number; leads: number; neededBy: number }>()
  for (const [{ leaderId, state, margin }, rows] of cohorts) {
    for (const [at, nodeId] of rows[0]?.ids.entries() ?? []) {
      const member = members.get(nodeId) ?? { nodeId, groups: 0, leads: 0, neededBy: 0 }
      const isNeeded =
        margin.critical.includes(nodeId) || (state !== 'quorate' && state !== 'at-risk' && rows[0]?.words[at] !== null)
      members.set(nodeId, {
        nodeId,
        groups: member.groups + rows.length,
        leads: member.leads + (leaderId === nodeId ? rows.length : 0),
        neededBy: member.neededBy + (isNeeded ? rows.length : 0),
      })
    }
  }
  return {
    total: ranked.length,
    members: [...members.values()].sort((one, other) => (one.nodeId < other.nodeId ? -1 : 1)),
    kinds: GROUP_KINDS.map((kind) => ({ kind, total: count((_verdict, first) => first?.kind === kind) })).filter(
      ({ total }) => total > 0,
    ),
    conditions: Object.fromEntries(
      GROUP_CONDITIONS.map((name) => [name, count(CONDITIONS[name])]),
    ) as GroupTotals['conditions'],
  }
}

/** A member that only its groups name is a member of the cluster, too. */
function membersOf({ moment, cohorts }: Census): ClusterMoment {
  const expected = new Map(moment.expected.map((each) => [each.id, each]))
  for (const [row] of cohorts.values()) {
    if (row?.ids.some((id) => !expected.has(id)))
      for (const each of partOf(moment, row).expected) if (!expected.has(each.id)) expected.set(each.id, each)
  }
  return { ...withoutGroups(moment), expected: [...expected.values()] }
}

/**
 * One issue for all groups that have it, in the words of the worst of them. Its key names no group, so that it stays
 * while groups come and go.
 */
function foldedIssues({ cohorts }: Census, derivedOf: (row: GroupRow) => Derived, writers: number): HealthIssue[] {
  const folds = new Map<string, { key: string; first: GroupRow; count: number; worst: string[] }>()
  for (const [{ issues }, rows] of cohorts) {
    const first = present(rows[0], 'a cohort has a group')
    for (const key of issues) {
      const name = key + (takesWrites(first.kind) ? OF_WRITERS : `@${first.kind}`)
      const fold = folds.get(name) ?? { key, first, count: 0, worst: [] }
      const worst = [...fold.worst, ...rows.slice(0, GROUPS_NAMED_MAX + 1).map(({ groupId }) => groupId)].slice(
        0,
        GROUPS_NAMED_MAX + 1,
      )
      folds.set(name, { ...fold, count: fold.count + rows.length, worst })
    }
  }
  return [...folds].flatMap(([name, { key, first, count, worst }]) =>
    issuesIn(derivedOf(first))
      .filter((issue) => issue.key === key)
      .map((issue) => {
        const isPlain = takesWrites(first.kind) ? writers === 1 : issue.sentence.key.startsWith('groups.')
        return {
          ...issue,
          key: name,
          groups: { count, worst },
          sentence: isPlain ? issue.sentence : inGroups(first.kind, worst, count, issue.sentence),
        }
      }),
  )
}

/**
 * A member has the role that it has in its only group, or in the meta group. A member of many groups is a leader if it
 * leads any.
 */
function topologyOfAll(
  { cohorts }: Census,
  survey: Survey,
  totals: GroupTotals,
  derivedOf: (row: GroupRow) => Derived,
): ClusterDerivation['topology'] {
  const firsts = [...cohorts].flatMap(([{ leaderId }, [row]]) => (row === undefined ? [] : [{ row, leaderId }]))
  const withRole = (node: TopologyNode): TopologyNode => {
    const tally = totals.members.find(({ nodeId }) => nodeId === node.id)
    if (survey.byId.get(node.id)?.answering !== true) return node
    const row = firsts.find(
      (each) => (tally?.groups === 1 || each.row.kind === 'meta') && each.row.ids.includes(node.id),
    )?.row
    const own = row && nodesOf(derivedOf(row).survey).find(({ id }) => id === node.id)
    if (own !== undefined && typeof own.role === 'string') return own
    return {
      ...node,
      role: tally === undefined ? 'observer' : tally.leads > 0 ? 'leader' : 'follower',
      fence: unknown('not-supported'),
    }
  }
  const { nodes, links } = topologyOf(survey)
  const flows = new Map(
    firsts.flatMap(({ row: { ids }, leaderId }) =>
      leaderId !== null && ids.includes(leaderId)
        ? ids.filter((id) => id !== leaderId).map((id) => [`${leaderId}>${id}`, assumedLink(leaderId, id)] as const)
        : [],
    ),
  )
  return {
    nodes: nodes.map(withRole),
    links:
      links.length > 0 ? links : [...flows].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, link]) => link),
  }
}

/** Writes stop only with a group that takes them. Whatever else is not as built puts the cluster at risk. */
function stateOfAll({ cohorts }: Census, members: Survey): MemberState {
  const all = [...cohorts].map(([{ state }, [row]]) => ({ state, writes: row !== undefined && takesWrites(row.kind) }))
  const writing = all.filter(({ writes }) => writes).map(({ state }) => state)
  if (writing.includes('no-quorum')) return 'no-quorum'
  const [worst] =
    writing.length > 0 || members.voices.some(({ answering }) => answering) ? writing : all.map(({ state }) => state)
  if (worst !== undefined && !writing.includes('quorate') && !writing.includes('at-risk')) return worst
  return all.every(({ state }) => state === 'quorate') && members.voters.every(({ answering }) => answering)
    ? 'quorate'
    : 'at-risk'
}

/** Adds what the table, the moves and the transactions say. `needWith` judges the issues of the whole cluster. */
function withShards(
  general: ClusterDerivation,
  census: Census,
  placement: Placement,
  survey: Survey,
  needWith: (issues: readonly HealthIssue[]) => Need,
): ClusterDerivation {
  const shards = shardsOf(census, placement, general.groups, general.atMs, survey.thresholds.staleAfterMs)
  const own = shardIssuesOf(
    shards,
    general.clusterId,
    survey.voices.filter(({ answering }) => !answering).map(({ id }) => id),
  )
  const issues = [...general.issues.map((issue) => ({ ...issue, sentence: inShardWords(issue.sentence) })), ...own]
  const isStarting = general.state !== 'no-quorum' && shards.groups.some(({ state }) => state === 'starting')
  return {
    ...general,
    shards,
    issues,
    need: needWith(issues),
    state: isStarting ? 'starting' : general.state,
    groups: general.groups.map(briefInShardWords),
    sentence: sentenceOfShards(shards, general.sentence, own),
  }
}

/**
 * A failover takes a quorum of the watchers. So beside the primary, only as many members may fail as the watchers can
 * lose.
 */
function watchersLimit({ cohorts }: Census): MarginLimit | null {
  const spare = [...cohorts].find(([, [row]]) => row?.kind === 'watchers')?.[0].margin.canLose ?? null
  if (spare === null) return null
  const canLose = Math.max(0, spare + 1)
  return { canLose, sentences: canLose === 0 ? [] : [sentence('margin.plain', { canLose })] }
}

export function deriveAll(census: Census, asOfMs: number, thresholds: Thresholds, earlier: Earlier): ClusterDerivation {
  const { moment, ranked } = census
  const derived = new Map<GroupRow, Derived>()
  const derivedOf = (row: GroupRow): Derived =>
    present(
      derived.get(row) ?? derived.set(row, deriveRow(row, moment, asOfMs, thresholds, earlier)).get(row),
      'it was just set',
    )
  const groups = ranked
    .slice(0, GROUPS_SHOWN_MAX)
    .map(({ row, verdict }) => briefOf(row.groupId, derivedOf(row), verdict.need))
  const writing = ranked.filter(({ row }) => takesWrites(row.kind))
  const { row, verdict } = present(writing[0] ?? ranked[0], 'a census has a group')
  const [worst, totals, survey] = [
    limitedTo(derivedOf(row), watchersLimit(census)),
    totalsOf(census),
    surveyOf(membersOf(census), asOfMs, thresholds),
  ]
  const topology = topologyOfAll(census, survey, totals, derivedOf)
  const found = withoutExplained(
    [
      ...foldedIssues(census, derivedOf, writing.length),
      ...issuesOf({ ...worst.group, survey, links: topology.links }, 'members'),
      ...vitalIssuesOf(survey, earlier.vitals),
    ],
    thresholds,
  )
  const verdicts = [...census.cohorts].flatMap(([each, [first]]) =>
    writing.length === 0 || (first !== undefined && takesWrites(first.kind)) ? [each] : [],
  )
  const issues = withRefusals(found, verdicts)
  const state = stateOfAll(census, survey)
  const whole = withWrites(
    { ...worst, earlier: { ...worst.earlier, strainedSinceMs: earlier.strainedSinceMs } },
    found,
    writesOfAll(verdicts.map(({ writes }) => writes)),
  )
  const needWith = (all: readonly HealthIssue[]): Need => {
    const need = needIn(whole, all)
    return need === 'well' && state === 'at-risk' ? 'watch' : need
  }
  // The group that needs an operator most may not be the one with the smallest margin.
  const canLose =
    whole.group.margin.canLose &&
    Math.min(whole.group.margin.canLose, ...verdicts.map(({ margin }) => margin.canLose ?? Infinity))
  const findings = findingsOf(whole, issues)
  const general = {
    clusterId: moment.clusterId,
    atMs: asOfMs,
    ...inFull(whole),
    margin: { ...whole.group.margin, canLose },
    groupId: row.groupId,
    state,
    need: needWith(issues),
    sentence: withNotes(
      sentenceOfAll(census, findings, briefOf(row.groupId, worst, verdict.need), survey),
      findings,
      survey,
    ),
    topology,
    issues,
    groups,
    totals,
  }
  return census.placement === null ? general : withShards(general, census, census.placement, survey, needWith)
}
