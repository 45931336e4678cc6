/**
 * Counts the frames of one peer against the peer's own count. Each probe carries its sequence number among the frames
 * of its connection, and frames keep their order. As in the reports of RTCP (RFC 3550, section 6.4.1), a loss and a
 * double between the same two probes cancel out.
 */
import type { FrameCounts } from '../ports'

export class Tally {
  /** As of the latest probe. Null until one with a number has come: earlier versions send none. */
  counts: FrameCounts | null = null

  /**
   * Returns the function that counts the frames of a new connection. It takes the number of a probe, and null for any
   * other frame.
   */
  connection(): (sequence: number | null) => void {
    let [arrived, lastSequence] = [0, 0]
    return (sequence) => {
      arrived += 1
      if (sequence === null || sequence < lastSequence) return
      const { received, missing, doubled } = this.counts ?? { received: 0, missing: 0, doubled: 0 }
      const extra = arrived - (sequence - lastSequence)
      this.counts = {
        received: received + arrived,
        missing: missing + Math.max(0, -extra),
        doubled: doubled + Math.max(0, extra),
      }
      arrived = 0
      lastSequence = sequence
    }
  }
}
