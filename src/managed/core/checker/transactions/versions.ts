/**
 * Infers each key's version order from list-append reads. In a serializable history, every read of a key is a prefix of
 * the longest one.
 */
import type { AnomalyList } from './anomaly'
import { describeTransaction } from './anomaly'
import type { Append, Transaction } from './transaction'

export interface Versions {
  /** `order` is the longest read. `later` has the committed elements that no read returned, which must follow it. */
  readonly order: readonly string[]
  readonly later: readonly string[]
  /** The index of each element in `order`. */
  readonly indexes: ReadonlyMap<string, number>
}

export interface Writers {
  /** Returns the transaction that appended the element; undefined if there is none. */
  of(key: string, element: string): Transaction | undefined
  /** An element that two appends may have written, which makes inference impossible. */
  readonly duplicate: { readonly key: string; readonly element: string } | null
}

export function writersOf(transactions: readonly Transaction[]): Writers {
  const all = new Map<string, Map<string, Transaction>>()
  let duplicate: Writers['duplicate'] = null
  for (const transaction of transactions) {
    for (const step of transaction.steps) {
      if (step.kind !== 'append') continue
      const ofKey = all.get(step.key) ?? new Map<string, Transaction>()
      all.set(step.key, ofKey)
      const known = ofKey.get(step.element)
      // A failed append had no effect, so its retry counts as the writer.
      if (known === undefined || known.operation.outcome === 'fail') ofKey.set(step.element, transaction)
      else if (transaction.operation.outcome !== 'fail') duplicate ??= { key: step.key, element: step.element }
    }
  }
  return { of: (key, element) => all.get(key)?.get(element), duplicate }
}

const isPrefix = (short: readonly string[], long: readonly string[]): boolean =>
  short.length <= long.length && short.every((each, i) => each === long[i])

export interface LongestRead {
  readonly list: readonly string[]
  readonly reader: Transaction
}

/**
 * Finds the longest read of each key. Reports duplicate elements and incompatible orders, and returns their keys as
 * `unordered`.
 */
export function longestReads(
  transactions: readonly Transaction[],
  found: AnomalyList,
): { longest: ReadonlyMap<string, LongestRead>; unordered: ReadonlySet<string> } {
  const unordered = new Set<string>()
  const longest = new Map<string, LongestRead>()
  const reads = transactions.flatMap((transaction) =>
    transaction.steps.flatMap((step) =>
      transaction.operation.outcome === 'ok' && step.kind === 'read' && step.list !== null
        ? [{ transaction, key: step.key, list: step.list }]
        : [],
    ),
  )
  for (const { transaction, key, list } of reads) {
    const repeated = new Set(list).size < list.length ? list.find((each, i) => list.indexOf(each) !== i) : undefined
    if (repeated !== undefined) unordered.add(key)
    if (repeated !== undefined)
      found.add(
        'duplicate-elements',
        [`${describeTransaction(transaction)} found ${repeated} more than once in ${key}`],
        [transaction],
      )
    else if (list.length > (longest.get(key)?.list.length ?? 0)) longest.set(key, { list, reader: transaction })
  }
  for (const { transaction, key, list } of reads) {
    const other = longest.get(key)
    if (other === undefined || isPrefix(list, other.list) || new Set(list).size < list.length) continue
    unordered.add(key)
    found.add(
      'incompatible-order',
      [
        `${describeTransaction(transaction)} read ${key} as [${list.join(' ')}], ${describeTransaction(other.reader)} as [${other.list.join(' ')}]: neither continues the other`,
      ],
      [transaction, other.reader],
    )
  }
  return { longest, unordered }
}

/** Returns the version order of each key that has one. `committed` selects the transactions known to have committed. */
export function versionsOf(
  transactions: readonly Transaction[],
  { longest, unordered }: ReturnType<typeof longestReads>,
  committed: (transaction: Transaction) => boolean,
): ReadonlyMap<string, Versions> {
  const later = new Map<string, string[]>()
  const indexes = new Map([...longest].map(([key, { list }]) => [key, new Map(list.map((element, i) => [element, i]))]))
  for (const transaction of transactions) {
    if (!committed(transaction)) continue
    for (const { key, element } of transaction.steps.filter((step): step is Append => step.kind === 'append')) {
      if (indexes.get(key)?.has(element) === true) continue
      const unseen = later.get(key) ?? []
      unseen.push(element)
      later.set(key, unseen)
    }
  }
  return new Map(
    [...new Set([...longest.keys(), ...later.keys()])]
      .filter((key) => !unordered.has(key))
      .map((key) => [
        key,
        {
          order: longest.get(key)?.list ?? [],
          later: later.get(key) ?? [],
          indexes: indexes.get(key) ?? new Map<string, number>(),
        },
      ]),
  )
}
