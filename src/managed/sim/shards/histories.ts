/** What the clients asked and were told: one history for each promise. */
import {
  checkBank,
  HistoryRecorder,
  listAppendCheck,
  parseTransactions,
  type History,
  type Value,
} from '../../core/checker'
import { judge, type Judgement } from '../judge'
import type { Broken } from '../ledger'
import { judgeAt } from '../workload/levels'
import type { ShardCluster } from './cluster'

/** `objects`: registers, pairs, queues and counters at the strong level. */
export type HistoryName = 'objects' | 'read-your-writes' | 'causal' | 'lists' | 'bank'
/** `void`: the request had no effect and saw nothing. `fail`: it had no effect, and the model may ask why. */
export type Ending = 'ok' | 'fail' | 'info' | 'void'

export const FIRST_BALANCE = 100

export class Histories {
  readonly #cluster: ShardCluster
  readonly #kept = new Map<HistoryName, { readonly recorder: HistoryRecorder; readonly voided: Set<number> }>()

  constructor(cluster: ShardCluster) {
    this.#cluster = cluster
  }

  /** Records the beginning of a request, and returns what records its end. */
  invoke(
    name: HistoryName,
    client: string,
    f: string,
    key: string | null,
    input: Value,
  ): (ending: Ending, output?: Value) => void {
    const cluster = this.#cluster
    const kept = this.#kept.get(name) ?? { recorder: new HistoryRecorder(), voided: new Set<number>() }
    this.#kept.set(name, kept)
    const id = kept.recorder.invoke(client, f, key, input, cluster.nowMs)
    return (ending, output = null) => {
      if (ending === 'void') kept.voided.add(id)
      else kept.recorder.complete(id, ending, output, cluster.nowMs)
      cluster.trace.hash.text(`${ending} ${JSON.stringify(output)}`)
      cluster.trace.counts[
        ending === 'ok' ? 'operationsOk' : ending === 'info' ? 'operationsUnknown' : 'operationsFailed'
      ]++
    }
  }

  judge(): Judgement {
    const objects = judge(this.#history('objects'))
    const broken =
      objects.broken ??
      judgeAt(this.#history('read-your-writes'), 'read-your-writes').broken ??
      judgeAt(this.#history('causal'), 'causal').broken ??
      this.#judgeLists() ??
      this.#judgeBank()
    return { verdict: broken === null ? objects.verdict : 'violated', broken }
  }

  #history(name: HistoryName): History {
    const kept = this.#kept.get(name)
    return { operations: kept?.recorder.history().operations.filter(({ index }) => !kept.voided.has(index)) ?? [] }
  }

  #judgeLists(): Broken | null {
    const broken = (message: string): Broken => ({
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

  #judgeBank(): Broken | null {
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
