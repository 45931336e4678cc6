/**
 * Carries messages between nodes: the network model decides whether and when each arrives, and the trace records it.
 *
 * Twins are two copies of a Byzantine node under one identity, of which only one receives each message.
 */
import { EVENTS } from './events'
import type { Delivery, Network } from './network'
import type { SimulatedNode } from './node'
import type { EventQueue, Scheduled } from './queue'
import type { Trace } from './trace'
import type { Twins } from './twins'
import type { DropReason } from './types'

interface TransportEnvironment {
  readonly nowMs: number
  readonly network: Network
  readonly twins: Twins
  /** Called when a pending `drop` fault hits its message. */
  readonly countFault: (kind: 'drop') => void
}

export class Transport {
  readonly #world: TransportEnvironment
  readonly #queue: EventQueue<SimulatedNode>
  readonly #trace: Trace
  #messages = 0

  constructor(world: TransportEnvironment, queue: EventQueue<SimulatedNode>, trace: Trace) {
    this.#world = world
    this.#queue = queue
    this.#trace = trace
  }

  send(from: SimulatedNode, to: SimulatedNode, bytes: Uint8Array, kind: string): void {
    const trace = this.#trace
    const { nowMs, network, twins } = this.#world
    const id = ++this.#messages
    trace.counts.messagesSent++
    trace.hash.time(nowMs)
    trace.hash.number(from.index * 64 + to.index)
    trace.hash.bytes(bytes)
    const sent = twins.canReach(from, to.id)
      ? network.send(from.id, to.id, nowMs, kind)
      : { kind: 'lost' as const, why: 'partition' as const }
    if (sent.kind === 'lost') {
      if (sent.why === 'dropped') this.#world.countFault('drop')
      if (trace.hasListener) this.#emitSent(id, from.id, to.id, bytes, kind, nowMs, false)
      return this.#dropped(id, from.id, to.id, kind, sent.why)
    }
    this.#enqueue(id, from, to, bytes, kind, sent.delivery, false)
    if (sent.duplicate === null) return
    trace.counts.messagesDuplicated++
    trace.cover('message-duplicated')
    this.#enqueue(++this.#messages, from, to, bytes, kind, sent.duplicate, true)
  }

  /** Returns the node that receives the message, which may be paused; null if the link was cut or the node is down. */
  arrive(
    addressee: SimulatedNode,
    { from, a: id, b: copy, note: kind }: Scheduled<SimulatedNode>,
  ): SimulatedNode | null {
    const trace = this.#trace
    const { nowMs, network, twins } = this.#world
    if (network.isCut(from, addressee.id)) {
      this.#dropped(id, from, addressee.id, kind, 'partition')
      return null
    }
    const node = twins.receiver(addressee, from, copy)
    if (!node.isUp) {
      this.#dropped(id, from, addressee.id, kind, 'node-down')
      return null
    }
    trace.counts.messagesDelivered++
    trace.hash.number(id)
    if (trace.hasListener) trace.emit({ kind: 'delivered', atMs: nowMs, id, from, to: addressee.id, message: kind })
    return node
  }

  #enqueue(
    id: number,
    from: SimulatedNode,
    to: SimulatedNode,
    bytes: Uint8Array,
    kind: string,
    { atMs, isReordered }: Delivery,
    isDuplicate: boolean,
  ): void {
    const trace = this.#trace
    if (isReordered) {
      trace.counts.messagesReordered++
      trace.cover('message-reordered')
    }
    this.#queue.push(atMs, EVENTS.deliver, to, id, from.copy, from.id, bytes, kind)
    if (trace.hasListener) this.#emitSent(id, from.id, to.id, bytes, kind, atMs, isDuplicate)
  }

  #emitSent(
    id: number,
    from: string,
    to: string,
    bytes: Uint8Array,
    message: string,
    deliverAtMs: number,
    isDuplicate: boolean,
  ): void {
    this.#trace.emit({
      kind: 'sent',
      atMs: this.#world.nowMs,
      id,
      from,
      to,
      message,
      bytes: bytes.length,
      deliverAtMs,
      isDuplicate,
    })
  }

  #dropped(id: number, from: string, to: string, message: string, why: DropReason): void {
    this.#trace.counts.messagesDropped++
    if (this.#trace.hasListener)
      this.#trace.emit({ kind: 'dropped', atMs: this.#world.nowMs, id, from, to, message, why })
  }
}
