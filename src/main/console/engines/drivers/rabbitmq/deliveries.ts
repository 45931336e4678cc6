/** Counts deliveries. Each node counts those to its own consumers, and only a queue's statistics have the sum. */
import type { StepFacts } from '#core/observation'
import { DriverError } from '../../connection/errors'
import type { ManagementApi } from './management-api'
import { DELIVERY_COLUMNS, type ApiResponse, type Queue } from './responses'

/** In one round, however many queues have a backlog. */
const REQUESTS_MAX = 10

function stepOf(queue: ApiResponse<'queue'>): StepFacts | undefined {
  const { consumers = 0, messages_ready: ready = 0, messages_unacknowledged: unacknowledged = 0 } = queue
  const { deliver_get: delivered = 0, ack = 0 } = queue.message_stats
  // Statistics may be off, and do not cover every protocol.
  if (delivered === 0) return undefined
  return {
    position: BigInt(Math.round(delivered)),
    activity: `${ack} ${unacknowledged}`,
    isBehind: consumers > 0 && ready > 0,
    reason: { detail: `messages_ready ${ready}, messages_unacknowledged ${unacknowledged}, consumers ${consumers}` },
  }
}

export class Deliveries {
  /** By group id: its last count, and the round since which it has had it. */
  #seen = new Map<string, { readonly position?: bigint | undefined; readonly round: number }>()
  #round = 0

  /** Returns the steps by group id. Queues that deliver take turns, and one that stands still is read every time. */
  async read(api: Pick<ManagementApi, 'get'>, backlogged: readonly Queue[]): Promise<ReadonlyMap<string, StepFacts>> {
    const [steps, round] = [new Map<string, StepFacts>(), (this.#round += 1)]
    const seen = new Map(backlogged.map(({ groupId }) => [groupId, this.#seen.get(groupId) ?? { round: round - 1 }]))
    const roundOf = ({ groupId }: Queue): number => seen.get(groupId)?.round ?? 0
    const chosen = backlogged.toSorted((one, other) => roundOf(one) - roundOf(other)).slice(0, REQUESTS_MAX)
    this.#seen = seen
    for (const { groupId, vhost, name } of chosen) {
      const step = await api
        .get('queue', `${encodeURIComponent(vhost)}/${encodeURIComponent(name)}${DELIVERY_COLUMNS}`)
        .then(
          ({ reported }) => stepOf(reported),
          // The queue may have been deleted.
          (error: unknown) => (error instanceof DriverError ? undefined : Promise.reject(error as Error)),
        )
      if (step !== undefined) steps.set(groupId, step)
      if (step === undefined || step.position !== seen.get(groupId)?.position)
        seen.set(groupId, { position: step?.position, round })
    }
    return steps
  }
}
