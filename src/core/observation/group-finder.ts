import type { GroupObservation } from './observation'

/** Finds a few groups among a member's thousands, poll after poll, without looking up each report again. */
export class GroupFinder {
  #groups: readonly GroupObservation[] = []
  #ids: readonly string[] = []
  #places: readonly number[] = []

  /** Returns the wanted groups that exist, each with its index, in order. */
  find(
    groups: readonly GroupObservation[],
    wanted: ReadonlySet<string> | ReadonlyMap<string, unknown>,
  ): [number, GroupObservation][] {
    const before = this.#groups
    const isSame =
      wanted.size === this.#ids.length &&
      groups.length === before.length &&
      this.#ids.every((id) => wanted.has(id)) &&
      groups.every((group, at) => group === before[at] || group.groupId === before[at]?.groupId)
    this.#groups = groups
    if (!isSame) {
      this.#ids = [...wanted.keys()]
      this.#places = groups.map(({ groupId }, at) => (wanted.has(groupId) ? at : -1)).filter((at) => at >= 0)
    }
    return this.#places.map((at) => [at, groups[at] as GroupObservation])
  }
}
