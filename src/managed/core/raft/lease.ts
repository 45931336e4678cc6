/**
 * The leader's lease for local reads (thesis, section 6.4.1). A quorum acknowledged a heartbeat sent at
 * `startedAtTick`. Each of those members withholds its vote for an election timeout after receiving it, so no other
 * leader can be elected in that time. This assumes that clock drift stays within the configured bound.
 */
export class Lease {
  #startedAtTick: number | null = null
  #isRevoked = false

  /** Called when a quorum has acknowledged the heartbeat sent at `tick`. */
  renew(tick: number): void {
    if (this.#startedAtTick === null || tick > this.#startedAtTick) this.#startedAtTick = tick
  }

  /** Revokes the lease for the rest of the term. Called on TimeoutNow, because that election bypasses the lease. */
  revoke(): void {
    this.#isRevoked = true
  }

  clear(): void {
    this.#startedAtTick = null
    this.#isRevoked = false
  }

  holds(tick: number, lengthTicks: number): boolean {
    return !this.#isRevoked && this.#startedAtTick !== null && tick - this.#startedAtTick < lengthTicks
  }
}
