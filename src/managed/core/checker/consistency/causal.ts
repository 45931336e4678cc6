/**
 * Causal consistency of registers, where each value is written once: the patterns that Bouajjani, Enea, Guerraoui and
 * Hamza, "On Verifying Causal Consistency" (POPL 2017), show to be the only ways to violate it. What a process did
 * before, and what was written before what it read, is its causal past; no read may answer with what another write of
 * that past has replaced.
 */
import { anyCycle } from '../cycles'
import type { History } from '../history'
import { described } from '../linearizability/words'
import { causalPastOf, happened, TOO_LARGE, type CausalPast } from './causal-past'
import { accessesOf, fine, INITIAL, unclear, violated, Writers, type Access, type ConsistencyReport } from './report'

/** A read of a value that nobody wrote, or whose write failed. */
export function inventedRead(
  all: readonly Access[],
  writers: Writers,
  check: ConsistencyReport['check'],
): ConsistencyReport | null {
  const found = all.find(
    (access) => access.read !== undefined && access.read !== INITIAL && writers.of(access).length === 0,
  )
  return found === undefined
    ? null
    : violated(check, `${described(found.operation)}: nobody wrote that.`, [found.operation])
}

export function checkCausal(history: History, check: 'causal' | 'causal-convergence'): ConsistencyReport {
  const all = accessesOf(history)
  if (all === null)
    return unclear(check, 'The history has operations that are neither reads nor writes of whole values.')
  const writers = new Writers(all)
  const ambiguous = writers.ambiguous
  if (ambiguous !== undefined)
    return unclear(check, `Who wrote ${ambiguous.written ?? ''} cannot be told: it was written more than once.`)
  const invented = inventedRead(all, writers, check)
  if (invented !== null) return invented
  const present = happened(all, writers)
  const past = causalPastOf(present, writers)
  if (past === null) return unclear(check, TOO_LARGE)
  if (past.cycle !== null) {
    return violated(check, `${described(past.cycle.operation)}: it is in its own causal past.`, [
      past.cycle.operation,
      ...writers.of(past.cycle).map(({ operation }) => operation),
    ])
  }
  for (const access of present) {
    const replaced = access.read === undefined ? null : past.replacementOf(access)
    if (replaced === null) continue
    const source = writers.sourceOf(access)
    const chain = [...(source === undefined ? [] : past.chain(source, replaced)), ...past.chain(replaced, access)]
    return violated(
      check,
      `${described(access.operation)}, although ${described(replaced.operation)} was in its causal past and had replaced ${
        source === undefined ? 'the initial value' : 'it'
      }.`,
      chain.map(({ operation }) => operation),
    )
  }
  return (check === 'causal' ? null : divergence(present, past, writers)) ?? fine(check)
}

interface Order {
  readonly from: number
  readonly to: number
  readonly kind: 'cause' | 'conflict'
  /** Of a conflict: the read that knew both writes and answered with the second. */
  readonly by: Access
}

/**
 * Causal convergence asks for one order of the writes that all processes share: causes and settled conflicts together
 * have no cycle.
 */
function divergence(present: readonly Access[], past: CausalPast, writers: Writers): ConsistencyReport | null {
  const places = new Map(present.map((access, at) => [access, at]))
  const graph = present.map((): Order[] => [])
  const link = (earlier: Access, later: Access, kind: Order['kind'], by: Access): void => {
    const from = places.get(earlier) as number
    graph[from]?.push({ from, to: places.get(later) as number, kind, by })
  }
  for (const access of present) {
    for (const cause of past.causesOf(access)) link(cause, access, 'cause', access)
    const source = writers.sourceOf(access)
    if (source === undefined) continue
    for (const known of past.latestWrites(access))
      if (known !== source && !past.isBefore(known, source)) link(known, source, 'conflict', access)
  }
  const conflicts = anyCycle(graph)
    ?.filter(({ kind }) => kind === 'conflict')
    .map(({ from, to, by }) => ({ lost: present[from] as Access, won: present[to] as Access, by }))
  if (conflicts === undefined) return null
  const steps = conflicts.map(
    ({ lost, by }) => `${described(by.operation)} although it knew of ${described(lost.operation)}`,
  )
  const evidence = conflicts.flatMap(({ lost, won, by }, i) => [
    ...past.chain(lost, by),
    ...past.chain(won, conflicts[(i + 1) % conflicts.length]?.lost ?? won),
  ])
  return violated(
    'causal-convergence',
    `No single order of the writes explains these reads: ${steps.join(', and ')}.`,
    evidence.map(({ operation }) => operation),
  )
}
