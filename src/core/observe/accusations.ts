/**
 * Accusations of protocol violations between members. None is taken as true: if one member accuses another, one of the
 * two is faulty, either for the violation or for inventing it. All accusations together give a lower bound on the
 * number of faulty members.
 */
import { textOf, type Text } from '../base'
import type { GroupState } from './group-state'

export interface Accusation {
  readonly by: string
  readonly about: string
  /** The alleged violation. */
  readonly text: Text
  /** True if anyone with the keys can verify it. */
  readonly isProven: boolean
}

/** The code of the alarm by which a member accuses another. */
export const MISBEHAVIOUR = 'misbehaviour'
/** With more accusers and accused than this, the search is skipped. At least one of them is still faulty. */
const SEARCHED_MAX = 16

export function accusationsOf(groupState: GroupState): readonly Accusation[] {
  return groupState.memberStates.flatMap((member) =>
    (member.answering ? (member.observation?.alarms ?? []) : []).flatMap(({ code, about, proof, ...alarm }) =>
      code === MISBEHAVIOUR && about !== undefined && about !== member.id
        ? [{ by: member.id, about, text: textOf(alarm, 'text'), isProven: proof !== undefined }]
        : [],
    ),
  )
}

/**
 * Returns a lower bound on the faulty members in `among`: the proven ones, plus the smallest set that contains the
 * accuser or the accused of each accusation between two others. An accusation that involves a member outside `among`
 * may be explained by that member.
 */
export function faultyAtLeast(accusations: readonly Accusation[], among: ReadonlySet<string>): number {
  const proven = new Set(accusations.flatMap(({ about, isProven }) => (isProven && among.has(about) ? [about] : [])))
  // An accusation by or against a proven faulty member implies no further faulty member.
  const inside = accusations.filter(
    ({ by, about }) => among.has(by) && among.has(about) && !proven.has(by) && !proven.has(about),
  )
  return proven.size + minimumVertexCover(inside)
}

function minimumVertexCover(inside: readonly Accusation[]): number {
  const ids = [...new Set(inside.flatMap(({ by, about }) => [by, about]))]
  if (ids.length === 0) return 0
  if (ids.length > SEARCHED_MAX) return 1
  const edges = inside.map(({ by, about }) => (1 << ids.indexOf(by)) | (1 << ids.indexOf(about)))
  let least = ids.length
  for (let set = 1; set < 1 << ids.length; set += 1) {
    const size = countBits(set)
    if (size < least && edges.every((edge) => (edge & set) !== 0)) least = size
  }
  return least
}

function countBits(set: number): number {
  let count = 0
  for (let rest = set; rest !== 0; rest &= rest - 1) count += 1
  return count
}
