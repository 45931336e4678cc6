/**
 * The causal (happens-before) order of a history, as vector clocks: the transitive closure of program order and
 * reads-from. A read whose writer cannot be identified adds no edge.
 *
 * An `Access` is an operation with the value that it `read` or has `written` (undefined if none). `Writers` finds the
 * write that a read saw.
 */
import type { ProcessId } from '../history'
import type { Access, Writers } from './report'

/** The limit on operations × processes, since each operation has a vector clock. */
const CLOCKS_MAX = 64_000_000
export const TOO_LARGE = 'The history is too large: it has too many operations of too many processes.'

/** Returns the accesses known to have taken effect. One of unknown outcome counts only if its value was read. */
export function effectiveAccesses(accesses: readonly Access[], writers: Writers): readonly Access[] {
  const read = new Set(accesses.map((access) => writers.sourceOf(access)))
  return accesses.filter((access) => access.operation.outcome === 'ok' || read.has(access))
}

/** Null if the history is too large. */
export function causalPastOf(effective: readonly Access[], writers: Writers): CausalPast | null {
  const lanes = new Set(
    effective.map((access) => (access.operation.outcome === 'ok' ? access.operation.process : access)),
  ).size
  return effective.length * lanes > CLOCKS_MAX ? null : new CausalPast(effective, writers)
}

/**
 * A totally ordered sequence with its own clock component: the completed operations of a process, or a single operation
 * of unknown outcome, which may take effect at any time after its predecessors.
 */
interface Lane {
  readonly number: number
  readonly accesses: Access[]
  /** By key, the indexes of its writes in `accesses`. */
  readonly writes: Map<string, number[]>
  /** For an operation of unknown outcome: the preceding operation of its process. */
  readonly predecessor: Access | undefined
}

/** For each operation, how many operations of each lane are in its causal past, itself included. */
export class CausalPast {
  readonly #lanes = new Map<ProcessId | Access, Lane>()
  readonly #positions = new Map<Access, { readonly lane: number; readonly at: number }>()
  readonly #clocks = new Map<Access, Int32Array>()
  readonly #writers: Writers
  readonly #byNumber: readonly Lane[]
  /** A read that a causal cycle leaves without a clock; null if the order is acyclic. */
  readonly cycle: Access | null

