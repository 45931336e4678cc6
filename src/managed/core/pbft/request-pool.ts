/**
 * A PBFT replica's unexecuted requests, oldest first: those of its own clients, and those that other replicas
 * forwarded. Each source has a quota.
 *
 * A batch _item_ is a client `command`, a `marker` (a no-op that linearizable reads wait for) or a `repeat` (a client's
 * retry of an executed command). Markers and repeats are _repeatable_: no duplicate filter stops them, so their size is
 * tracked separately. A _token_ is the number that identifies a pending local request.
 */
import { ITEM_OVERHEAD_BYTES } from './batch'
import { REQUEST_BYTES_PER_SOURCE_MAX, REQUESTS_PER_SOURCE_MAX } from './limits'
import type { Item } from './types'

export interface PendingRequest {
  readonly item: Item
  /** The replica whose quota it counts against: the forwarder, or this replica for its own clients. */
  readonly source: number
  /** Tokens of the local proposals that wait for it. */
  readonly tokens: number[]
  /** For a marker, tokens of the local reads that wait for it. */
  readonly reads: number[]
  readonly sinceTick: number
  /** The tick at which it was last forwarded; null if not yet in this view. */
  sentAtTick: number | null
  /** Ticks in this view for which the request was the oldest of its source while this replica watched the primary. */
  ticksAsOldest: number
  /** This replica, as primary, has assigned it a sequence number in this view. */
  isAssigned: boolean
}

/** One source's use of its quota. */
interface Account {
  requests: number
  bytes: number
  repeatableBytes: number
}

export class RequestPool {
  readonly #pending = new Map<string, PendingRequest>()
  readonly #accounts: Account[]
  #unsent = 0

  constructor(replicas: number) {
    this.#accounts = Array.from({ length: replicas }, () => ({ requests: 0, bytes: 0, repeatableBytes: 0 }))
  }

  get size(): number {
    return this.#pending.size
  }

  /** True if some request has been neither forwarded nor assigned in this view. */
  get hasNew(): boolean {
    return this.#unsent > 0
  }

  get(id: string): PendingRequest | undefined {
    return this.#pending.get(id)
  }

  values(): IterableIterator<PendingRequest> {
    return this.#pending.values()
  }

  oldest(): PendingRequest | null {
    for (const request of this.#pending.values()) return request
    return null
  }

  /** The encoded size of the unassigned markers and repeats from `source`. */
  repeatableBytes(source: number): number {
    return (this.#accounts[source] as Account).repeatableBytes
  }

  #countRepeatable({ item, source }: PendingRequest, sign: 1 | -1): void {
    const account = this.#accounts[source] as Account
    if (item.kind !== 'command') account.repeatableBytes += sign * (item.data.length + ITEM_OVERHEAD_BYTES)
  }

  /** Returns the new or existing request, or null if `source` is over its quota. */
  add(item: Item, source: number, tick: number): PendingRequest | null {
    const known = this.#pending.get(item.id)
    if (known) return known
    const account = this.#accounts[source] as Account
    if (account.requests >= REQUESTS_PER_SOURCE_MAX || account.bytes + item.data.length > REQUEST_BYTES_PER_SOURCE_MAX)
      return null
    account.requests++
    account.bytes += item.data.length
    const request = {
      item,
      source,
      tokens: [],
      reads: [],
      sinceTick: tick,
      sentAtTick: null,
      ticksAsOldest: 0,
      isAssigned: false,
    }
    this.#pending.set(item.id, request)
    this.#unsent++
    this.#countRepeatable(request, 1)
    return request
  }

  markSent(request: PendingRequest, tick: number): void {
    if (request.sentAtTick === null && !request.isAssigned) this.#unsent--
    request.sentAtTick = tick
  }

  markAssigned(request: PendingRequest): void {
    if (request.sentAtTick === null && !request.isAssigned) this.#unsent--
    if (!request.isAssigned) this.#countRepeatable(request, -1)
    request.isAssigned = true
  }

  /** Removes and returns a request; null if it is not pending. */
  take(id: string): PendingRequest | null {
    const request = this.#pending.get(id)
    if (!request) return null
    this.#pending.delete(id)
    if (request.sentAtTick === null && !request.isAssigned) this.#unsent--
    const account = this.#accounts[request.source] as Account
    if (!request.isAssigned) this.#countRepeatable(request, -1)
    account.requests--
    account.bytes -= request.item.data.length
    return request
  }

  /** In a new view, every request must be ordered or forwarded again. */
  beginView(): void {
    this.#unsent = this.#pending.size
    for (const request of this.#pending.values()) {
      request.sentAtTick = null
      request.ticksAsOldest = 0
      if (request.isAssigned) this.#countRepeatable(request, 1)
      request.isAssigned = false
    }
  }
}
