/**
 * The lock table of prepared transactions: exclusive locks for writes, shared locks for reads and expectations. It is
 * derived from the prepared records.
 */
import type { Operation, Query, Transaction } from '../../statemachine'

/** Namespace prefixes: a counter and a key with the same name are locked separately. */
const PAIR = 'p'
const COUNTER = 'c'

const writtenBy = ({ write }: Transaction): string[] =>
  write.map(({ kind, key }) => (kind === 'add' ? COUNTER : PAIR) + key)
const readBy = ({ expect, read }: Transaction): string[] => [
  ...expect.map(({ key }) => PAIR + key),
  ...read.map((key) => PAIR + key),
]

export class KeyLocks {
  readonly #writers = new Map<string, string>()
  /** In the order in which they were prepared, so every member names the same holder. */
  readonly #readers = new Map<string, Set<string>>()

  lock(id: string, part: Transaction): void {
    for (const name of writtenBy(part)) this.#writers.set(name, id)
    for (const name of readBy(part)) this.#readers.set(name, (this.#readers.get(name) ?? new Set<string>()).add(id))
  }

  unlock(id: string, part: Transaction): void {
    for (const name of writtenBy(part)) this.#writers.delete(name)
    for (const name of readBy(part)) {
      const readers = this.#readers.get(name)
      readers?.delete(id)
      if (readers?.size === 0) this.#readers.delete(name)
    }
  }

  #blocksRead(name: string): string | null {
    return this.#writers.get(name) ?? null
  }

  #blocksWrite(name: string): string | null {
    const [reader = null] = this.#readers.get(name) ?? []
    return this.#writers.get(name) ?? reader
  }

  /** Returns the id of a transaction that holds a conflicting lock, or null. */
  holderOfTransaction(transaction: Transaction): string | null {
    const holders = [
      ...writtenBy(transaction).map((name) => this.#blocksWrite(name)),
      ...readBy(transaction).map((name) => this.#blocksRead(name)),
    ]
    return holders.find((id) => id !== null) ?? null
  }

  holderOfOperation(operation: Operation): string | null {
    if (this.#writers.size === 0 && this.#readers.size === 0) return null
    switch (operation.kind) {
      case 'transact':
        return this.holderOfTransaction(operation.transaction)
      case 'add':
        return this.#blocksWrite(COUNTER + operation.key)
      case 'put':
      case 'append':
      case 'delete':
      case 'replace':
      case 'compare-and-swap':
        return this.#blocksWrite(PAIR + operation.key)
      default:
        return null
    }
  }

  holderOfQuery(query: Query): string | null {
    if (query.kind === 'count') return this.#blocksRead(COUNTER + query.key)
    return query.kind === 'get' || query.kind === 'versions' ? this.#blocksRead(PAIR + query.key) : null
  }

  /** Returns an awaited transaction that will write a key of the range, or null. */
  holderOfRange(
    { prefix, from, to }: Pick<Extract<Query, { kind: 'scan' }>, 'prefix' | 'from' | 'to'>,
    isAwaited: (id: string) => boolean,
  ): string | null {
    for (const [name, id] of this.#writers) {
      if (name.startsWith(PAIR + prefix) && name >= PAIR + from && (to === null || name < PAIR + to) && isAwaited(id))
        return id
    }
    return null
  }
}
