/** Records and checks the client histories of a sharded simulation, one for each consistency guarantee. */
import {
  checkBank,
  HistoryRecorder,
  listAppendCheck,
  parseTransactions,
  type History,
  type Value,
} from '../../core/checker'
import { checkHistory, type HistoryCheck } from '../check-history'
import type { InvariantFailure } from '../applied-log'
import { checkAtLevel } from '../workload/levels'
import type { ShardCluster } from './cluster'

/** `objects`: registers, pairs, queues and counters at the strong level. */
export type HistoryName = 'objects' | 'read-your-writes' | 'causal' | 'lists' | 'bank'
/**
 * Jepsen's outcomes (`info` is indeterminate), plus `void`: no effect and nothing observed, so it is omitted. A `fail`
 * also had no effect, but the model may check its cause.
 */
export type Completion = 'ok' | 'fail' | 'info' | 'void'

export const FIRST_BALANCE = 100

export class Histories {
  readonly #cluster: ShardCluster
  readonly #recordings = new Map<HistoryName, { readonly recorder: HistoryRecorder; readonly voided: Set<number> }>()

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
  }

  /** Records an invocation, and returns a function that records its completion. */
  invoke(
    name: HistoryName,
    client: string,
    f: string,
    key: string | null,
    input: Value,
  ): (completion: Completion, output?: Value) => void {
    const cluster = this.#cluster
    const recording = this.#recordings.get(name) ?? { recorder: new HistoryRecorder(), voided: new Set<number>() }
    this.#recordings.set(name, recording)
    const id = recording.recorder.invoke(client, f, key, input, cluster.nowMs)
    return (completion, output = null) => {
      if (completion === 'void') recording.voided.add(id)
      else recording.recorder.complete(id, completion, output, cluster.nowMs)
      cluster.trace.hash.text(`${completion} ${JSON.stringify(output)}`)
      cluster.trace.counts[
        completion === 'ok' ? 'operationsOk' : completion === 'info' ? 'operationsUnknown' : 'operationsFailed'
      ]++
    }
  }

  check(): HistoryCheck {
    const objects = checkHistory(this.#history('objects'))
    const broken =
      objects.broken ??
      checkAtLevel(this.#history('read-your-writes'), 'read-your-writes').broken ??
      checkAtLevel(this.#history('causal'), 'causal').broken ??
      this.#checkLists() ??
      this.#checkBank()
    return { verdict: broken === null ? objects.verdict : 'violated', broken }
  }

  #history(name: HistoryName): History {
    const recording = this.#recordings.get(name)
    return {
      operations: recording?.recorder.history().operations.filter(({ index }) => !recording.voided.has(index)) ?? [],
    }
  }

  #checkLists(): InvariantFailure | null {
    const broken = (message: string): InvariantFailure => ({
      invariant: 'Strict Serializability',
      source: 'Kingsbury and Alvaro 2020',
      message,
    })
    const transactions = parseTransactions(this.#history('lists'))
    if ('expected' in transactions) return broken(`The checker expected ${transactions.expected}.`)
    const check = listAppendCheck(transactions)
    for (;;) {
      const next = check.next()
      if (next.done !== true) continue
      const [anomaly] = next.value.anomalies
      return anomaly ? broken(`${anomaly.name}: ${anomaly.because.join('; ')}.`) : null
    }
  }

  #checkBank(): InvariantFailure | null {
    const { verdict, sentence } = checkBank(
      this.#history('bank'),
      BigInt(FIRST_BALANCE * this.#cluster.plan.workload.keys),
    )
    return verdict === 'violated'
      ? {
          invariant: 'Constant Sum',
          source: "Jepsen's bank",
          message: sentence ?? 'The sum of the accounts has changed.',
        }
      : null
  }
}
