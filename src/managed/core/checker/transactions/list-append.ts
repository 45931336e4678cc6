/**
 * Checks the isolation of list-append transactions, following Kingsbury and Alvaro, "Elle: Inferring Isolation
 * Anomalies from Experimental Observations" (PVLDB 14 (3), 2020). Every element is appended once and reads return the
 * whole list, so the version order is known and the dependency graph is exact. If there is no anomaly, a serial order
 * exists that explains every read and respects real time.
 */
import { anyCycle, components, shortestPath } from '../cycles'
import type { History, Operation } from '../history'
import { AnomalyList, describeTransaction, type Anomaly, type CycleName } from './anomaly'
import { dependencyGraph, type Dependency, type DependencyKind, type Graph } from './dependencies'
import { checkOwnOrder, checkReads } from './reads'
import { transactionOf, type Transaction } from './transaction'
import { longestReads, versionsOf, writersOf } from './versions'

export const ISOLATIONS = ['strict-serializable', 'serializable', 'snapshot-isolation'] as const
export type Isolation = (typeof ISOLATIONS)[number]

export interface TransactionReport {
  readonly isolation: Isolation
  /** `linearizable` means that the history satisfies `isolation`. */
  readonly verdict: 'linearizable' | 'not-linearizable' | 'inconclusive'
  readonly model: 'list-append'
  readonly operations: number
  readonly unknown: number
  readonly failed: number
  /** Most severe first. */
  readonly anomalies: readonly Anomaly[]
  /** Why it is inconclusive. */
  readonly reason: string | null
}

export interface InvalidTransaction {
  readonly operation: Operation
  readonly expected: string
}

/** Cycles are searched from at most this many nodes of a component. More would add little. */
const STARTS_MAX = 64

export function parseTransactions(history: History): readonly Transaction[] | InvalidTransaction {
  const transactions: Transaction[] = []
  for (const operation of history.operations) {
    const parsed = transactionOf(operation, transactions.length)
    if (typeof parsed === 'string') return { operation, expected: parsed }
    transactions.push(parsed)
  }
  return transactions
}

/** Checks the result of `parseTransactions`. Yields periodically, with the amount of work done. */
export function* listAppendCheck(
  transactions: readonly Transaction[],
  isolation: Isolation = 'strict-serializable',
): Generator<number, TransactionReport> {
  const count = (outcome: Operation['outcome']): number =>
    transactions.filter(({ operation }) => operation.outcome === outcome).length
  const report = {
    model: 'list-append' as const,
    isolation,
    operations: transactions.length,
    unknown: count('unknown'),
    failed: count('fail'),
  }
  const writers = writersOf(transactions)
  if (writers.duplicate !== null) {
    const { key, element } = writers.duplicate
    return {
      ...report,
      verdict: 'inconclusive',
      anomalies: [],
      reason: `${element} was appended to ${key} more than once: who wrote what was read cannot be told`,
    }
  }
  const found = new AnomalyList()
  yield transactions.length
  const reads = longestReads(transactions, found)
  checkReads(transactions, writers, found)
  checkOwnOrder(reads.longest, writers, found)
  yield transactions.length
  // A transaction of unknown outcome whose element was read did commit.
  const seen = new Set<Transaction>()
  for (const [key, { list }] of reads.longest)
    for (const element of list) seen.add(writers.of(key, element) as Transaction)
  const committed = (transaction: Transaction): boolean =>
    transaction.operation.outcome === 'ok' || (transaction.operation.outcome === 'unknown' && seen.has(transaction))
  const graph = dependencyGraph(transactions, versionsOf(transactions, reads, committed), writers, committed)
  yield transactions.length
  const isStrict = isolation === 'strict-serializable'
  const allowsSkew = isolation === 'snapshot-isolation'
  for (const realTime of isStrict ? [false, true] : [false]) {
    for (const cycle of CYCLES)
      if (!allowsSkew || cycle.antidependencies < 2) yield* findCycles(cycle, realTime, graph, transactions, found)
  }
  // The bounded search above only classifies short cycles. The verdict depends on whether any cycle exists.
  if (!CYCLES.some(({ name }) => found.has(name) || found.has(`${name}-realtime`))) {
    const counted = isStrict ? graph : graph.map((edges) => edges.filter(({ kind }) => kind !== 'realtime'))
    const cycle = allowsSkew ? snapshotCycle(counted, transactions) : anyCycle(counted)
    if (cycle !== null) classifyAndReport(cycle, allowsSkew, transactions, found)
  }
  const anomalies = [...found.all].sort((a, b) => BY_SEVERITY.indexOf(a.name) - BY_SEVERITY.indexOf(b.name))
  return { ...report, verdict: anomalies.length === 0 ? 'linearizable' : 'not-linearizable', anomalies, reason: null }
}

const BY_SEVERITY: readonly string[] = [
  'garbage-read',
  'duplicate-elements',
  'incompatible-order',
  'internal',
  'G0',
  'G1a',
  'G1b',
  'G1c',
  'lost-update',
  'G-single',
  'G-nonadjacent',
  'G2',
  'G0-realtime',
  'G1c-realtime',
  'G-single-realtime',
  'G2-realtime',
]

interface CycleKind {
  readonly name: CycleName
  readonly kinds: readonly DependencyKind[]
  /** How many anti-dependencies a cycle of this name has: none, one, or at least two. */
  readonly antidependencies: 0 | 1 | 2
}

const CYCLES: readonly CycleKind[] = [
  { name: 'G0', kinds: ['ww'], antidependencies: 0 },
  { name: 'G1c', kinds: ['ww', 'wr'], antidependencies: 0 },
  { name: 'G-single', kinds: ['ww', 'wr', 'rw'], antidependencies: 1 },
  { name: 'G2', kinds: ['ww', 'wr', 'rw'], antidependencies: 2 },
]

