/** Joins the parts into which a container runtime has split a long line. Other streams' lines may come between them. */
import type { Framed } from './frames'

export const LINE_CHARACTERS_MAX = 128_000
const STREAMS_MAX = 128

export class PartJoiner {
  /** By origin and stream. */
  readonly #begun = new Map<string, Framed>()
  readonly #emit: (line: Framed) => void

  constructor(emit: (line: Framed) => void) {
    this.#emit = emit
  }

  add(part: Framed): void {
    if (!part.isPartial && this.#begun.size === 0) return this.#emit(part)
    const key = [part.member, part.path, part.stream].join(' ')
    const begun = this.#begun.get(key)
    this.#begun.delete(key)
    // In an export that has the newest records first, the next one is another line.
    const isApart = begun?.stamp && part.stamp && part.stamp.atMs < begun.stamp.atMs
    if (isApart) this.#emit(begun)
    const line = begun && !isApart ? { ...begun, text: (begun.text + part.text).slice(0, LINE_CHARACTERS_MAX) } : part
    if (part.isPartial && this.#begun.size < STREAMS_MAX) this.#begun.set(key, line)
    else this.#emit(line)
  }

  /** Gives up the lines whose last part has not come. */
  end(): void {
    for (const line of this.#begun.values()) this.#emit(line)
    this.#begun.clear()
  }
}
