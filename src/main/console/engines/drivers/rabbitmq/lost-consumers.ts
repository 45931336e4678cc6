/** Finds the queues that have lost their consumers. Only a queue's statistics show how the last one left. */
import type { Reading } from '#core/observation'
import { DriverError } from '../../connection/errors'
import { BackgroundFetch } from '../../polling/background-fetch'
import { ConsumerWatch, type QueueSample } from '../../polling/consumer-watch'
import type { ManagementApi } from './management-api'
import { ABANDONMENT_COLUMNS, type ApiResponse, type Queue } from './responses'

/** However many queues wait without a consumer. */
const ROUND = { requestsMax: 10, apartMs: 15_000 } as const

export interface LedQueue extends QueueSample {
  readonly queue: Queue
}

/** A delivery that was neither acknowledged nor repeated went back to the queue when its channel closed. */
function abandonedForMs({ messages_ready: ready = 0, message_stats: stats }: ApiResponse<'queue'>): number | undefined {
  const { deliver = 0, ack = 0, redeliver = 0, publish_details: { rate = 0 } = {} } = stats
  return deliver > ack + redeliver && rate > 0 ? (1_000 * ready) / rate : undefined
}

export class LostConsumers {
  readonly statistics = new BackgroundFetch(
    () => this.#readStatistics(),
    () => ROUND.apartMs,
  )
  readonly #api: Pick<ManagementApi, 'get'>
  readonly #watch = new ConsumerWatch('rabbitmq.consumers-lost')
  /** By group id, for the queues that wait without a consumer, the least recently read first. */
  readonly #unattended = new Map<string, { readonly queue: Queue; readonly abandonedForMs?: number | undefined }>()
  #last: { readonly led: readonly LedQueue[]; readonly read: unknown; readonly readings: Reading[] } | undefined

  constructor(api: Pick<ManagementApi, 'get'>) {
    this.#api = api
  }

  /** Call it with each poll. It never waits. */
  readings(led: readonly LedQueue[]): Reading[] {
    const read = this.statistics.latest
    if (led !== this.#last?.led || read !== this.#last.read) this.#last = { led, read, readings: this.#judge(led) }
    if (this.#unattended.size > 0) void this.statistics.refresh()
    return this.#last.readings
  }

  #judge(led: readonly LedQueue[]): Reading[] {
    const waiting = new Map(led.flatMap((each) => (each.ready > 0 && !each.hasConsumers ? [[each.id, each]] : [])))
    for (const id of this.#unattended.keys()) if (!waiting.has(id)) this.#unattended.delete(id)
    for (const [id, { queue }] of waiting) if (!this.#unattended.has(id)) this.#unattended.set(id, { queue })
    const samples = led.map((each) => ({ ...each, abandonedForMs: this.#unattended.get(each.id)?.abandonedForMs }))
    return this.#watch.readings(samples, performance.now())
  }

  async #readStatistics(): Promise<void> {
    for (const [id, { queue }] of [...this.#unattended].slice(0, ROUND.requestsMax)) {
      const path = `${encodeURIComponent(queue.vhost)}/${encodeURIComponent(queue.name)}${ABANDONMENT_COLUMNS}`
      const forMs = await this.#api.get('queue', path).then(
        ({ reported }) => abandonedForMs(reported),
        // The queue may have been deleted.
        (error: unknown) => (error instanceof DriverError ? undefined : Promise.reject(error as Error)),
      )
      if (this.#unattended.delete(id)) this.#unattended.set(id, { queue, abandonedForMs: forMs })
    }
  }
}
