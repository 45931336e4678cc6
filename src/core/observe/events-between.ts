/** The events between two moments of a cluster. What happens to many groups at once is one event. */
import { isUnknown, type ClusterMoment } from '../observation'
import { censusOf } from './census'
import { earlierOfRow, NOTHING_EARLIER, type Earlier } from './earlier'
import { draft, groupDrafts, memberDrafts, pairOf, type Draft, type Pair } from './events'
import { isInFlux, partOf, type Census, type GroupRow } from './group-table'
import { takesWrites, withoutGroups } from './groups'
import { marginOf, stateOf } from './margin'
import { GROUPS_NAMED_MAX, inGroups, sentence, servingInWords } from './sentence'
import { inShardWords } from './shards/answers'
import { tableDrafts } from './shards/events'
import { nameOf } from './survey'
import { DEFAULT_THRESHOLDS } from './thresholds'
import type { ClusterEvent, Thresholds } from './types'

/** The same change in more groups than this is folded into one event. */
const TOLD_APART_MAX = 3
/** Watchers repeat who leads the data, which the data tells itself. */
const OF_WATCHERS: readonly Draft['kind'][] = ['quorum-lost', 'quorum-regained', 'member-added', 'member-removed']

/** Without a fence, only its name tells that a leader is new. */
function unfencedLeader({ before, after, earlier }: Pair): Draft[] {
  const { reign } = after
  if (
    typeof reign?.leaderId !== 'string' ||
    reign.denied ||
    !isUnknown(reign.fence) ||
    !before.voices.some(({ group }) => group !== null)
  )
    return []
  const isKnown = [before.reign?.leaderId, earlier?.vitals.leaderId].includes(reign.leaderId)
  return isKnown
    ? []
    : [
        draft(
          'leader-elected',
          'info',
          sentence(after.rule === 'primary' ? 'event.took-over' : 'event.leader-changed', {
            leader: nameOf(after, reign.leaderId),
          }),
          reign.leaderId,
        ),
      ]
}

/** A primary that learns its fence only after it has taken over is told of once, by `unfencedLeader`. */
const isOfUnfenced = ({ before, after }: Pair, { kind, nodeId }: Draft): boolean =>
  kind === 'leader-elected' &&
  [before, after].some(
    ({ rule, reign }) => rule === 'primary' && reign !== null && reign.leaderId === nodeId && isUnknown(reign.fence),
  )

function draftsOfRow({ kind }: GroupRow, pair: Pair): Draft[] {
  const ofGroup = groupDrafts(pair).filter((each) => !isOfUnfenced(pair, each))
  const drafts = [...memberDrafts(pair, 'group'), ...ofGroup, ...unfencedLeader(pair)].filter(
    (each) => kind !== 'watchers' || OF_WATCHERS.includes(each.kind),
  )
  return drafts.map((each) =>
    takesWrites(kind) || each.kind !== 'quorum-lost'
      ? each
      : { ...each, sentence: servingInWords(kind, marginOf(pair.after, stateOf(pair.after, { everLed: true }))) },
  )
}

/**
 * The groups that changed, by how they changed. A group that begins or ends between the two moments has nothing to be
 * compared with.
 */
function changesBetween(before: Census, after: Census): GroupRow[][] {
  const isSameContext = before.context === after.context
  if (isSameContext && before.table.rows === after.table.rows) return []
  const numbers = new Map([...before.verdicts.keys(), ...after.verdicts.keys()].map((shape, at) => [shape, at]))
  const changes = new Map<string, GroupRow[]>()
  for (const { row } of after.ranked) {
    const was = before.table.rows.get(row.groupId)
    if (
      was === undefined ||
      (isInFlux(was, before.moment.atMs) && !before.verdicts.has(was.shape)) ||
      (row.isOfShards && !before.named.some((each) => each.row === was)) ||
      (isSameContext && was.shape === row.shape && was.fences === row.fences)
    )
      continue
    const key = `${numbers.get(was.shape)} ${numbers.get(row.shape)} ${was.fences === row.fences}`
    if (changes.get(key)?.push(row) === undefined) changes.set(key, [row])
  }
  return [...changes.values()].flatMap((rows) => (rows.length > TOLD_APART_MAX ? [rows] : rows.map((row) => [row])))
}

function draftsOfGroups(before: Census, after: Census, thresholds: Thresholds, earlier: Earlier | null): Draft[] {
  const folds = new Map<string, { readonly told: Draft; readonly rows: readonly GroupRow[] }[]>()
  for (const rows of changesBetween(before, after)) {
    const [row] = rows
    const was = row && before.table.rows.get(row.groupId)
    if (row === undefined || was === undefined) continue
    const pair = pairOf(
      partOf(before.moment, was),
      partOf(after.moment, row),
      thresholds,
      earlier && earlierOfRow(earlier, was, thresholds),
    )
    for (const told of draftsOfRow(row, pair)) {
      const key = [row.kind, told.sentence.key, told.nodeId].join()
      if (folds.get(key)?.push({ told, rows }) === undefined) folds.set(key, [{ told, rows }])
    }
  }
  const count = (alike: readonly { readonly rows: readonly GroupRow[] }[]): number =>
    alike.reduce((sum, { rows }) => sum + rows.length, 0)
  return [...folds.values()]
    .flatMap((alike) => (count(alike) > TOLD_APART_MAX ? [alike] : alike.map((each) => [each])))
    .flatMap((alike) => {
      const named = alike.flatMap(({ rows }) => rows.slice(0, GROUPS_NAMED_MAX + 1))
      return alike.slice(0, 1).map(({ told }) => ({
        ...told,
        sentence: inGroups(
          named[0]?.kind ?? 'data',
          named.map(({ groupId }) => groupId),
          count(alike),
          told.sentence,
        ),
      }))
    })
}

/**
 * What changed between two moments, in the order in which it is best read. The first moment ever (`previous` null)
 * changes nothing. `earlier` is what came before `next`: it tells who is back from who answers for the first time.
 * Without it everybody is taken as back.
 */
export function eventsBetween(
  previous: ClusterMoment | null,
  next: ClusterMoment,
  thresholds: Thresholds = DEFAULT_THRESHOLDS,
  earlier: Earlier | null = null,
): ClusterEvent[] {
  if (previous === null) return []
  const known = earlier ?? NOTHING_EARLIER
  const before =
    known.census?.moment.observations === previous.observations ? known.census : censusOf(previous, thresholds, known)
  const after = censusOf(next, thresholds, known.census === null ? { ...known, census: before } : known)
  const isOne = before === null && after === null
  const whole = isOne
    ? pairOf(previous, next, thresholds, earlier)
    : pairOf(withoutGroups(previous), withoutGroups(next), thresholds, earlier)
  const drafts = isOne
    ? [...memberDrafts(whole, 'both'), ...groupDrafts(whole)]
    : [
        ...memberDrafts(whole, 'members'),
        ...(before && after ? draftsOfGroups(before, after, thresholds, earlier) : []),
      ]
  const told = after?.placement
    ? [
        ...drafts.map((each) => ({ ...each, sentence: inShardWords(each.sentence) })),
        ...tableDrafts(before?.placement?.table, after.placement.table),
      ]
    : drafts
  return told.map((each) => ({ atMs: next.atMs, clusterId: next.clusterId, ...each }))
}
