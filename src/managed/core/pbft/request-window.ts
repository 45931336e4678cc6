/**
 * The ids of the most recently executed PBFT requests, for duplicate suppression. The window is part of the
 * checkpointed state, so all replicas skip the same duplicates. Older duplicates and deliberate retries are handled by
 * the state machine's sessions.
 */
import { fromHex, toHex } from '#core/base'
import { ID_BYTES } from './batch'
import { REQUEST_WINDOW } from './limits'

export class RequestWindow {
  readonly #capacity: number
  /** In order of execution, the oldest first. */
  readonly #ids = new Set<string>()
  /** The last encoding, and the ids added since. Each checkpoint encodes the window, and most of it has not changed. */
  #encoded: Uint8Array = new Uint8Array(0)
  #added: string[] = []

  constructor(capacity = REQUEST_WINDOW) {
    this.#capacity = capacity
  }

  has(id: string): boolean {
    return this.#ids.has(id)
  }

  add(id: string): void {
    if (this.#ids.has(id)) return
    this.#ids.add(id)
    this.#added.push(id)
    if (this.#ids.size <= this.#capacity) return
    for (const oldest of this.#ids) {
      this.#ids.delete(oldest)
      return
    }
  }

  /** Dry run of `add`: whether each id would be new if added in this order. `ids` must not exceed the capacity. */
  wouldAdd(ids: readonly string[]): boolean[] {
    const added = new Set<string>()
    const evicted = new Set<string>()
    const oldest = this.#ids.values()
    return ids.map((id) => {
      if (added.has(id) || (this.#ids.has(id) && !evicted.has(id))) return false
      added.add(id)
      const { value } =
        this.#ids.size - evicted.size + added.size > this.#capacity ? oldest.next() : { value: undefined }
      if (value !== undefined) evicted.add(value)
      return true
    })
  }

  encode(): Uint8Array {
    const bytes = new Uint8Array(this.#ids.size * ID_BYTES)
    const added = fromHex(this.#added.slice(-this.#capacity).join(''))
    const retainedBytes = bytes.length - added.length
    bytes.set(this.#encoded.subarray(this.#encoded.length - retainedBytes))
    bytes.set(added, retainedBytes)
    this.#added = []
    return (this.#encoded = bytes)
  }

  /** Returns null if the bytes are malformed. */
  static decode(bytes: Uint8Array, capacity = REQUEST_WINDOW): RequestWindow | null {
    if (bytes.length % ID_BYTES !== 0 || bytes.length > capacity * ID_BYTES) return null
    const window = new RequestWindow(capacity)
    for (let at = 0; at < bytes.length; at += ID_BYTES) window.add(toHex(bytes.subarray(at, at + ID_BYTES)))
    return window.#ids.size * ID_BYTES === bytes.length ? window : null
  }
}
