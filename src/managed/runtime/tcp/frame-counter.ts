/**
 * Counts the lost and duplicated frames from one peer. Each ping carries its sequence number among the frames of its
 * connection, and frames stay in order. As in RTCP reports (RFC 3550, section 6.4.1), a loss and a duplicate between
 * the same two pings cancel out.
 */
import type { FrameCounts } from '../ports'

export class FrameCounter {
  /** As of the latest ping. Null until a numbered one arrives; earlier versions send none. */
  counts: FrameCounts | null = null

  /** Returns the function to call for each frame of a new connection: with a ping's sequence number, or else null. */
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
