/** Shared by the consistency checkers: their report, and a view of a history as reads and writes. */
import type { History, Operation } from '../history'
import { canonical, isList, type Value } from '../values'

/** From the strongest to the weakest; the session guarantees follow from causal consistency, and none from another. */
export const CONSISTENCY_CHECKS = [
  'sequential',
  'causal-convergence',
  'causal',
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
  'eventual-convergence',
] as const
export type WeakerName = (typeof CONSISTENCY_CHECKS)[number]
export type ConsistencyName = WeakerName | 'linearizable' | 'constant-sum'

export interface ConsistencyReport {
  readonly check: ConsistencyName
  readonly verdict: 'ok' | 'violated' | 'inconclusive'
  /** The explanation; null if the verdict is ok. */
  readonly sentence: string | null
  /** The operations that show a violation, in the order of their invocations. */
  readonly evidence: readonly Operation[]
}

export const satisfied = (check: ConsistencyName): ConsistencyReport => ({
  check,
  verdict: 'ok',
  sentence: null,
  evidence: [],
})
export const inconclusive = (check: ConsistencyName, sentence: string): ConsistencyReport => ({
  check,
  verdict: 'inconclusive',
  sentence,
  evidence: [],
})
export const violated = (
  check: ConsistencyName,
  sentence: string,
  evidence: readonly Operation[],
): ConsistencyReport => ({
  check,
  verdict: 'violated',
  sentence,
  evidence: [...new Set(evidence)].sort((a, b) => a.index - b.index),
})

/** An operation on one key, as the checks see it; a cas both reads and writes. */
export interface Access {
  readonly operation: Operation
  readonly key: string
  /** The canonical text of the value read; undefined if nothing was read, or the value is unknown. */
  readonly read: string | undefined
  readonly written: string | undefined
}

/** The value of a key that nobody wrote to. */
export const INITIAL = 'null'
const READS = ['read', 'get']
const WRITES = ['write', 'put']

/** Returns null if the history has operations other than reads and writes of whole values. */
export function accessesOf({ operations }: History): readonly Access[] | null {
  const accesses: Access[] = []
  const text = (value: Value): string => (value === '' ? INITIAL : canonical(value))
  for (const operation of operations) {
    const { f, input, output, outcome } = operation
    if (outcome === 'fail') continue
    const base = { operation, key: canonical(operation.key), read: undefined, written: undefined }
    if (READS.includes(f)) {
      if (outcome === 'ok') accesses.push({ ...base, read: text(output) })
    } else if (WRITES.includes(f))
      accesses.push({ ...base, written: text(input === null && outcome === 'ok' ? output : input) })
    else if (f === 'cas' && isList(input))
      accesses.push({
        ...base,
        read: outcome === 'ok' ? text(input[0] ?? null) : undefined,
        written: text(input[1] ?? null),
      })
    else return null
  }
  return accesses
}

/** Indexes writes by key and value, to recover the reads-from relation. */
export class Writers {
  readonly #all = new Map<string, Access[]>()

  constructor(accesses: readonly Access[]) {
    for (const access of accesses) {
      if (access.written === undefined) continue
      const name = `${access.key} ${access.written}`
      const known = this.#all.get(name)
      if (known === undefined) this.#all.set(name, [access])
      else known.push(access)
    }
  }

  /** Returns all writes of the value that the access read. The initial value has none, unless it was also written. */
  of({ key, read }: Access): readonly Access[] {
    return read === undefined ? [] : (this.#all.get(`${key} ${read}`) ?? [])
  }

  /** Returns the write that the access read from; undefined for the initial value, or if there is no unique writer. */
  sourceOf(access: Access): Access | undefined {
    const all = this.of(access)
    return all.length === 1 && access.read !== INITIAL ? all[0] : undefined
  }

  /** A write that a read could not identify: its value is written twice, or equals the initial value. */
  get ambiguous(): Access | undefined {
    for (const writers of this.#all.values())
      if (writers.length > 1 || writers[0]?.written === INITIAL) return writers[0]
    return undefined
  }
}
