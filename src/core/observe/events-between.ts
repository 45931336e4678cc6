/** Detects the events between two moments of a cluster. A change in many groups at the same time is one event. */
import { isUnknown, type ClusterMoment } from '../observation'
import { groupRankingOf } from './group-ranking'
import { stateOfRow, INITIAL_DERIVATION_STATE, type DerivationState } from './derivation-state'
import { eventDraft, groupDrafts, memberDrafts, transitionOf, type EventDraft, type GroupTransition } from './events'
import { isBeingCreatedOrDeleted, groupMomentOf, type GroupRanking, type GroupRow } from './group-table'
import { isWritableKind, withoutGroups } from './groups'
import { marginOf, quorumStateOf } from './margin'
import { GROUPS_NAMED_MAX, messageForGroups, message, controlGroupMessage } from './message-builders'
import { withShardTerms } from './shards/summary'
import { tableDrafts } from './shards/events'
import { nameOf } from './group-state'
import { DEFAULT_THRESHOLDS } from './thresholds'
import type { ClusterEvent, Thresholds } from './types'

/** The same change in more groups than this is aggregated into one event. */
const SEPARATE_EVENTS_MAX = 3
/** Watchers repeat the leader of the data group, which that group reports itself. */
const WATCHER_EVENT_KINDS: readonly EventDraft['kind'][] = [
  'quorum-lost',
  'quorum-regained',
  'member-added',
  'member-removed',
]

/** Without an epoch, only the leader's name shows that it is new. */
function leaderChangeWithoutEpoch({ before, after, prior }: GroupTransition): EventDraft[] {
  const { leaderTerm } = after
  if (
    typeof leaderTerm?.leaderId !== 'string' ||
    leaderTerm.denied ||
    !isUnknown(leaderTerm.fence) ||
    !before.memberStates.some(({ group }) => group !== null)
  )
    return []
  const isKnown = [before.leaderTerm?.leaderId, prior?.metricIssues.leaderId].includes(leaderTerm.leaderId)
  return isKnown
    ? []
    : [
        eventDraft(
          'leader-elected',
          'info',
          message(after.rule === 'primary' ? 'event.took-over' : 'event.leader-changed', {
            leader: nameOf(after, leaderTerm.leaderId),
          }),
          leaderTerm.leaderId,
        ),
      ]
}

/** A primary whose epoch is known only after its promotion is reported once, by `leaderChangeWithoutEpoch`. */
const isElectionWithoutEpoch = ({ before, after }: GroupTransition, { kind, nodeId }: EventDraft): boolean =>
  kind === 'leader-elected' &&
  [before, after].some(
    ({ rule, leaderTerm }) =>
      rule === 'primary' && leaderTerm !== null && leaderTerm.leaderId === nodeId && isUnknown(leaderTerm.fence),
  )

function draftsOfRow({ kind }: GroupRow, pair: GroupTransition): EventDraft[] {
  const ofGroup = groupDrafts(pair).filter((each) => !isElectionWithoutEpoch(pair, each))
  const drafts = [...memberDrafts(pair, 'group'), ...ofGroup, ...leaderChangeWithoutEpoch(pair)].filter(
    (each) => kind !== 'watchers' || WATCHER_EVENT_KINDS.includes(each.kind),
  )
  return drafts.map((each) =>
    isWritableKind(kind) || each.kind !== 'quorum-lost'
      ? each
      : {
          ...each,
          sentence: controlGroupMessage(kind, marginOf(pair.after, quorumStateOf(pair.after, { everLed: true }))),
        },
  )
}

/**
 * Returns the changed groups, bucketed by the kind of change. A group created or deleted between the two moments has
 * nothing to be compared with.
 */
