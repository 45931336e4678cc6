import { toJson } from '#core/base'

/** A map of plain values that evicts those set longest ago when their total size passes a limit. */
export class BoundedMap<Value> {
  readonly #entries = new Map<string, { readonly value: Value; readonly size: number }>()
  readonly #charactersMax: number
  #characters = 0

  constructor(charactersMax: number) {
    this.#charactersMax = charactersMax
  }

  get(key: string): Value | undefined {
    return this.#entries.get(key)?.value
  }

  values(): Value[] {
    return [...this.#entries.values()].map(({ value }) => value)
  }

  set(key: string, value: Value): void {
    this.delete(key)
    const size = key.length + toJson(value).length
    this.#entries.set(key, { value, size })
    this.#characters += size
    for (const oldest of this.#entries.keys()) {
      if (this.#characters <= this.#charactersMax) break
      this.delete(oldest)
    }
  }

  delete(key: string): void {
    this.#characters -= this.#entries.get(key)?.size ?? 0
    this.#entries.delete(key)
  }
}