function* findCycles(
  kind: CycleKind,
  realTime: boolean,
  graph: Graph,
  transactions: readonly Transaction[],
  found: AnomalyList,
): Generator<number, void> {
  const allowed = new Set<DependencyKind>(realTime ? [...kind.kinds, 'realtime'] : kind.kinds)
  for (const members of components(graph, (each) => allowed.has(each))) {
    yield members.length
    const within = new Set(members)
    let shortest: Dependency[] | null = null
    for (const start of members.slice(0, STARTS_MAX)) {
      const cycle = cycleFrom(start, kind, realTime, graph, within, allowed)
      if (cycle !== null && (shortest === null || cycle.length < shortest.length)) shortest = cycle
      yield members.length
    }
    if (shortest !== null) reportCycle(kind.name, realTime, shortest, transactions, found)
  }
}

/** Finds a cycle through `start` with the kind's number of anti-dependencies, and a real-time edge if `realTime`. */
function cycleFrom(
  start: number,
  { name, antidependencies }: CycleKind,
  realTime: boolean,
  graph: Graph,
  within: ReadonlySet<number>,
  allowed: ReadonlySet<DependencyKind>,
): Dependency[] | null {
  const matchesKind = (cycle: Dependency[] | null): cycle is Dependency[] => {
    if (cycle === null || cycle.some(({ kind }) => kind === 'realtime') !== realTime) return false
    const count = cycle.filter(({ kind }) => kind === 'rw').length
    return antidependencies === 2
      ? count >= 2
      : count === antidependencies && (name !== 'G1c' || cycle.some(({ kind }) => kind === 'wr'))
  }
  if (antidependencies === 0) {
    const cycle = shortestPath(graph, start, start, within, (kind) => allowed.has(kind))
    if (matchesKind(cycle)) return cycle
  }
  let best: Dependency[] | null = null
  for (const edge of graph[start] ?? []) {
    const opens = antidependencies > 0 ? edge.kind === 'rw' : realTime ? edge.kind === 'realtime' : edge.kind === 'wr'
    if (!opens || !within.has(edge.to)) continue
    const back = shortestPath(
      graph,
      edge.to,
      start,
      within,
      (kind) => allowed.has(kind) && (antidependencies !== 1 || kind !== 'rw'),
    )
    const cycle = back === null ? null : [edge, ...back]
    if (matchesKind(cycle) && (best === null || cycle.length < best.length)) best = cycle
  }
  return best
}

/**
 * Finds a cycle without adjacent anti-dependencies, which snapshot isolation forbids (Cerone and Gotsman 2016). Each
 * transaction becomes two nodes: anti-dependencies enter the odd one and never leave it, so a write skew cannot mask
 * such a cycle. A transaction that appends to a key without seeing another's append must be the earlier writer, even if
 * no read shows their order, so that edge does not count as an anti-dependency.
 */
function snapshotCycle(graph: Graph, transactions: readonly Transaction[]): Dependency[] | null {
  const appends = ({ from, key }: Dependency): boolean =>
    transactions[from]?.steps.some((step) => step.kind === 'append' && step.key === key) === true
  const doubled = graph.flatMap((edges, at) => {
    const all = edges.map((edge): Dependency =>
      edge.kind === 'rw' && !appends(edge)
        ? { ...edge, from: 2 * at, to: 2 * edge.to + 1 }
        : { ...edge, from: 2 * at, to: 2 * edge.to },
    )
    return [all, all.filter(({ to }) => to % 2 === 0).map((edge) => ({ ...edge, from: 2 * at + 1 }))]
  })
  return anyCycle(doubled)?.map((edge) => ({ ...edge, from: edge.from >> 1, to: edge.to >> 1 })) ?? null
}

function classifyAndReport(
  cycle: readonly Dependency[],
  allowsSkew: boolean,
  transactions: readonly Transaction[],
  found: AnomalyList,
): void {
  const count = (kind: DependencyKind): number => cycle.filter((edge) => edge.kind === kind).length
  const name = count('rw') === 0 ? (count('wr') > 0 ? 'G1c' : 'G0') : count('rw') === 1 ? 'G-single' : 'G2'
  reportCycle(
    name === 'G2' && allowsSkew ? (cycle.length === 2 ? 'G-single' : 'G-nonadjacent') : name,
    count('realtime') > 0,
    cycle,
    transactions,
    found,
  )
}

function reportCycle(
  name: CycleName,
  realTime: boolean,
  cycle: readonly Dependency[],
  transactions: readonly Transaction[],
  found: AnomalyList,
): void {
  const of = (at: number): Transaction => transactions[at] as Transaction
  const members = cycle.map(({ from }) => of(from))
  const because = cycle.map((edge) => describeEdge(edge, of))
  const kinds = cycle
    .map(({ kind }) => kind)
    .sort()
    .join(' ')
  if (kinds === 'rw ww' && cycle[0]?.key === cycle[1]?.key) found.add('lost-update', because, members)
  const full = realTime ? (`${name}-realtime` as const) : name
  found.add(full, because, members, because.length < found.stepsOf(full))
}

function describeEdge({ from, to, kind, key, element }: Dependency, of: (at: number) => Transaction): string {
  const [first, second] = [describeTransaction(of(from)), describeTransaction(of(to))]
  switch (kind) {
    case 'ww':
      return `${first} before ${second}, which appended ${element} to ${key} after it`
    case 'wr':
      return `${first} before ${second}, which read its ${element} in ${key}`
    case 'rw':
      return `${first} before ${second}, whose ${element} it did not see in ${key}`
    case 'realtime':
      return `${first} before ${second}, which began after it had ended`
  }
}
