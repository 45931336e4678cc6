/**
 * The theory scenarios' checks of a client history: consistency, availability, progress and durability. Each returns an
 * outcome with an explanation.
 *
 * As in Jepsen, an operation has a function `f` and a client `process`. `invoked` and `completed` are positions in the
 * history; `invokedAt` and `completedAt` are times in ms. `pass` and `fail` take a clause (a phrase for the verdict's
 * sentence) and the evidence. `history` builds evidence from operations, and marks the offending one.
 */
import { t, type Translations } from '#core/base'
import { checkConsistency, checkLinearizable, formatValue, type Operation, type Value } from '../../core/checker'
import { cutsOf, type ScriptedOperation } from '../../sim'
import { seconds } from '../text'
import { fail, history, pass, undecided, type CheckResult, type ObservedRun } from './observed'

/** Limits the search for a linearization, and that for a minimal counterexample. */
const BUDGET_STEPS = 500_000

const succeeded = ({ operations }: ObservedRun, f: string): readonly ScriptedOperation[] =>
  operations.filter((each) => each.f === f && each.outcome === 'ok')
/** The values that a read returned: several if the key has siblings. */
const valuesOf = ({ output }: Operation): readonly Value[] =>
  Array.isArray(output) ? (output as readonly Value[]) : [output]
const NO_READS = undecided(t`no read was answered`)

/** As in "Ben read x = 1 at n3". */
function describe({ operations }: ObservedRun, { index, process, f, key, input, output }: Operation): Translations {
  const [client, name, node] = [String(process), formatValue(key).replaceAll('"', ''), operations[index]?.node ?? '?']
  if (f !== 'read') return t`${client} wrote ${name} = ${formatValue(input)} at ${node}`
  if (output === null) return t`${client} found no ${name} at ${node}`
  return t`${client} read ${name} = ${formatValue(output)} at ${node}`
}

/** Fails the check, naming the offending read and the earlier operation of the evidence that it contradicts. */
function contradiction(observed: ObservedRun, evidence: readonly Operation[], culprit: Operation): CheckResult {
  const before = evidence
    .filter(
      (each) =>
        each.completed < culprit.invoked &&
        formatValue(each.f === 'read' ? each.output : each.input) !== formatValue(culprit.output),
    )
    .at(-1)
  const read = describe(observed, culprit)
  if (!before) return fail(t`${read}, which no order of the operations explains`, history(evidence, culprit))
  const earlier = describe(observed, before)
  return fail(t`${read} after ${earlier}`, history(evidence, culprit))
}

/** With `mayBeSilent`, a system that responds to no read counts as consistent, as it does in CAP. */
export function linearizable(observed: ObservedRun, mayBeSilent: boolean): CheckResult {
  const { operations } = observed
  if (!mayBeSilent && succeeded(observed, 'read').length === 0) return NO_READS
  const { verdict, failure } = checkLinearizable({ operations }, 'register', {
    budget: BUDGET_STEPS,
    explainBudget: BUDGET_STEPS,
  })
  if (failure?.culprit) return contradiction(observed, failure.smallest, failure.culprit)
  if (failure) return fail(t`no order of the operations explains the answers`, history(failure.smallest))
  if (verdict !== 'linearizable') return undecided(t`the search for an order of the operations took too long`)
  const { length } = operations.filter(({ outcome }) => outcome === 'ok')
  return pass(t`one order in time explains all ${length} answers`)
}

/** For each consistency level, what a read that violates it does. */
const VIOLATION_PHRASES = {
  causal: t`shows an effect without its cause`,
  'read-your-writes': t`misses a write of its own client`,
} as const

export function satisfiesLevel(observed: ObservedRun, level: keyof typeof VIOLATION_PHRASES): CheckResult {
  const { verdict, evidence } = checkConsistency(observed, 'kv', level)
  const culprit = evidence.at(-1)
  if (verdict === 'violated' && culprit) return contradiction(observed, evidence, culprit)
  const { length } = succeeded(observed, 'read')
  if (verdict !== 'ok' || length === 0) return NO_READS
  return pass(t`none of ${length} reads ${VIOLATION_PHRASES[level]}`)
}

/** Eventual consistency: once the last write has spread, all readers get the same value. */
export function converged(observed: ObservedRun): CheckResult {
  const { verdict, evidence } = checkConsistency(observed, 'kv', 'eventual-convergence')
  const [one, other] = evidence.map((each) => describe(observed, each))
  if (one && other) return fail(t`long after the last write, ${one} and ${other}`, history(evidence, evidence.at(-1)))
  if (verdict !== 'ok' || succeeded(observed, 'write').length === 0)
    return undecided(t`too few members were read after the last write`)
  return pass(t`after the last write has spread, all readers get the same value`)
}

/** Every request succeeds before its client times out. */
export function available({ operations }: ObservedRun): CheckResult {
  const ended = operations.filter(({ completedAt }) => completedAt !== null)
  const missed = ended.filter(({ outcome }) => outcome !== 'ok')
  const [first] = missed
  if (ended.length === 0) return undecided(t`nobody asked anything`)
  if (!first) return pass(t`all ${ended.length} requests were answered`)
  return fail(
    t`${missed.length} of ${ended.length} requests got no result, the first at ${first.node}`,
    history([first], first),
  )
}

/**
 * The P of CAP, as Gilbert and Lynch use it: during one partition, a write is requested on one side, and afterwards a
 * read on the other.
 */
