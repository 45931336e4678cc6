/**
 * Checks keys that retain concurrent values as siblings, as in Dynamo. A read returns a list of values, and a write's
 * input is `{value, replaces: [values]}`. Every acknowledged value must be in the final reads, unless a writer that had
 * seen it replaced it. An earlier read must reflect the writes that its consistency level requires.
 */
import type { History, Operation, ProcessId } from '../history'
import { describeOperation } from '../linearizability/describe'
import { canonical, fieldOf, isList, type Value } from '../values'
import { satisfied, inconclusive, violated, type ConsistencyName, type ConsistencyReport } from './report'

export const SIBLING_CHECKS = [
  'linearizable',
  'causal-convergence',
  'read-your-writes',
  'eventual-convergence',
] as const satisfies readonly ConsistencyName[]
export type SiblingCheck = (typeof SIBLING_CHECKS)[number]

/** How many of a process's latest writes to a key each of its reads is checked against. */
const OWN_WRITES_MAX = 16

/** A vector clock: for each process, the invocation position of its latest known write. */
type Past = ReadonlyMap<ProcessId, number>
interface Write {
  readonly operation: Operation
  readonly replaces: readonly Write[]
  readonly past: Past
}
/** The state of one process for one key. */
interface Reader {
  /** The acknowledged writes that it is not yet required to see: those of the key from index `next`, and `pending`. */
  next: number
  pending: readonly Write[]
  /** Its latest acknowledged writes. */
  ownWrites: readonly Write[]
  last: { readonly read: Operation; readonly visible: readonly Write[] } | null
}
interface Key {
  readonly writes: Map<string, Write>
  readonly acknowledged: Write[]
  readonly readers: Map<ProcessId, Reader>
  lastWriteAt: number
}
type Finding = readonly [sentence: string, evidence: readonly Operation[]]

const isRead = ({ f }: Operation): boolean => f === 'get' || f === 'read'
const listOf = (value: Value | undefined): readonly Value[] =>
  value === undefined || value === null ? [] : isList(value) ? value : [value]

export const hasSiblings = ({ operations }: History): boolean =>
  operations.some((each) => !isRead(each)) &&
  operations.every(
    (each) =>
      isRead(each) || (fieldOf(each.input, 'value') !== undefined && isList(fieldOf(each.input, 'replaces') ?? null)),
  )

/** Returns the writes that `visible` has transitively replaced, back to the oldest of `sought`. */
function replacedBy(visible: readonly Write[], sought: readonly Write[]): ReadonlySet<Write> {
  const oldest = sought.reduce((least, { operation }) => Math.min(least, operation.invoked), Infinity)
  const found = new Set(visible.flatMap(({ replaces }) => replaces))
  for (const { operation, replaces } of found)
    if (operation.invoked > oldest) for (const each of replaces) found.add(each)
  return found
}

/** Returns a required write that is neither visible nor replaced by a visible one. */
function findMissing(visible: readonly Write[], required: readonly Write[]): Write | undefined {
  const hidden = required.filter((each) => !visible.includes(each))
  const replaced = replacedBy(visible, hidden)
  return hidden.find((each) => !replaced.has(each))
}

const lostWrite = (
  read: Operation,
  visible: readonly Write[],
  write: Write,
  more: readonly Operation[] = [],
): Finding => [
  `${describeOperation(read)}: the value of ${describeOperation(write.operation)} is missing, and no writer of what is shown had seen it.`,
  [read, write.operation, ...visible.map(({ operation }) => operation), ...more],
]

class Siblings {
  readonly keys = new Map<string, Key>()
  readonly #pasts = new Map<ProcessId, Past>()
  readonly #check: SiblingCheck

  constructor(check: SiblingCheck) {
    this.#check = check
  }

