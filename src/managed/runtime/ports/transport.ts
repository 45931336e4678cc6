/**
 * The driver's network interface: unreliable delivery of frames between a cluster's nodes, with no order across peers.
 */
import type { KeyExchange } from '#core/observation'

/** Frames from one peer since this process started. The peer sent `received + missing - doubled`. */
export interface FrameCounts {
  readonly received: number
  readonly missing: number
  readonly doubled: number
}

/** The state of the link to one peer. */
export interface LinkStatistics {
  readonly peerId: string
  readonly connected: boolean
  /** The smoothed RTT of the transport's pings; null before the first. */
  readonly rttMs: number | null
  /** Sent to the peer over the last second or so. */
  readonly bytesPerSecond: number
  /** Since something was last received from the peer; null if nothing ever was. */
  readonly silentForMs: number | null
  /** Absent if the peer does not number its frames. */
  readonly frames?: FrameCounts
  /** Absent while disconnected. */
  readonly keyExchange?: KeyExchange
}

/** Backpressure from a client: its send buffer has room, is full, or the client has disconnected. */
export type Room = 'free' | 'full' | 'gone'

export interface Transport {
  /**
   * Queues a frame, or drops it if the peer's queue is full or the link is down. Never blocks or throws. `kind` is only
   * for tracing.
   */
  send(to: string, frame: Uint8Array, kind?: string): void
  statistics(): readonly LinkStatistics[]
}
