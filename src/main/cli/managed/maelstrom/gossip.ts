/**
 * Replicates a map to all nodes over a lossy network, using state-based replication with deltas (Almeida, Shoker and
 * Baquero, "Delta state replicated data types", 2018). Two values of one key are joined. A join is commutative,
 * associative and idempotent, so order and duplicates do not matter. Items are retransmitted until the peer
 * acknowledges them.
 */
import type { Body, Json } from './message'
import type { WorkloadHost } from './workload'

/** The retransmission interval for an unacknowledged message. */
const RETRY_MS = 400
const CHECK_MS = 100
/** The maximum number of items per message. The rest follows after the acknowledgement. */
const ITEMS_MAX = 512
/** The maximum JSON size of a message, far below a reader's line limit. A larger item is sent alone. */
const MESSAGE_CHARACTERS_MAX = 1024 * 1024

export interface Lattice<Value extends Json> {
  /** Returns null if the value is invalid. */
  readonly parse: (raw: Json) => Value | null
  /** Must return the old value itself if the new one adds nothing. */
  readonly join: (old: Value, fresh: Value) => Value
}

interface Peer {
  /** Keys whose current value the peer may lack. */
  readonly missing: Set<string>
  /**
   * The unacknowledged message, which is retransmitted unchanged. With a new id per retry and an RTT above the retry
   * interval, every acknowledgement would look outdated, and the peer would never get past the first items.
   */
  sent: { readonly id: number; readonly items: readonly (readonly [string, Json])[]; atMs: number } | null
}

export class Gossip<Value extends Json> {
  readonly #host: WorkloadHost
  readonly #lattice: Lattice<Value>
  readonly #values = new Map<string, Value>()
  readonly #peers = new Map<string, Peer>()
  #nextId = 1

  constructor(host: WorkloadHost, lattice: Lattice<Value>) {
    this.#host = host
    this.#lattice = lattice
    this.setPeers(host.nodeIds)
    host.every(CHECK_MS, () => {
      for (const id of this.#peers.keys()) this.#sendDelta(id)
    })
  }

  values(): Value[] {
    return [...this.#values.values()]
  }

  /** Sets the peers that this node sends to. The resulting graph must connect all nodes. */
  setPeers(ids: readonly string[]): void {
    for (const id of this.#peers.keys()) if (!ids.includes(id)) this.#peers.delete(id)
    for (const id of ids) {
      if (id === this.#host.nodeId || this.#peers.has(id)) continue
      this.#peers.set(id, { missing: new Set(this.#values.keys()), sent: null })
      this.#sendDelta(id)
    }
  }

  set(key: string, value: Value): void {
    if (!this.#join(key, value)) return
    for (const [id, peer] of this.#peers) {
      peer.missing.add(key)
      this.#sendDelta(id)
    }
  }

  receive(from: string, body: Body): void {
    if (body.type === 'gossip') this.#mergeDelta(from, body)
    else if (body.type === 'gossip_ok') this.#onAcknowledgement(from, body)
  }

  #join(key: string, value: Value): boolean {
    const old = this.#values.get(key)
    const joined = old === undefined ? value : this.#lattice.join(old, value)
    if (old === joined) return false
    this.#values.set(key, joined)
    return true
  }

  #mergeDelta(from: string, { id, items }: Body): void {
    if (typeof id !== 'number' || !Array.isArray(items)) return
    const learned: string[] = []
    for (const item of items as readonly Json[]) {
      if (!Array.isArray(item) || typeof item[0] !== 'string') continue
      const [key, raw = null] = item as [string, Json?]
      const value = this.#lattice.parse(raw)
      if (value === null) continue
      if (this.#join(key, value)) learned.push(key)
      // The sender has the value that it sent, so it needs no update if that value covers ours.
      if (this.#lattice.join(value, this.#values.get(key) as Value) === value)
        this.#peers.get(from)?.missing.delete(key)
    }
    this.#host.send(from, { type: 'gossip_ok', id })
    for (const [peerId, peer] of this.#peers) {
      if (peerId === from) continue
      for (const key of learned) peer.missing.add(key)
      this.#sendDelta(peerId)
    }
  }

  #onAcknowledgement(from: string, { id }: Body): void {
    const peer = this.#peers.get(from)
    if (!peer?.sent || peer.sent.id !== id) return
    for (const [key, value] of peer.sent.items) if (this.#values.get(key) === value) peer.missing.delete(key)
    peer.sent = null
    this.#sendDelta(from)
  }

  #sendDelta(id: string): void {
    const peer = this.#peers.get(id) as Peer
    const nowMs = this.#host.nowMs()
    if (peer.missing.size === 0 || (peer.sent !== null && nowMs - peer.sent.atMs < RETRY_MS)) return
    peer.sent ??= { id: this.#nextId++, items: this.#itemsFor(peer), atMs: nowMs }
    peer.sent.atMs = nowMs
    this.#host.send(id, { type: 'gossip', id: peer.sent.id, items: peer.sent.items })
  }

  #itemsFor({ missing }: Peer): (readonly [string, Value])[] {
    const items: (readonly [string, Value])[] = []
    let characters = 0
    for (const key of missing) {
      const item = [key, this.#values.get(key) as Value] as const
      characters += JSON.stringify(item).length
      if (items.length >= ITEMS_MAX || (items.length > 0 && characters > MESSAGE_CHARACTERS_MAX)) break
      items.push(item)
    }
    return items
  }
}