  #stateFor(operation: Operation): {
    readonly key: Key
    readonly reader: Reader
    readonly past: Map<ProcessId, number>
  } {
    const name = canonical(operation.key)
    const key: Key = this.keys.get(name) ?? { writes: new Map(), acknowledged: [], readers: new Map(), lastWriteAt: 0 }
    const reader = key.readers.get(operation.process) ?? { next: 0, pending: [], ownWrites: [], last: null }
    const past = new Map(this.#pasts.get(operation.process))
    this.keys.set(name, key)
    key.readers.set(operation.process, reader)
    this.#pasts.set(operation.process, past)
    return { key, reader, past }
  }

  /** Records a write. Returns false if its value was written before. */
  write(operation: Operation): boolean {
    const { key, reader, past } = this.#stateFor(operation)
    const { input, outcome, process, invoked, completed } = operation
    const value = canonical(fieldOf(input, 'value') ?? null)
    if (key.writes.has(value)) return false
    const write = {
      operation,
      past: past.set(process, invoked),
      replaces: listOf(fieldOf(input, 'replaces')).flatMap((each) => key.writes.get(canonical(each)) ?? []),
    }
    key.writes.set(value, write)
    key.lastWriteAt = Math.max(key.lastWriteAt, outcome === 'ok' ? completed : invoked)
    if (outcome !== 'ok') return true
    key.acknowledged.push(write)
    reader.ownWrites = [...reader.ownWrites, write].slice(-OWN_WRITES_MAX)
    return true
  }

  /** Checks a read. Returns the violation, or null. */
  read(read: Operation): Finding | null {
    const { key, reader, past } = this.#stateFor(read)
    const values = listOf(read.output)
    const visible = values.flatMap((each) => key.writes.get(canonical(each)) ?? [])
    if (visible.length < values.length) return [`${describeOperation(read)}: nobody wrote that.`, [read]]
    const replaced = replacedBy(visible, visible)
    const stale = visible.find((each) => replaced.has(each))
    if (stale)
      return [
        `${describeOperation(read)}: one of these values had replaced that of ${describeOperation(stale.operation)}.`,
        [read, ...visible.map(({ operation }) => operation)],
      ]
    for (const write of visible)
      for (const [process, at] of write.past) past.set(process, Math.max(at, past.get(process) ?? at))
    const { last } = reader
    const absent = findMissing(visible, this.#required(key, reader, read, past))
    reader.last = { read, visible }
    return absent === undefined
      ? null
      : lostWrite(read, visible, absent, last?.visible.includes(absent) === true ? [last.read] : [])
  }

  /**
   * The writes that the read must reflect. At the two strongest levels, the previous read stands for all earlier ones.
   */
  #required({ acknowledged }: Key, reader: Reader, read: Operation, past: Past): readonly Write[] {
    if (this.#check === 'eventual-convergence') return []
    if (this.#check === 'read-your-writes') return reader.ownWrites
    const isRequired = ({ operation: { process, invoked, completed } }: Write): boolean =>
      invoked <= (past.get(process) ?? -1) || (this.#check === 'linearizable' && completed < read.invoked)
    const open = [...reader.pending, ...acknowledged.slice(reader.next)]
    reader.next = acknowledged.length
    reader.pending = open.filter((each) => !isRequired(each))
    return [...(reader.last?.visible ?? []), ...open.filter(isRequired)]
  }
}

/** The last read of a process counts as final if it began after the last write of its key. */
export function checkSiblings({ operations }: History, check: SiblingCheck): ConsistencyReport {
  const siblings = new Siblings(check)
  // A value can be visible once its write is invoked, and is known to a reader once the read completes.
  const momentOf = (operation: Operation): number => (isRead(operation) ? operation.completed : operation.invoked)
  for (const operation of operations
    .filter((each) => (isRead(each) ? each.outcome === 'ok' : each.outcome !== 'fail'))
    .sort((a, b) => momentOf(a) - momentOf(b))) {
    const found = isRead(operation) ? siblings.read(operation) : siblings.write(operation)
    if (found === false)
      return inconclusive(check, `${describeOperation(operation)}: that value was written more than once.`)
    if (found !== null && found !== true) return violated(check, ...found)
  }
  let inconclusiveReason: string | null = null
  for (const [name, { acknowledged, readers, lastWriteAt }] of siblings.keys) {
    const finals = [...readers.values()].flatMap(({ last }) =>
      last !== null && last.read.invoked > lastWriteAt ? [last] : [],
    )
    if (finals.length === 0 && acknowledged.length > 0)
      inconclusiveReason ??= `Key ${name} was not read after the last write of it.`
    for (const { read, visible } of finals) {
      const absent = findMissing(visible, acknowledged)
      if (absent !== undefined) return violated(check, ...lostWrite(read, visible, absent))
    }
  }
  return inconclusiveReason === null ? satisfied(check) : inconclusive(check, inconclusiveReason)
}
