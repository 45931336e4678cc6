/**
 * How the words of a member with many groups are recorded. Of every group the history keeps role, leader, fence and
 * members; figures only of a few. Figures of thousands of groups change with every answer, and would fill any disk.
 */
import { GROUPS_RECORDED_WHOLE_MAX } from '../../../contract/history'
import { isUnknown, type GroupObservation, type NodeObservation } from '../../../core/observation'
import { isAlike, outliner, wordsOfOutline, type ClusterDerivation } from '../../../core/observe'

/**
 * By outline, then by shelf, then by the key of a group: the value of its fence. A change copies one shelf, not all
 * groups.
 */
type Crowd = Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, string>>>>>>

/**
 * With a crowd, `groups` holds only the words whose figures are kept. A sharded cluster has a few dozen groups at most,
 * and keeps all.
 */
export type Recorded = NodeObservation & { readonly crowd?: Crowd }

const SHELVES = 16

function shelfOf(groupId: string): number {
  let sum = 0
  for (let at = 0; at < groupId.length; at += 1) sum += groupId.charCodeAt(at)
  return sum % SHELVES
}

/** The first sign keeps names such as `__proto__` and `$bigint` from meaning anything. */
const keyOf = (groupId: string): string => `:${groupId}`

function crowdOf(words: readonly GroupObservation[]): Crowd {
  const crowd: Record<string, Record<string, Record<string, string>>> = {}
  const outlineOf = outliner()
  for (const word of words)
    ((crowd[outlineOf(word)] ??= {})[shelfOf(word.groupId)] ??= {})[keyOf(word.groupId)] = isUnknown(word.fence)
      ? '0'
      : String(word.fence.value)
  return crowd
}

/** The groups whose figures are kept: the first few, and those of the worst that are not well. */
export const groupsWithFigures = ({ groups }: ClusterDerivation): ReadonlySet<string> =>
  new Set(
    groups.flatMap(({ groupId, need }, at) => (at < GROUPS_RECORDED_WHOLE_MAX || need !== 'well' ? [groupId] : [])),
  )

/** Folds the observations of the members of one cluster. */
export class Crowds {
  private readonly last = new Map<string, { readonly words: readonly GroupObservation[]; readonly crowd: Crowd }>()

  fold(observation: NodeObservation, withFigures: ReadonlySet<string>): Recorded {
    const { nodeId, groups: words } = observation
    const before = this.last.get(nodeId)
    this.last.delete(nodeId)
    if (words.length <= GROUPS_RECORDED_WHOLE_MAX) return observation
    const isAsBefore = (word: GroupObservation, was: GroupObservation | undefined): boolean =>
      word.groupId === was?.groupId && isAlike(was, word)
    const crowd =
      before?.words.length === words.length && words.every((word, at) => isAsBefore(word, before.words[at]))
        ? before.crowd
        : crowdOf(words)
    this.last.set(nodeId, { words, crowd })
    return {
      ...observation,
      groups: words.filter(
        ({ groupId, shard, placement }) => withFigures.has(groupId) || shard !== undefined || placement !== undefined,
      ),
      crowd,
    }
  }
}

/** With a word on every group. */
export function unfolded({ crowd, ...observation }: Recorded): NodeObservation {
  if (crowd === undefined) return observation
  const kept = new Map(observation.groups.map((word) => [keyOf(word.groupId), word]))
  const groups = Object.entries(crowd).flatMap(([outline, shelves]) => {
    const wordOf = wordsOfOutline(outline)
    return Object.values(shelves).flatMap((shelf) =>
      Object.entries(shelf).map(([key, fence]) => kept.get(key) ?? wordOf(key.slice(1), BigInt(fence))),
    )
  })
  return { ...observation, groups }
}

function wordIn(crowd: Crowd, groupId: string): GroupObservation[] {
  return Object.entries(crowd).flatMap(([outline, shelves]) => {
    const fence = shelves[shelfOf(groupId)]?.[keyOf(groupId)]
    return fence === undefined ? [] : [wordsOfOutline(outline)(groupId, BigInt(fence))]
  })
}

/** Small enough for a message: with the word on one group only, or without `groupId` with none of a crowd. */
export function narrowed(recorded: Recorded, groupId: string | undefined): NodeObservation {
  if (recorded.crowd === undefined && groupId === undefined) return recorded
  const { crowd, ...observation } = recorded
  if (groupId === undefined) return { ...observation, groups: [], hasMoreGroups: true }
  const kept = observation.groups.filter((word) => word.groupId === groupId)
  return { ...observation, groups: kept.length > 0 || crowd === undefined ? kept : wordIn(crowd, groupId) }
}
