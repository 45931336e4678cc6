import { StringDecoder } from 'node:string_decoder'

/** It cannot occur inside a JSON string, where its quotes would be escaped. */
const START = Buffer.from('"managedFields":[')
const [QUOTE, BACKSLASH, OPEN, CLOSE] = Buffer.from('"\\[]')

/**
 * Decodes a stream of JSON, and empties each `managedFields`. They are half of a list, and their thousands of distinct
 * keys cost the parser most of its memory. One whose start is split between two chunks is left as it is.
 */
export class ManagedFieldsFilter {
  readonly #decoder = new StringDecoder()
  /** How many arrays are open in the field that is being skipped. */
  #depth = 0
  #isInString = false
  #isEscaped = false

  decode(chunk: Buffer): string {
    let text = ''
    for (let at = this.#skip(chunk, 0); at < chunk.length;) {
      const found = chunk.indexOf(START, at)
      const end = found < 0 ? chunk.length : found + START.length
      text += this.#decoder.write(chunk.subarray(at, end))
      this.#depth = found < 0 ? 0 : 1
      at = this.#skip(chunk, end)
    }
    return text
  }

  /** Returns the position of the field's closing bracket, or the end of the chunk. */
  #skip(chunk: Buffer, from: number): number {
    if (this.#depth === 0) return from
    for (let at = from; at < chunk.length; at += 1) {
      const byte = chunk[at]
      if (this.#isEscaped) this.#isEscaped = false
      else if (byte === QUOTE) this.#isInString = !this.#isInString
      else if (this.#isInString) this.#isEscaped = byte === BACKSLASH
      else if (byte === OPEN) this.#depth += 1
      else if (byte === CLOSE && (this.#depth -= 1) === 0) return at
    }
    return chunk.length
  }
}
