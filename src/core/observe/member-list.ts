/**
 * Interns member lists. Each member repeats the whole list, so equal lists share one object and a long list is
 * processed once.
 */
import type { ReportedMember } from '../observation'

export interface MemberList {
  readonly members: readonly ReportedMember[]
  readonly ids: ReadonlySet<string>
}

/**
 * How many distinct lists a new one is compared with. More than two (before and after a membership change) are rare.
 */
const COMPARED_MAX = 4

export const isSameMemberList = (left: readonly ReportedMember[], right: readonly ReportedMember[]): boolean =>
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

/** Returns a function that finds the shared object for a list. */
export function createMemberListInterner(): (members: readonly ReportedMember[]) => MemberList {
  const known = new Map<readonly ReportedMember[], MemberList>()
  const different: MemberList[] = []
  return (members) => {
    const before = known.get(members) ?? different.find((each) => isSameMemberList(each.members, members))
    const list = before ?? { members, ids: new Set(members.map(({ id }) => id)) }
    if (before === undefined && different.length < COMPARED_MAX) different.push(list)
    known.set(members, list)
    return list
  }
}
