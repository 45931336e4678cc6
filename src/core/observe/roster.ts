/**
 * Lists of members. Each member repeats the whole list, so equal lists share one roster, and a long list is read once.
 */
import type { MemberClaim } from '../observation'

export interface Roster {
  readonly members: readonly MemberClaim[]
  readonly ids: ReadonlySet<string>
}

/**
 * How many different lists are compared with a new one. More than two are rare: before a change of the members, and
 * after it.
 */
const COMPARED_MAX = 4

export const isSameList = (left: readonly MemberClaim[], right: readonly MemberClaim[]): boolean =>
  left.length === right.length &&
  left.every((each, i) => {
    const other = right[i]
    return (
      each.id === other?.id &&
      each.voter === other.voter &&
      each.half === other.half &&
      each.name === other.name &&
      each.address === other.address &&
      each.witness === other.witness
    )
  })

/** Returns the function that finds the roster of a list. */
export function rosterFinder(): (members: readonly MemberClaim[]) => Roster {
  const known = new Map<readonly MemberClaim[], Roster>()
  const different: Roster[] = []
  return (members) => {
    const before = known.get(members) ?? different.find((each) => isSameList(each.members, members))
    const roster = before ?? { members, ids: new Set(members.map(({ id }) => id)) }
    if (before === undefined && different.length < COMPARED_MAX) different.push(roster)
    known.set(members, roster)
    return roster
  }
}
