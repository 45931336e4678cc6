/**
 * Builds Adya's dependency graph of transactions: write (ww), read (wr) and anti-dependencies (rw), and real time.
 *
 * For each key, `order` is the longest list read, and `later` has the committed elements that no read returned. An
 * external read omits the reader's own appends.
 */
import { externalReads, type Transaction } from './transaction'
import type { Versions, Writers } from './versions'

export type DependencyKind = 'ww' | 'wr' | 'rw' | 'realtime'

export interface Dependency {
  readonly from: number
  readonly to: number
  readonly kind: DependencyKind
  readonly key: string
  /** The list element that proves the dependency. */
  readonly element: string
}

export type Graph = readonly (readonly Dependency[])[]

/** Returns the outgoing edges by transaction index. Only transactions known to have committed have edges. */
export function dependencyGraph(
  transactions: readonly Transaction[],
  versions: ReadonlyMap<string, Versions>,
  writers: Writers,
  committed: (transaction: Transaction) => boolean,
): Graph {
  const graph: Dependency[][] = transactions.map(() => [])
  const link = (
    from: Transaction | undefined,
    to: Transaction | undefined,
    kind: DependencyKind,
    key: string,
    element: string,
  ): void => {
    if (from === undefined || to === undefined || from === to || !committed(from) || !committed(to)) return
    graph[from.at]?.push({ from: from.at, to: to.at, kind, key, element })
  }
  for (const [key, { order, later }] of versions) {
    order.forEach((element, i) => {
      if (i > 0) link(writers.of(key, order[i - 1] as string), writers.of(key, element), 'ww', key, element)
    })
    const last = order.at(-1)
    if (last !== undefined)
      for (const element of later) link(writers.of(key, last), writers.of(key, element), 'ww', key, element)
  }
  for (const transaction of transactions) {
    if (transaction.operation.outcome !== 'ok') continue
    for (const { key, list } of externalReads(transaction)) {
      const version = versions.get(key)
      if (version === undefined) continue
      const last = list.at(-1)
      if (last !== undefined) link(writers.of(key, last), transaction, 'wr', key, last)
      // Find the next version by another transaction: the reader's own appends follow its read anyway.
      const next = nextOf(version, list, (element) => writers.of(key, element) !== transaction)
      for (const element of next) link(transaction, writers.of(key, element), 'rw', key, element)
    }
  }
  linkRealTime(transactions, committed, graph)
  return graph
}

function nextOf(
  { order, later }: Versions,
  list: readonly string[],
  isOfAnother: (element: string) => boolean,
): readonly string[] {
  for (let i = list.length; i < order.length; i++) if (isOfAnother(order[i] as string)) return [order[i] as string]
  return later
}

/**
 * Adds an edge from each transaction to those invoked after it completed. Edges implied by transitivity are omitted: a
 * transaction stops being a source once another has run entirely after it.
 */
function linkRealTime(
  transactions: readonly Transaction[],
  committed: (transaction: Transaction) => boolean,
  graph: Dependency[][],
): void {
  const all = transactions.filter(committed)
  const events = all
    .flatMap((transaction) => {
      const { invoked, completed } = transaction.operation
      return [
        { at: invoked, transaction, begins: true },
        ...(completed === Infinity ? [] : [{ at: completed, transaction, begins: false }]),
      ]
    })
    .sort((a, b) => a.at - b.at)
  let ended: Transaction[] = []
  for (const { transaction, begins } of events) {
    if (begins) {
      for (const before of ended)
        graph[before.at]?.push({ from: before.at, to: transaction.at, kind: 'realtime', key: '', element: '' })
    } else
      ended = [...ended.filter((before) => before.operation.completed > transaction.operation.invoked), transaction]
  }
}
