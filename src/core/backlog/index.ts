/**
 * Decides which waiting work starts next. The items of one lane run in order, one at a time; lanes run in parallel, up
 * to a limit for each owner and one overall.
 */
import { backoff } from '../base'

export interface BacklogItem {
  readonly owner: string
  readonly lane: string
  /** It does not start earlier, and blocks its lane until then. */
  dueMs: number
}

export interface BacklogLimits<Item> {
  readonly overall: number
  /** 0 holds all work of the owner. */
  readonly of: (owner: string) => number
  /** False holds the item, and with it its lane. */
  readonly isReady?: (item: Item) => boolean
}

interface Work<Item> {
  /** In the order of their turns. None is empty. */
  readonly lanes: Map<string, Item[]>
  readonly running: Map<string, Item>
}

export class Backlog<Item extends BacklogItem> {
  readonly #owners = new Map<string, Work<Item>>()

  /** `isFirst` puts it at the front of its lane, as for a retry. */
  add(item: Item, isFirst = false): void {
    const { lanes } = this.#of(item.owner)
    const lane = lanes.get(item.lane) ?? []
    lane[isFirst ? 'unshift' : 'push'](item)
    lanes.set(item.lane, lane)
  }

  /** Removes the waiting items of an owner that match, and returns them. */
  remove(owner: string, matches: (item: Item) => boolean): Item[] {
    const { lanes } = this.#of(owner)
    const removed = [...lanes.values()].flatMap((lane) => lane.filter(matches))
    for (const name of new Set(removed.map(({ lane }) => lane))) {
      const rest = lanes.get(name)?.filter((item) => !matches(item)) ?? []
      if (rest.length === 0) lanes.delete(name)
      else lanes.set(name, rest)
    }
    return removed
  }

  /** Marks the next item as running, and returns it. The owner with the fewest running items comes first. */
  take(nowMs: number, { overall, of, isReady = () => true }: BacklogLimits<Item>): Item | null {
    if (this.running().length >= overall) return null
    for (const [owner, work] of [...this.#owners].sort(([, a], [, b]) => a.running.size - b.running.size)) {
      if (work.running.size >= of(owner)) continue
      for (const [name, lane] of work.lanes) {
        const [item] = lane
        if (item === undefined || work.running.has(name) || item.dueMs > nowMs || !isReady(item)) continue
        // Lane and owner go to the end of the line, so that a long backlog starves no other.
        work.lanes.delete(name)
        lane.shift()
        if (lane.length > 0) work.lanes.set(name, lane)
        this.#owners.delete(owner)
        this.#owners.set(owner, work)
        work.running.set(name, item)
        return item
      }
    }
    return null
  }

  /** Marks an item as running, regardless of the limits and of what waits. Returns false if its lane is busy. */
  claim(item: Item): boolean {
    const { running } = this.#of(item.owner)
    if (running.has(item.lane)) return false
    running.set(item.lane, item)
    return true
  }

  release({ owner, lane }: Item): void {
    this.#of(owner).running.delete(lane)
  }

  running(owner?: string): Item[] {
    const works = owner === undefined ? [...this.#owners.values()] : [this.#of(owner)]
    return works.flatMap(({ running }) => [...running.values()])
  }

  waiting(owner: string): number {
    let count = 0
    for (const lane of this.#of(owner).lanes.values()) count += lane.length
    return count
  }

  /** The earliest time after `nowMs` at which the head of a lane is due; Infinity if there is none. */
  nextDueMs(nowMs: number): number {
    let dueMs = Infinity
    for (const { lanes } of this.#owners.values())
      for (const [head] of lanes.values()) if (head && head.dueMs > nowMs) dueMs = Math.min(dueMs, head.dueMs)
    return dueMs
  }

  #of(owner: string): Work<Item> {
    const work = this.#owners.get(owner) ?? { lanes: new Map(), running: new Map() }
    this.#owners.set(owner, work)
    return work
  }
}

const BACKOFF_MS = { first: 1_000, max: 300_000 }

/** The wait before the next attempt, after this many failures. */
export const backoffMs = (failures: number): number => backoff(BACKOFF_MS.first, failures - 1, BACKOFF_MS.max)
