/** The interface between a node and its workload. */
import type { Body } from './message'

export interface WorkloadHost {
  readonly nodeId: string
  /** All nodes, this one included. */
  readonly nodeIds: readonly string[]
  /** Sends to another node. The message may be lost, delayed or reordered. */
  send(to: string, body: Body): void
  /** Writes to standard error. */
  log(text: string): void
  /** Monotonic milliseconds. */
  nowMs(): number
  /** Runs periodically until the node stops. */
  every(periodMs: number, run: () => void): void
}

export interface Workload {
  /**
   * Handles a client request. `respond` is called at most once, now or later. Returns false if the workload does not
   * support the request type.
   */
  request(body: Body, respond: (reply: Body) => void): boolean
  /** Handles a message from another node. */
  receive(from: string, body: Body): void
  stop(): void
}

export type OpenWorkload = (host: WorkloadHost) => Workload
