/** Buffers PBFT messages for views that this replica has not entered yet, in arrival order, with a limit per sender. */
import { FUTURE_BYTES_MAX, FUTURE_FRAMES_MAX } from './limits'

interface BufferedFrame {
  readonly sender: number
  readonly view: number
  readonly frame: Uint8Array
}

export class FutureFrames {
  #buffered: BufferedFrame[] = []
  readonly #counts: number[]
  readonly #bytes: number[]

  constructor(replicas: number) {
    this.#counts = new Array<number>(replicas).fill(0)
    this.#bytes = new Array<number>(replicas).fill(0)
  }

  get size(): number {
    return this.#buffered.length
  }

  /** In the order of their arrival. */
  get frames(): readonly Uint8Array[] {
    return this.#buffered.map(({ frame }) => frame)
  }

  /** Drops the frame if its sender is over the limit. A later status message triggers its retransmission. */
  add(sender: number, view: number, frame: Uint8Array): void {
    const count = this.#counts[sender] ?? FUTURE_FRAMES_MAX
    const bytes = (this.#bytes[sender] ?? 0) + frame.length
    if (count >= FUTURE_FRAMES_MAX || bytes > FUTURE_BYTES_MAX) return
    this.#counts[sender] = count + 1
    this.#bytes[sender] = bytes
    this.#buffered.push({ sender, view, frame })
  }

  /** Removes and returns the frames of `view`, and discards those of earlier views. */
  take(view: number): BufferedFrame[] {
    const due = this.#buffered.filter((each) => each.view === view)
    this.#buffered = this.#buffered.filter((each) => each.view > view)
    this.#counts.fill(0)
    this.#bytes.fill(0)
    for (const { sender, frame } of this.#buffered) {
      this.#counts[sender] = (this.#counts[sender] ?? 0) + 1
      this.#bytes[sender] = (this.#bytes[sender] ?? 0) + frame.length
    }
    return due
  }
}
