/** Counts one group's messages and bytes, per peer and message kind. */
import type { FrameRefusal, ProtocolMachine } from '../../core/machine'
import type { PeerTraffic } from './types'

export class GroupTraffic {
  readonly #peers = new Map<string, Traffic>()
  readonly #nodeId: string
  readonly #machine: ProtocolMachine

  constructor(nodeId: string, initialMembers: ProtocolMachine['members'], machine: ProtocolMachine) {
    this.#nodeId = nodeId
    this.#machine = machine
    for (const { id } of initialMembers) if (id !== nodeId) this.#peers.set(id, new Traffic())
  }

  /** Null if `id` is not a known member. */
  ofPeer(id: string): Traffic | null {
    const found = this.#peers.get(id)
    if (found !== undefined) return found
    if (id === this.#nodeId || !this.#machine.members.some((member) => member.id === id)) return null
    const traffic = new Traffic()
    this.#peers.set(id, traffic)
    return traffic
  }

  snapshot(): Record<string, PeerTraffic> {
    return Object.fromEntries([...this.#peers].map(([id, traffic]) => [id, traffic.snapshot()]))
  }
}

class Traffic {
  readonly #sent = new Map<string, number>()
  readonly #received = new Map<string, number>()
  #bytesSent = 0
  #bytesReceived = 0
  #malformed = 0
  readonly #refused = new Map<FrameRefusal, number>()

  sent(kind: string, bytes: number): void {
    this.#sent.set(kind, (this.#sent.get(kind) ?? 0) + 1)
    this.#bytesSent += bytes
  }

  /** `kind` is null where the frame did not decode. */
  received(kind: string | null, bytes: number): void {
    this.#bytesReceived += bytes
    if (kind === null) this.#malformed++
    else this.#received.set(kind, (this.#received.get(kind) ?? 0) + 1)
  }

  refused(reason: FrameRefusal): void {
    this.#refused.set(reason, (this.#refused.get(reason) ?? 0) + 1)
  }

  snapshot(): PeerTraffic {
    return {
      sent: Object.fromEntries(this.#sent),
      received: Object.fromEntries(this.#received),
      bytesSent: this.#bytesSent,
      bytesReceived: this.#bytesReceived,
      malformed: this.#malformed,
      refused: Object.fromEntries(this.#refused),
    }
  }
}