function changesBetween(before: GroupRanking, after: GroupRanking): GroupRow[][] {
  const isSameContext = before.context === after.context
  if (isSameContext && before.table.layout === after.table.layout) return []
  const numbers = new Map([...before.verdicts.keys(), ...after.verdicts.keys()].map((shape, at) => [shape, at]))
  const changes = new Map<string, GroupRow[]>()
  for (const { row } of after.ranked) {
    const was = before.table.rows.get(row.groupId)
    if (
      was === undefined ||
      (isBeingCreatedOrDeleted(was, before.moment.atMs) && !before.verdicts.has(was.shape)) ||
      (row.isOfShards && !before.named.some((each) => each.row === was)) ||
      (isSameContext && was.shape === row.shape && was.epochs === row.epochs)
    )
      continue
    const key = `${numbers.get(was.shape)} ${numbers.get(row.shape)} ${was.epochs === row.epochs}`
    if (changes.get(key)?.push(row) === undefined) changes.set(key, [row])
  }
  return [...changes.values()].flatMap((rows) =>
    rows.length > SEPARATE_EVENTS_MAX ? [rows] : rows.map((row) => [row]),
  )
}

function draftsOfGroups(
  before: GroupRanking,
  after: GroupRanking,
  thresholds: Thresholds,
  prior: DerivationState | null,
): EventDraft[] {
  const aggregates = new Map<string, { readonly draft: EventDraft; readonly rows: readonly GroupRow[] }[]>()
  for (const rows of changesBetween(before, after)) {
    const [row] = rows
    const was = row && before.table.rows.get(row.groupId)
    if (row === undefined || was === undefined) continue
    const pair = transitionOf(
      groupMomentOf(before.moment, was),
      groupMomentOf(after.moment, row),
      thresholds,
      prior && stateOfRow(prior, was, thresholds),
    )
    for (const event of draftsOfRow(row, pair)) {
      const key = [row.kind, event.sentence.key, event.nodeId].join()
      if (aggregates.get(key)?.push({ draft: event, rows }) === undefined) aggregates.set(key, [{ draft: event, rows }])
    }
  }
  const count = (similar: readonly { readonly rows: readonly GroupRow[] }[]): number =>
    similar.reduce((sum, { rows }) => sum + rows.length, 0)
  return [...aggregates.values()]
    .flatMap((similar) => (count(similar) > SEPARATE_EVENTS_MAX ? [similar] : similar.map((each) => [each])))
    .flatMap((similar) => {
      const named = similar.flatMap(({ rows }) => rows.slice(0, GROUPS_NAMED_MAX + 1))
      return similar.slice(0, 1).map(({ draft: event }) => ({
        ...event,
        sentence: messageForGroups(
          named[0]?.kind ?? 'data',
          named.map(({ groupId }) => groupId),
          count(similar),
          event.sentence,
        ),
      }))
    })
}

/**
 * Returns the changes between two moments, in reading order. The first moment (`previous` null) has none. `earlier` is
 * the state before `next`, and distinguishes a returning member from one that responds for the first time. Without it,
 * every member counts as returning.
 */
export function eventsBetween(
  previous: ClusterMoment | null,
  next: ClusterMoment,
  thresholds: Thresholds = DEFAULT_THRESHOLDS,
  prior: DerivationState | null = null,
): ClusterEvent[] {
  if (previous === null) return []
  const known = prior ?? INITIAL_DERIVATION_STATE
  const before =
    known.ranking?.moment.observations === previous.observations
      ? known.ranking
      : groupRankingOf(previous, thresholds, known)
  const after = groupRankingOf(next, thresholds, known.ranking === null ? { ...known, ranking: before } : known)
  const isSingleGroup = before === null && after === null
  const whole = isSingleGroup
    ? transitionOf(previous, next, thresholds, prior)
    : transitionOf(withoutGroups(previous), withoutGroups(next), thresholds, prior)
  const drafts = isSingleGroup
    ? [...memberDrafts(whole, 'both'), ...groupDrafts(whole)]
    : [...memberDrafts(whole, 'members'), ...(before && after ? draftsOfGroups(before, after, thresholds, prior) : [])]
  const event = after?.placement
    ? [
        ...drafts.map((each) => ({ ...each, sentence: withShardTerms(each.sentence) })),
        ...tableDrafts(before?.placement?.table, after.placement.table),
      ]
    : drafts
  return event.map((each) => ({ atMs: next.atMs, clusterId: next.clusterId, ...each }))
}
