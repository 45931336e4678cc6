/**
 * Caches the groups of one member between polls. Derivation skips a group object that it has seen before, so unchanged
 * groups reuse their object.
 */
import type { GroupObservation, Ineligibility, ReportedMember } from '#core/observation'

/** `key` covers all inputs of the group, so `make` is called only when the group has changed. */
export interface GroupDraft {
  readonly groupId: string
  readonly key: string
  readonly make: () => GroupObservation
}

/** The maximum number of distinct member lists in the cache. */
const LISTS_MAX = 4_096

export class GroupCache {
  readonly #lists = new Map<string, readonly ReportedMember[]>()
  readonly #ineligible = new Map<string, readonly Ineligibility[]>()
  #cached = new Map<string, { readonly key: string; readonly group: GroupObservation }>()
  #groups: readonly GroupObservation[] = []

  /** Returns the same array as before if no group has changed. */
  update(drafts: readonly GroupDraft[]): readonly GroupObservation[] {
    this.#cached = new Map(
      drafts.map(({ groupId, key, make }) => {
        const before = this.#cached.get(groupId)
        return [groupId, before?.key === key ? before : { key, group: make() }]
      }),
    )
    const groups = Array.from(this.#cached.values(), ({ group }) => group)
    if (groups.length !== this.#groups.length || groups.some((group, at) => group !== this.#groups[at]))
      this.#groups = groups
    return this.#groups
  }

  /**
   * Returns the `ineligible` field. Equal lists are shared between groups, because derivation compares them by
   * identity.
   */
  ineligible(list: readonly Ineligibility[]): Pick<GroupObservation, 'ineligible'> {
    if (list.length === 0) return {}
    const key = JSON.stringify(list)
    if (this.#ineligible.size >= LISTS_MAX) this.#ineligible.clear()
    const ineligible = this.#ineligible.get(key) ?? list
    this.#ineligible.set(key, ineligible)
    return { ineligible }
  }

  /** Returns the voters sorted by name. Groups with the same members share one list. */
  voters(names: readonly string[], idOf: (name: string) => string): readonly ReportedMember[] {
    const sorted = [...new Set(names)].sort()
    const key = sorted.join('\n')
    if (this.#lists.size >= LISTS_MAX) this.#lists.clear()
    const list = this.#lists.get(key) ?? sorted.map((name) => ({ id: idOf(name), name, address: '', voter: true }))
    this.#lists.set(key, list)
    return list
  }
}
