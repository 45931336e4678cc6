/**
 * The connections of a client, one to a member at most, dialled when they are wanted and not again at once after they
 * ended.
 */
import { CLIENT_LIMITS } from './limits'
import type { ClientOptions, Connection } from './ports'
import type { Member } from './types'

export interface ConnectionsOptions extends ClientOptions {
  /** What the client says that it speaks; empty: whatever the member speaks. */
  readonly protocol: string
  readonly onEnd?: (nodeId: string) => void
}

export class Connections {
  members: readonly Member[]
  /** Why there is no answer, for a person. */
  lastReason = 'no member has answered yet'
  private readonly options: ConnectionsOptions
  private readonly open = new Map<string, Connection>()
  private readonly redialAtMs = new Map<string, number>()
  private turn = 0
  private closed = false

  constructor(options: ConnectionsOptions) {
    this.options = options
    this.members = options.members
  }

  /** The connection that is open; none is dialled. */
  get(nodeId: string): Connection | undefined {
    return this.open.get(nodeId)
  }

  /** Dials where none is open. Null where the member is not known, was left a moment ago, or the client is closed. */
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
   * Returns the first open connection from the place of `lane` on. Skips silent members and those in `avoided`, and
   * dials on its way. Null if none is left.
   */
  next(avoided: ReadonlySet<string> | null, lane = this.turn++): Connection | null {
    const { members } = this
    for (let i = 0; i < members.length; i++) {
      const { nodeId } = members[(lane + i) % members.length] as Member
      const connection = avoided?.has(nodeId) === true ? null : this.to(nodeId)
      if (connection?.isOpen === true && !connection.isSilent) return connection
    }
    return null
  }

  /** Ends those to members that are not named any more. */
  endStrangers(): void {
    for (const [nodeId, connection] of [...this.open]) {
      if (!this.members.some((member) => member.nodeId === nodeId)) connection.end('it is no member any more')
    }
  }

  close(): void {
    this.closed = true
    for (const connection of [...this.open.values()]) connection.end('the client was closed')
  }
}
