/** The options and callbacks of the TCP transport. */
import type { Log, Room } from '../ports'
import type { Credentials } from '#trust/credentials'

export interface TcpMember {
  readonly nodeId: string
  readonly host: string
  readonly port: number
}

/** The faults to inject into the frames for one peer. Mirrors `LinkRule` in the agent's contract. */
export interface OutgoingRule {
  readonly to: string
  readonly cut: boolean
  readonly latencyMs: number
  readonly jitterMs: number
  /** Share of frames that are lost. */
  readonly loss: number
  /** Share of frames that arrive twice. Default: 0. */
  readonly duplication?: number
  readonly bytesPerSecondMax: number | null
}

/** The node's end of a client connection. */
export interface ClientConnection {
  /** Backpressure for replies to reads, which can be deferred. */
  readonly room: () => Room
  /** Queues a frame; it leaves with the others of this turn. Does nothing once the connection is closed. */
  send(frame: Uint8Array): void
  close(): void
}

export interface ClientHandlers {
  /** The frame is a view of a buffer that is never reused. */
  onFrame(frame: Uint8Array): void
  onClose(): void
}

export interface TcpOptions {
  /** This member's identity, certificate and private key. */
  readonly credentials: Credentials
  readonly listen: { readonly host: string; readonly port: number }
  /** The cluster's protocol, regardless of its groups. A dialler that declares another is refused. */
  readonly protocol: string
  /**
   * Clients must declare the protocol, because one that trusts a single leader's reply would be wrong (PBFT, shards).
   */
  readonly requiresClientProtocol: boolean
  /** All members, itself included or not; `setMembers` replaces them. */
  readonly members: readonly TcpMember[]
  readonly nowMs: () => number
  /** A float in [0, 1): jitter and loss. */
  readonly random: () => number
  readonly log: Log
  /**
   * A frame from a peer, for one of the groups. Views of it may be kept. `isOptional`: it was sent by `sendOptional`.
   */
  readonly onFrame: (from: string, frame: Uint8Array, group: number, isOptional: boolean) => void
  /**
   * A peer's connections have ended and a new one is refused: its process is probably gone. Called for each refusal.
   */
  readonly onGone?: (peerId: string) => void
  readonly onClient: (connection: ClientConnection) => ClientHandlers
}
