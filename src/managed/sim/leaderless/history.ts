/**
 * Records the client history of a leaderless group, and checks it against the run's consistency level.
 *
 * A key's first letter gives its type: c counter, s set, r register, d register with deletions. `broken` is a
 * violation, or null.
 */
import { utf8Decode } from '#core/base'
import { HistoryRecorder, type Value } from '../../core/checker'
import { LEVELS, type Level } from '../../core/machine'
import { decodeReply, encodeQuery, type Query, type Reply } from '../../core/statemachine'
import type { Cluster } from '../cluster'
import type { HistoryCheck } from '../check-history'
import type { InvariantFailure } from '../applied-log'
import type { LeaderlessPlan } from '../plan'
import type { Workload } from '../workload'
import { checkAtLevel } from '../workload/levels'
import { checkCounter, checkOrigin, checkSet, checkSiblings, type RecordedWrite } from './guarantees'

/** What a write adds, the values that it replaces, and whether it also removes unread ones. */
export type Intent = Pick<RecordedWrite, 'value' | 'saw' | 'isBlind'>

const REFUSALS = new Set<Reply['kind']>(['needs-agreement', 'limit-reached', 'bad-context'])

export const queryOf = (key: string): Query => ({
  kind: key.startsWith('c') ? 'count' : key.startsWith('s') ? 'elements' : 'versions',
  key,
})

export function valuesOf(key: string, reply: Reply): string[] {
  const texts = (values: readonly (Uint8Array | null)[]): string[] =>
    values.flatMap((value) => (value && utf8Decode(value)) ?? [])
  if (reply.kind === 'versions') return texts(reply.versions.map(({ value }) => value))
  if (reply.kind === 'pairs') return texts(reply.pairs.filter((pair) => pair.key === key).map(({ value }) => value))
  return reply.kind === 'elements' ? texts(reply.elements) : []
}

export class LeaderlessHistory {
  /** The level of the plan, or the strongest below it that the members do not refuse. */
  level: Level
  readonly hasSiblings: boolean
  readonly #cluster: Cluster
  readonly #workload: Workload
  readonly #plan: LeaderlessPlan
  readonly #recorder = new HistoryRecorder()
  /** The writes of each key that have not failed. */
  readonly #writes = new Map<string, RecordedWrite[]>()

  constructor(cluster: Cluster, workload: Workload, plan: LeaderlessPlan) {
    this.#cluster = cluster
    this.#workload = workload
    this.#plan = plan
    this.level = plan.level
    this.hasSiblings = plan.conflicts === 'siblings'
  }

  get isStopped(): boolean {
    return this.#workload.isStopped
  }

  /** As many disks were lost as a write has to reach, so acknowledged writes may be gone. */
  get #mayHaveLost(): boolean {
    return this.#cluster.nodes.reduce((sum, { rebuilds }) => sum + rebuilds, 0) >= this.#plan.write
  }

  /** Falls back to the next weaker level after a member has refused this one. */
  refused(level: Level): void {
    if (level === this.level) this.level = LEVELS[LEVELS.indexOf(level) + 1] ?? level
  }

  /**
   * Records the invocation of a write, or of a read if `intent` is null. Returns a function that records its
   * completion.
   */
  invoke(process: string, key: string, intent: Intent | null, node: string): (end: Reply | 'fail' | 'unknown') => void {
    const cluster = this.#cluster
    const { trace, nowMs: invokedAtMs } = cluster
    const writes = this.#writes.get(key) ?? []
    const write = intent && { ...intent, process, invokedAtMs, ackedAtMs: Infinity }
    this.#writes.set(key, writes)
    if (write) writes.push(write)
    const f =
      intent === null ? 'read' : queryOf(key).kind === 'versions' ? 'write' : intent.value === null ? 'remove' : 'add'
    const input = (f === 'remove' ? intent?.saw[0] : intent?.value) ?? null
    const eventFields = {
      client: process,
      operation: this.#recorder.invoke(process, f, key, input, invokedAtMs),
      f,
      key,
    }
    if (trace.hasListener) trace.emit({ kind: 'invoked', atMs: invokedAtMs, ...eventFields, value: formatValue(input) })
    return (end) => {
      const outcome = typeof end === 'string' ? end : REFUSALS.has(end.kind) ? 'fail' : 'ok'
      const output =
        typeof end === 'string' || outcome !== 'ok' || write ? null : this.#read(key, end, process, invokedAtMs, node)
      if (write && outcome === 'fail') writes.splice(writes.indexOf(write), 1)
      if (write && outcome === 'ok') write.ackedAtMs = cluster.nowMs
      if (outcome === 'ok')
        this.#workload.completedInvokedAtMs = Math.max(this.#workload.completedInvokedAtMs, invokedAtMs)
      this.#recorder.complete(eventFields.operation, outcome === 'unknown' ? 'info' : outcome, output, cluster.nowMs)
      trace.counts[outcome === 'ok' ? 'operationsOk' : outcome === 'fail' ? 'operationsFailed' : 'operationsUnknown']++
      trace.hash.text(formatValue(output) ?? outcome)
      if (trace.hasListener)
        trace.emit({
          kind: 'completed',
          atMs: cluster.nowMs,
          ...eventFields,
          outcome,
          value: formatValue(output),
          node,
        })
    }
  }

  #read(key: string, reply: Reply, process: string, invokedAtMs: number, node: string): Value {
    const { level } = this
    const broken = this.#checkRead(
      key,
      reply,
      (write) =>
        write.ackedAtMs < invokedAtMs && (level === 'strong' || (level !== 'eventual' && write.process === process)),
    )
    if (broken !== null) this.#cluster.fail(broken, node)
    if (reply.kind === 'number') return reply.value
    const values = valuesOf(key, reply)
    if (reply.kind === 'versions' && values.length > 1) this.#cluster.trace.cover('siblings-read')
    return reply.kind === 'elements' || values.length > 1 ? values : (values[0] ?? null)
  }

  #checkRead(key: string, reply: Reply, mustBeVisible: (write: RecordedWrite) => boolean): InvariantFailure | null {
    if (this.#mayHaveLost) return null
    const writes = this.#writes.get(key) ?? []
    if (reply.kind === 'number') return checkCounter(key, reply.value, writes, mustBeVisible)
    if (reply.kind === 'elements')
      return checkSet(key, valuesOf(key, reply), writes, mustBeVisible, this.level === 'strong')
    return (this.hasSiblings ? checkSiblings : checkOrigin)(key, valuesOf(key, reply), writes, mustBeVisible)
  }

  /**
   * The final check: the converged state must reflect every acknowledged write, and the history must satisfy the level.
   */
  check(): HistoryCheck {
    for (const key of this.#writes.keys()) {
      const bytes = this.#cluster.node('n1').driver?.state.query(encodeQuery(queryOf(key)))
      const reply = bytes && decodeReply(bytes)
      const broken = reply && this.#checkRead(key, reply, ({ ackedAtMs }) => ackedAtMs < Infinity)
      if (broken) return { verdict: 'not-checked', broken }
    }
    if (this.hasSiblings || this.#mayHaveLost) return { verdict: 'not-checked', broken: null }
    // The checkers of the weaker levels cannot tell two deletions apart.
    const letters = this.level === 'strong' ? 'rd' : 'r'
    return checkAtLevel(
      {
        operations: this.#recorder
          .history()
          .operations.filter(({ key }) => typeof key === 'string' && letters.includes(key.charAt(0))),
      },
      this.level,
    )
  }
}

const formatValue = (value: Value): string | null => (value === null ? null : JSON.stringify(value))
