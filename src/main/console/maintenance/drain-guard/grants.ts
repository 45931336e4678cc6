/**
 * The evictions that were just allowed. Servers that share an etcd keep them in one key, changed by compare-and-swap.
 */
import * as v from 'valibot'

const KEY = 'drain-guard/grants'

/** The end of each grant, by the uid of its pod. */
const grantsSchema = v.array(v.tuple([v.string(), v.number()]))

export interface SharedKeys {
  /** Null if this server acts alone. */
  role(): string | null
  read(key: string): unknown
  /** Fails unless the key is as `read` returns it at the time of this call. */
  write(key: string, content: unknown): Promise<boolean>
}

export class Grants {
  readonly #shared: SharedKeys
  readonly #nowMs: () => number
  #own: v.InferOutput<typeof grantsSchema> = []

  constructor(shared: SharedKeys, nowMs: () => number) {
    this.#shared = shared
    this.#nowMs = nowMs
  }

  /** Those that have not expired. */
  current(): Map<string, number> {
    const all = this.#shared.role() === null ? this.#own : this.#shared.read(KEY)
    return new Map(v.is(grantsSchema, all) ? all.filter(([, untilMs]) => untilMs > this.#nowMs()) : [])
  }

  /** Call it in the same tick as `current`. Returns false if that was out of date, or etcd cannot be used. */
  async add(uid: string, lifetimeMs: number): Promise<boolean> {
    const all = [...this.current().set(uid, this.#nowMs() + lifetimeMs)]
    if (this.#shared.role() !== null) return this.#shared.write(KEY, all)
    this.#own = all
    return true
  }
}