  constructor(accesses: readonly Access[], writers: Writers) {
    this.#writers = writers
    for (const access of accesses) {
      const { process, outcome } = access.operation
      const name = outcome === 'ok' ? process : access
      const predecessor = outcome === 'ok' ? undefined : this.#lanes.get(process)?.accesses.at(-1)
      const lane = this.#lanes.get(name) ?? {
        number: this.#lanes.size,
        accesses: [],
        writes: new Map<string, number[]>(),
        predecessor,
      }
      this.#lanes.set(name, lane)
      this.#positions.set(access, { lane: lane.number, at: lane.accesses.length })
      lane.accesses.push(access)
      if (access.written === undefined) continue
      const writes = lane.writes.get(access.key)
      if (writes === undefined) lane.writes.set(access.key, [lane.accesses.length - 1])
      else writes.push(lane.accesses.length - 1)
    }
    this.#byNumber = [...this.#lanes.values()]
    this.cycle = this.#assignClocks()
  }

  /** Assigns clocks in topological order: a lane advances until it reads from a write that has no clock yet. */
  #assignClocks(): Access | null {
    const lanes = this.#byNumber
    const next = lanes.map(() => 0)
    const waiting = new Map<Access, number[]>()
    const ready = lanes.map((_, i) => i)
    for (let number = ready.pop(); number !== undefined; number = ready.pop()) {
      const { accesses, predecessor } = lanes[number] as Lane
      for (
        let access = accesses[next[number] as number];
        access !== undefined;
        access = accesses[next[number] as number]
      ) {
        const source = [this.#writers.sourceOf(access), predecessor].find(
          (each) => each !== undefined && each !== access && !this.#clocks.has(each),
        )
        if (source !== undefined) {
          waiting.set(source, [...(waiting.get(source) ?? []), number])
          break
        }
        this.#clocks.set(access, this.#clockOf(access, lanes[number] as Lane, next[number] as number, lanes.length))
        next[number] = (next[number] as number) + 1
        ready.push(...(waiting.get(access) ?? []))
        waiting.delete(access)
      }
    }
    return (
      lanes
        .flatMap(({ accesses }, i) => accesses.slice(next[i] as number, (next[i] as number) + 1))
        .find((each) => each.read !== undefined) ?? null
    )
  }

  #clockOf(access: Access, { accesses, predecessor, number }: Lane, at: number, size: number): Int32Array {
    const before = at === 0 ? predecessor : accesses[at - 1]
    const clock = before === undefined ? new Int32Array(size) : (this.#clocks.get(before) as Int32Array).slice()
    const source = this.#writers.sourceOf(access)
    const sourceClock = source === undefined ? undefined : this.#clocks.get(source)
    if (sourceClock !== undefined)
      for (let i = 0; i < size; i++) clock[i] = Math.max(clock[i] as number, sourceClock[i] as number)
    clock[number] = at + 1
    return clock
  }

  /**
   * Whether `earlier` is in the causal past of `later`. False if `later` is on or after a cycle, and so has no clock.
   */
  isBefore(earlier: Access, later: Access): boolean {
    const position = this.#positions.get(earlier)
    return earlier !== later && position !== undefined && (this.#clocks.get(later)?.[position.lane] ?? 0) > position.at
  }

  /**
   * Returns a causal chain from `from` to `to`: both ends, and the operations at which it crosses between processes.
   */
  chain(from: Access, to: Access): Access[] {
    const later = new Map<Access, { readonly access: Access; readonly isProgramOrder: boolean } | null>([[to, null]])
    for (const access of later.keys()) {
      if (access === from) break
      const before = this.#previousInProcess(access)
      if (before !== undefined && !later.has(before)) later.set(before, { access, isProgramOrder: true })
      const source = this.#writers.sourceOf(access)
      if (source !== undefined && !later.has(source)) later.set(source, { access, isProgramOrder: false })
    }
    const chain = [from]
    for (let step = later.get(from); step !== undefined && step !== null; step = later.get(step.access)) {
      const next = later.get(step.access)
      if (!step.isProgramOrder || next?.isProgramOrder !== true) chain.push(step.access)
    }
    return chain
  }

  #previousInProcess(access: Access): Access | undefined {
    const { lane, at } = this.#positions.get(access) as { lane: number; at: number }
    const { accesses, predecessor } = this.#byNumber[lane] as Lane
    return at === 0 ? predecessor : accesses[at - 1]
  }

  /** The direct predecessors: the previous operation of the process, and the write that it read. */
  causesOf(access: Access): Access[] {
    return [this.#previousInProcess(access), this.#writers.sourceOf(access)].filter((each) => each !== undefined)
  }

  /** Returns each process's last write to the key in the causal past of a read. */
  latestWrites(access: Access): Access[] {
    const clock = this.#clocks.get(access) as Int32Array
    const found: Access[] = []
    for (const { number, accesses, writes } of this.#byNumber) {
      const indexes = writes.get(access.key)
      const last = indexes && lastBelow(indexes, clock[number] as number, accesses, access)
      if (last !== undefined) found.push(last)
    }
    return found
  }

  /** Returns a write in the read's causal past that has overwritten the value read; null if there is none. */
  overwriterOf(access: Access): Access | null {
    const source = this.#writers.sourceOf(access)
    return this.latestWrites(access).find((last) => source === undefined || this.isBefore(source, last)) ?? null
  }
}

/** The last write among `indexes` below `limit`, other than `self`. */
function lastBelow(
  indexes: readonly number[],
  limit: number,
  accesses: readonly Access[],
  self: Access,
): Access | undefined {
  let low = 0
  let high = indexes.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((indexes[middle] as number) < limit) low = middle + 1
    else high = middle
  }
  const last = accesses[indexes[low - 1] ?? -1]
  return last === self ? accesses[indexes[low - 2] ?? -1] : last
}
