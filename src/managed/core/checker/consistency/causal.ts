/**
 * Checks causal consistency of registers whose values are each written once. It looks for the bad patterns that
 * Bouajjani, Enea, Guerraoui and Hamza, "On Verifying Causal Consistency" (POPL 2017), prove to be the only violations.
 * An operation's causal past follows program order and reads-from. No read may return a value that another write in its
 * causal past has overwritten.
 *
 * An `Access` is an operation with the value that it `read` or has `written` (undefined if none). `Writers` finds the
 * write that a read saw.
 */
import { anyCycle } from '../cycles'
import type { History } from '../history'
import { describeOperation } from '../linearizability/describe'
import { causalPastOf, effectiveAccesses, TOO_LARGE, type CausalPast } from './causal-past'
import {
  accessesOf,
  satisfied,
  INITIAL,
  inconclusive,
  violated,
  Writers,
  type Access,
  type ConsistencyReport,
} from './report'

/** Finds a read of a value that was never written, or whose write failed. */
export function thinAirRead(
  all: readonly Access[],
  writers: Writers,
  check: ConsistencyReport['check'],
): ConsistencyReport | null {
  const found = all.find(
    (access) => access.read !== undefined && access.read !== INITIAL && writers.of(access).length === 0,
  )
  return found === undefined
    ? null
    : violated(check, `${describeOperation(found.operation)}: nobody wrote that.`, [found.operation])
}

export function checkCausal(history: History, check: 'causal' | 'causal-convergence'): ConsistencyReport {
  const all = accessesOf(history)
  if (all === null)
    return inconclusive(check, 'The history has operations that are neither reads nor writes of whole values.')
  const writers = new Writers(all)
  const ambiguous = writers.ambiguous
  if (ambiguous !== undefined)
    return inconclusive(check, `Who wrote ${ambiguous.written ?? ''} cannot be told: it was written more than once.`)
  const thinAir = thinAirRead(all, writers, check)
  if (thinAir !== null) return thinAir
  const effective = effectiveAccesses(all, writers)
  const past = causalPastOf(effective, writers)
  if (past === null) return inconclusive(check, TOO_LARGE)
  if (past.cycle !== null) {
    return violated(check, `${describeOperation(past.cycle.operation)}: it is in its own causal past.`, [
      past.cycle.operation,
      ...writers.of(past.cycle).map(({ operation }) => operation),
    ])
  }
  for (const access of effective) {
    const overwriter = access.read === undefined ? null : past.overwriterOf(access)
    if (overwriter === null) continue
    const source = writers.sourceOf(access)
    const chain = [...(source === undefined ? [] : past.chain(source, overwriter)), ...past.chain(overwriter, access)]
    return violated(
      check,
      `${describeOperation(access.operation)}, although ${describeOperation(overwriter.operation)} was in its causal past and had replaced ${
        source === undefined ? 'the initial value' : 'it'
      }.`,
      chain.map(({ operation }) => operation),
    )
  }
  return (check === 'causal' ? null : divergence(effective, past, writers)) ?? satisfied(check)
}

interface Edge {
  readonly from: number
  readonly to: number
  readonly kind: 'cause' | 'conflict'
  /** For a conflict: the read that had both writes in its causal past, and returned the second. */
  readonly reader: Access
}

/** Causal convergence requires one order of writes for all processes: causal and conflict edges must form no cycle. */
function divergence(effective: readonly Access[], past: CausalPast, writers: Writers): ConsistencyReport | null {
  const indexes = new Map(effective.map((access, at) => [access, at]))
  const graph = effective.map((): Edge[] => [])
  const link = (earlier: Access, later: Access, kind: Edge['kind'], reader: Access): void => {
    const from = indexes.get(earlier) as number
    graph[from]?.push({ from, to: indexes.get(later) as number, kind, reader })
  }
  for (const access of effective) {
    for (const cause of past.causesOf(access)) link(cause, access, 'cause', access)
    const source = writers.sourceOf(access)
    if (source === undefined) continue
    for (const known of past.latestWrites(access))
      if (known !== source && !past.isBefore(known, source)) link(known, source, 'conflict', access)
  }
  const conflicts = anyCycle(graph)
    ?.filter(({ kind }) => kind === 'conflict')
    .map(({ from, to, reader }) => ({ loser: effective[from] as Access, winner: effective[to] as Access, reader }))
  if (conflicts === undefined) return null
  const steps = conflicts.map(
    ({ loser, reader }) =>
      `${describeOperation(reader.operation)} although it knew of ${describeOperation(loser.operation)}`,
  )
  const evidence = conflicts.flatMap(({ loser, winner, reader }, i) => [
    ...past.chain(loser, reader),
    ...past.chain(winner, conflicts[(i + 1) % conflicts.length]?.loser ?? winner),
  ])
  return violated(
    'causal-convergence',
    `No single order of the writes explains these reads: ${steps.join(', and ')}.`,
    evidence.map(({ operation }) => operation),
  )
}
