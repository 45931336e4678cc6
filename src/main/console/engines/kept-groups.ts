/**
 * The groups of one member from round to round. Derivation skips a group whose object it has seen, so an object is kept
 * while nothing in it changes.
 */
import type { GroupObservation, Ineligibility, MemberClaim } from '../../../core/observation'

/** `key` holds all that the group is made of, so that `make` is called only for news. */
export interface GroupDraft {
  readonly groupId: string
  readonly key: string
  readonly make: () => GroupObservation
}

/** Different lists of members that are remembered. */
const LISTS_MAX = 4_096

export class KeptGroups {
  readonly #lists = new Map<string, readonly MemberClaim[]>()
  readonly #ineligible = new Map<string, readonly Ineligibility[]>()
  #kept = new Map<string, { readonly key: string; readonly group: GroupObservation }>()
  #groups: readonly GroupObservation[] = []

  /** The very same list if no group has changed. */
  after(drafts: readonly GroupDraft[]): readonly GroupObservation[] {
    this.#kept = new Map(
      drafts.map(({ groupId, key, make }) => {
        const before = this.#kept.get(groupId)
        return [groupId, before?.key === key ? before : { key, group: make() }]
      }),
    )
    const groups = Array.from(this.#kept.values(), ({ group }) => group)
    if (groups.length !== this.#groups.length || groups.some((group, at) => group !== this.#groups[at]))
      this.#groups = groups
    return this.#groups
  }

  /** The field `ineligible`. Groups share equal lists, because derivation compares them by identity. */
  ineligible(list: readonly Ineligibility[]): Pick<GroupObservation, 'ineligible'> {
    if (list.length === 0) return {}
    const key = JSON.stringify(list)
    if (this.#ineligible.size >= LISTS_MAX) this.#ineligible.clear()
    const ineligible = this.#ineligible.get(key) ?? list
    this.#ineligible.set(key, ineligible)
    return { ineligible }
  }

  /** Voters in the order of their names. Groups with the same members share one list. */
  voters(names: readonly string[], idOf: (name: string) => string): readonly MemberClaim[] {
    const sorted = [...new Set(names)].sort()
    const key = sorted.join('\n')
    if (this.#lists.size >= LISTS_MAX) this.#lists.clear()
    const list = this.#lists.get(key) ?? sorted.map((name) => ({ id: idOf(name), name, address: '', voter: true }))
    this.#lists.set(key, list)
    return list
  }
}
