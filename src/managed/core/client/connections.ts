/** A client's connection pool: at most one connection per member, dialled on demand, with a delay before redialling. */
import { CLIENT_LIMITS } from './limits'
import type { ClientOptions, Connection } from './ports'
import type { Member } from './types'

export interface ConnectionsOptions extends ClientOptions {
  /** The protocol that the client declares; empty accepts any crash-tolerant one. */
  readonly protocol: string
  readonly onEnd?: (nodeId: string) => void
}

export class Connections {
  members: readonly Member[]
  /** The latest connection error, for the message of a failed operation. */
  lastReason = 'no member has answered yet'
  private readonly options: ConnectionsOptions
  private readonly open = new Map<string, Connection>()
  private readonly redialAtMs = new Map<string, number>()
  private nextLane = 0
  private closed = false

  constructor(options: ConnectionsOptions) {
    this.options = options
    this.members = options.members
  }

  /** Returns the existing connection, without dialling. */
  get(nodeId: string): Connection | undefined {
    return this.open.get(nodeId)
  }

  /** Dials if necessary. Null if the member is unknown, the redial delay has not passed, or the client is closed. */
  to(nodeId: string): Connection | null {
    const open = this.open.get(nodeId)
    if (open) return open
    const { ports, protocol, onEnd } = this.options
    const member = this.members.find((each) => each.nodeId === nodeId)
    if (member === undefined || this.closed || (this.redialAtMs.get(nodeId) ?? 0) > ports.nowMs()) return null
    const connection = ports.dial(member, protocol, (reason) => {
      this.open.delete(nodeId)
      this.redialAtMs.set(nodeId, ports.nowMs() + CLIENT_LIMITS.redialMs)
      this.lastReason = reason
      onEnd?.(nodeId)
    })
    this.open.set(nodeId, connection)
    return connection
  }

  /**
   * Returns the first open connection, starting at member index `lane` and dialling along the way. Skips silent members
   * and those in `avoided`. Null if none is left.
   */
  next(avoided: ReadonlySet<string> | null, lane = this.nextLane++): Connection | null {
    const { members } = this
    for (let i = 0; i < members.length; i++) {
      const { nodeId } = members[(lane + i) % members.length] as Member
      const connection = avoided?.has(nodeId) === true ? null : this.to(nodeId)
      if (connection?.isOpen === true && !connection.isSilent) return connection
    }
    return null
  }

  /** Closes the connections to members that are no longer listed. */
  closeRemoved(): void {
    for (const [nodeId, connection] of [...this.open]) {
      if (!this.members.some((member) => member.nodeId === nodeId)) connection.end('it is no member any more')
    }
  }

  close(): void {
    this.closed = true
    for (const connection of [...this.open.values()]) connection.end('the client was closed')
  }
}