export function partitioned({ operations, events, plan }: ObservedRun): CheckResult {
  const ids = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`)
  for (const event of events) {
    if (
      event.kind !== 'fault-began' ||
      event.what.kind !== 'partition' ||
      !['groups', 'isolate'].includes(event.what.shape)
    )
      continue
    const untilMs = event.atMs + event.what.untilMs - event.what.atMs
    // The directed links that the partition severs.
    const cuts = cutsOf(event.what, ids)
    const inWindow = operations.filter(
      ({ invokedAt, completedAt }) => (invokedAt ?? 0) >= event.atMs && (completedAt ?? Infinity) < untilMs,
    )
    const isAcross = (write: ScriptedOperation, read: ScriptedOperation): boolean =>
      write.f === 'write' &&
      read.f === 'read' &&
      write.key === read.key &&
      (write.completedAt ?? Infinity) < (read.invokedAt ?? 0) &&
      cuts.some(([from, to]) => from === write.node && to === read.node)
    if (inWindow.some((write) => inWindow.some((read) => isAcross(write, read))))
      return pass(t`a cut lay between a write and a later read`)
  }
  return fail(t`no cut lay between a write and a later read`, null)
}

/** Some write is acknowledged between `fromMs` and `untilMs`. */
export function progress({ operations }: ObservedRun, fromMs: number, untilMs: number): CheckResult {
  const inWindow = operations.filter(
    ({ f, completedAt }) => f !== 'read' && completedAt !== null && completedAt >= fromMs && completedAt <= untilMs,
  )
  const first = inWindow.find(({ outcome }) => outcome === 'ok')
  const [from, until, at] = [seconds(fromMs), seconds(untilMs), seconds(first?.completedAt ?? 0)]
  if (first) return pass(t`a write was acknowledged at ${at}, within the promised ${from} to ${until}`)
  return fail(t`no write was acknowledged from ${from} to ${until}`, history(inWindow.slice(0, 3), inWindow[0]))
}

/** The last read of a key returns every acknowledged write to it. Only for keys whose writes are all concurrent. */
export function nothingLost(observed: ObservedRun): CheckResult {
  const reads = succeeded(observed, 'read')
  const pairs = succeeded(observed, 'write').map((write) => ({
    write,
    read: reads.findLast((read) => read.key === write.key && read.invoked > write.completed),
  }))
  const lost = pairs.flatMap(({ write, read }) =>
    read && !valuesOf(read).includes(write.input) ? [{ write, read }] : [],
  )
  const [first] = lost
  if (first) {
    const [write, read] = [describe(observed, first.write), describe(observed, first.read)]
    const evidence = [...pairs.map((pair) => pair.write).filter(({ key }) => key === first.write.key), first.read]
    return fail(
      t`${write}, later ${read}, and in all ${lost.length} of ${pairs.length} acknowledged writes are lost`,
      history(evidence, first.read),
    )
  }
  if (pairs.length === 0 || pairs.some(({ read }) => !read))
    return undecided(t`not every acknowledged write could be read back`)
  return pass(t`all ${pairs.length} acknowledged writes are still there`)
}

/**
 * For a key with one writer and increasing values: no read is older than a write that completed before it began (a
 * regular register, Lamport 1986). A write without a response never completes, so it may take effect after later ones.
 */
export function seesFinishedWrites(observed: ObservedRun): CheckResult {
  const [reads, writes] = [succeeded(observed, 'read'), succeeded(observed, 'write')]
  const indeterminate = observed.operations.filter(({ f, outcome }) => f === 'write' && outcome === 'unknown')
  for (const read of reads) {
    if (indeterminate.some(({ key, input }) => key === read.key && input === read.output)) continue
    const missed = writes.findLast(
      (write) => write.key === read.key && write.completed < read.invoked && Number(write.input) > Number(read.output),
    )
    if (missed)
      return contradiction(observed, [...writes.filter(({ input }) => input === read.output), missed, read], read)
  }
  return reads.length === 0 ? NO_READS : pass(t`none of ${reads.length} reads misses a finished write`)
}

/** PBFT: each result has f + 1 matching replies, and correct replicas never reply differently to one request. */
export function equalReplies({ operations, plan }: ObservedRun): CheckResult {
  const needed = Math.floor((plan.nodes - 1) / 3) + 1
  const accepted = operations.filter(({ outcome, f }) => outcome === 'ok' && f !== 'read')
  for (const operation of accepted) {
    const [client, result] = [String(operation.process), formatValue(operation.output)]
    const replies = Object.entries(operation.replies).map(([node, value]) => ({ node, value: formatValue(value) }))
    const { length } = replies.filter(({ value }) => value === result)
    const other = replies.find(
      ({ node, value }) => value !== result && !plan.byzantine.some((byzantine) => byzantine.node === node),
    )
    const reason = history(
      accepted.filter(({ output, key }) => key === operation.key && formatValue(output) === result),
      operation,
    )
    if (length < needed) return fail(t`${client} believed ${length} equal replies, and ${needed} are needed`, reason)
    if (other) {
      return fail(
        t`${client} got the result ${result} from ${length} replicas, but the correct replica ${other.node} computed ${other.value} for the same request`,
        reason,
      )
    }
  }
  if (accepted.length === 0) return undecided(t`no request was answered`)
  return pass(t`each of ${accepted.length} results rests on at least ${needed} equal replies`)
}
